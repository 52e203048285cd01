#ifndef CONCLAVE_CLIENT_PRODUCER_PRODUCE_CONNECTION_H_
#define CONCLAVE_CLIENT_PRODUCER_PRODUCE_CONNECTION_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "client/base/topic_partition.h"
#include "client/producer/produce_batch.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/lifetime.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/network/rpc/produce_payloads.h"
#include "common/network/rpc/reconnecting_stream.h"
#include "common/network/transport/transport.h"
#include "conclave/v1/produce.pb.h"

namespace conclave::client {

// The ProduceStream to one broker. It is opened when there is something to send, and opened again
// after a pause when it broke. All methods and callbacks run on the executor.
class ProduceConnection
    : private ReconnectingStream<produce_methods::ProduceRequest, v1::ProduceResponse>::Handler {
 public:
  struct Item {
    TopicPartition partition;
    TopicId topic_id;
    std::shared_ptr<ProduceBatch> batch;
  };

  struct Options {
    std::string endpoint;
    // The broker that is expected at `endpoint`.
    BrokerId broker = kNoBroker;
    v1::Acks acks = v1::ACKS_ALL;
    // How long a broker may wait for its replicas. If it answers no request for this time plus
    // five seconds, the connection counts as broken.
    Duration request_timeout = Duration::Seconds(30);
    // The maximum number of requests without an answer.
    size_t max_in_flight = 5;
    // The producer's transactional.id; empty if the producer is not transactional.
    std::string transactional_id = {};
  };

  // Receives the result of each item once. The methods may call Send() again.
  class Owner {
   public:
    virtual ~Owner() = default;
    virtual void OnAnswer(const ProduceConnection& from, const Item& item,
                          const v1::ProducePartitionResult& result) = 0;
    // Called if there is no answer for an item. `unknown` is true if the broker may have received
    // the request.
    virtual void OnLost(const ProduceConnection& from, const Item& item, const absl::Status& status,
                        bool unknown) = 0;
    // Called when HasRoom() may have become true. The owner must check it before it calls Send().
    virtual void OnRoom() = 0;
  };

  // All references must outlive the connection.
  ProduceConnection(Options options, Transport& transport, Executor& executor, const Random& random,
                    Owner& owner);
  ~ProduceConnection() override;

  const std::string& endpoint() const { return options_.endpoint; }
  bool HasRoom() const;
  // Sends one request with all items. `items` must not be empty, and HasRoom() must return true.
  void Send(std::vector<Item> items);
  bool idle() const { return requests_.empty(); }
  // The size in bytes of all batches in requests without an answer.
  size_t bytes_in_flight() const { return bytes_in_flight_; }

  // Returns the items of the oldest request without an answer if it was sent before `since`;
  // otherwise an empty list.
  const std::vector<Item>& UnansweredSince(MonotonicTime since) const;
  // Returns the time at which the producer began to wait for an answer of the broker. Call it only
  // while a request is in flight, that is, while idle() is false.
  MonotonicTime SilentSince() const;
  // Closes the stream, because the broker does not answer. Calls OnLost() for all items without an
  // answer, so that the owner can send them to another broker. Must not be called from an Owner
  // method.
  void GiveUp();

  // Ends the stream. `done` is called when the stream has ended, normally after the broker has
  // received everything. The owner gets no result for items that are still without an answer.
  // Send() must not be called afterwards.
  void Finish(absl::AnyInvocable<void()> done);

 private:
  struct Request {
    std::vector<Item> items;
    size_t bytes = 0;
    MonotonicTime sent_at;
  };

  void OnMayOpen() override;
  void OnMessage(v1::ProduceResponse response) override;
  void OnDrained() override;
  void OnClosed(absl::Status status) override;

  std::map<int64_t, Request> TakeRequests();
  void Break(const absl::Status& status, bool unknown);
  MonotonicTime OverdueAt() const;
  void ArmTimer();

  const Options options_;
  Executor& executor_;
  Owner& owner_;
  ReconnectingStream<produce_methods::ProduceRequest, v1::ProduceResponse> stream_;
  // The requests without an answer, by correlation id, in the order in which they were sent.
  std::map<int64_t, Request> requests_;
  size_t bytes_in_flight_ = 0;
  int64_t last_id_ = 0;
  // The time of the last answer on the open stream; nullopt before the first one.
  std::optional<MonotonicTime> answered_at_;
  TimerId timer_;
  bool timer_armed_ = false;
  absl::AnyInvocable<void()> finished_;
  Lifetime lifetime_;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_PRODUCER_PRODUCE_CONNECTION_H_
