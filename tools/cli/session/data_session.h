#ifndef CONCLAVE_TOOLS_CLI_SESSION_DATA_SESSION_H_
#define CONCLAVE_TOOLS_CLI_SESSION_DATA_SESSION_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <future>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "client/consumer/consumer.h"
#include "client/group/group_consumer.h"
#include "client/producer/producer.h"
#include "client/transaction/transactional_producer.h"
#include "common/base/clock/system_clock.h"
#include "common/base/executor/thread_executor.h"
#include "common/network/grpc/grpc_transport.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/session/admin_session.h"
#include "tools/cli/session/kafka_port_check.h"

namespace conclave::tools {

// Returns the partitions in `named`, or `all` partitions of the topic if it is empty. Fails with
// INVALID_PARTITIONS if the topic does not have one of them.
absl::StatusOr<std::vector<PartitionIndex>> ChoosePartitions(const std::string& topic,
                                                             std::vector<PartitionIndex> all,
                                                             const std::vector<int32_t>& named);

// A producer, a consumer or both, and the objects that they need. Except for Send(), the methods
// wait until the work is done. Use a session from one thread only.
class DataSession {
 public:
  // Returns true if the command does not want to wait any longer. Called repeatedly during a wait.
  using GivesUp = std::function<bool()>;
  static bool Never() { return false; }
  // Waits for the future. Returns false if `gives_up` returned true before.
  static bool WaitUnless(std::future<void> future, const GivesUp& gives_up);

  // `timeout` limits Partitions(), Chosen() and ListOffsets().
  DataSession(ClusterAccess access, Duration timeout);
  ~DataSession();

  const ClusterAccess& access() const { return access_; }
  const Clock& clock() const { return clock_; }
  Duration timeout() const { return timeout_; }
  // The executor on which the callbacks of the producer and the consumer run.
  Executor& executor() { return executor_; }
  Transport& transport() { return *transport_; }

  // The Make methods create the session's clients. Each method may be called once. They set the
  // bootstrap addresses in `options`.
  client::Producer& MakeProducer(client::ProducerOptions options);
  // Creates a transactional producer, which later calls of Send() use.
  client::TransactionalProducer& MakeTransactionalProducer(client::TransactionOptions options);
  client::Consumer& MakeConsumer(
      client::ResetPolicy reset,
      Duration metadata_max_age = client::ConsumerOptions().metadata_max_age,
      bool read_committed = true, const std::string& rack = "",
      std::function<void(const client::ConsumerEvent&)> on_event = nullptr);
  client::GroupConsumer& MakeGroupConsumer(client::GroupConsumerOptions options);
  // Returns the consumer. MakeConsumer() must have been called. Use the consumer only on the
  // executor.
  client::Consumer& consumer() { return *consumer_; }

  // Runs `task` on the executor, where consumers must be used, and returns its result.
  template <class Task>
  auto Run(Task task) {
    using Result = decltype(task());
    std::promise<Result> result;
    executor_.Post([&] {
      if constexpr (std::is_void_v<Result>) {
        task();
        result.set_value();
      } else {
        result.set_value(task());
      }
    });
    return result.get_future().get();
  }

  // Runs `start` on the executor with a callback, waits until the callback is called, and returns
  // its argument.
  template <class Result, class Start>
  Result Await(Start start) {
    std::promise<Result> result;
    executor_.Post([&] { start([&result](Result value) { result.set_value(std::move(value)); }); });
    return result.get_future().get();
  }

  // --- Producer

  // Returns the producer. MakeProducer() must have been called.
  client::Producer& producer() { return *producer_; }
  // Sends a record. If the producer's buffer is full, waits for free space first. Returns NOT_READY
  // if `gives_up` ended this wait; the record was not sent then. The buffer counts as full at
  // `window` bytes, unless it is empty.
  absl::Status Send(const client::ProducerRecord& record, client::DeliveryDone done,
                    const GivesUp& gives_up = &DataSession::Never, size_t window = SIZE_MAX);
  // Waits until the outcome of every sent record is known, or until `gives_up` returns true.
  void FlushProducer(const GivesUp& gives_up = &DataSession::Never);
  // Flushes and closes the producer. Records that are not completed after `timeout` fail.
  void CloseProducer(Duration timeout);

  // --- Consumer

  using Indexes = absl::StatusOr<std::vector<PartitionIndex>>;
  Indexes Partitions(const std::string& topic);
  // Returns the partitions of each topic. `consumer` is a Consumer or a GroupConsumer of this
  // session. Looks up all topics at the same time.
  template <class AnyConsumer>
  std::map<std::string, Indexes> PartitionsOf(AnyConsumer& consumer,
                                              const std::vector<std::string>& topics,
                                              Duration timeout) {
    std::map<std::string, std::promise<Indexes>> answers;
    for (const std::string& topic : topics) answers[topic];
    Run([&] {
      for (auto& [topic, answer] : answers) {
        consumer.Partitions(topic, clock_.Now() + timeout, [&answer = answer](Indexes partitions) {
          answer.set_value(std::move(partitions));
        });
      }
    });
    std::map<std::string, Indexes> partitions;
    for (auto& [topic, answer] : answers) partitions[topic] = answer.get_future().get();
    return partitions;
  }
  // Returns the offsets for these partitions of a topic, in the same order.
  absl::StatusOr<std::vector<client::OffsetAnswer>> ListOffsets(
      const std::string& topic, const std::vector<PartitionIndex>& of, v1::OffsetSpec spec,
      int64_t timestamp_ms = 0);
  // Returns the partitions in `named`, or all partitions of the topic if `named` is empty. Fails if
  // a named partition does not exist.
  absl::StatusOr<std::vector<PartitionIndex>> Chosen(const std::string& topic,
                                                     const std::vector<int32_t>& named);
  client::Consumer::PollResult Poll(size_t max_records, Duration wait);

 private:
  const ClusterAccess access_;
  const Duration timeout_;
  SystemClock clock_;
  ThreadExecutor executor_;
  std::unique_ptr<GrpcTransport> transport_;
  KafkaPortCheck port_check_{access_.bootstrap, *transport_, executor_};
  size_t producer_buffer_ = 0;
  std::unique_ptr<client::Producer> producer_;
  std::unique_ptr<client::TransactionalProducer> transactional_producer_;
  std::unique_ptr<client::Consumer> consumer_;
  std::unique_ptr<client::GroupConsumer> group_consumer_;
};

// Calls `use` with a session, or reports an error if the cluster is unknown.
template <class Use>
int WithDataSession(const Globals& globals, Use use) {
  auto access = FindCluster(globals);
  if (!access.ok()) return ReportNoCluster(access.status());
  DataSession session(*std::move(access), Duration::Seconds(globals.timeout_seconds));
  return use(session);
}

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_SESSION_DATA_SESSION_H_
