#ifndef CONCLAVE_CLIENT_PRODUCER_PRODUCER_H_
#define CONCLAVE_CLIENT_PRODUCER_PRODUCER_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "client/producer/producer_record.h"
#include "common/base/executor/executor.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/record/batch_header.h"
#include "common/network/transport/transport.h"
#include "conclave/v1/produce.pb.h"

namespace conclave::client {

// The settings of a producer. The names in parentheses are those of Kafka.
struct ProducerOptions {
  // Addresses of one or more brokers, as host:port. The producer finds the other brokers itself.
  std::vector<std::string> bootstrap;
  // When a record counts as stored (acks).
  v1::Acks acks = v1::ACKS_ALL;
  // If true, retries never store a record twice or out of order (enable.idempotence, KIP-98). If
  // false, the producer sends one batch per partition at a time, which keeps the order, but a retry
  // may store a record twice. The option has no effect with acks=none, because then the producer
  // does not retry after an unknown outcome.
  bool idempotent = true;
  // The compression of batches: none, gzip, snappy, lz4 or zstd (compression.type).
  Compression compression = Compression::kNone;
  // The maximum size of a batch in bytes, before compression (batch.size). A larger record gets its
  // own batch.
  size_t batch_bytes = size_t{512} << 10;
  // How long a batch waits for more records (linger.ms). With 0 a batch is sent as soon as a
  // request is possible; records still gather in batches while other requests are in flight.
  Duration linger;
  // The time limit from Send() to the callback of a record (delivery.timeout.ms, KIP-91). The
  // callback may come slightly later.
  Duration delivery_timeout = Duration::Seconds(120);
  // The name of the delivery timeout in error messages. A program sets the name of its own option
  // here.
  std::string delivery_timeout_name = "delivery.timeout.ms";
  // How long a broker may take to replicate a batch (request.timeout.ms). The producer closes a
  // connection five seconds later if there is no answer, so this value should be well below the
  // delivery timeout.
  Duration request_timeout = Duration::Seconds(30);
  // The maximum number of batches in flight per partition, and of requests in flight per broker
  // (max.in.flight.requests.per.connection). 1 to 5 with idempotence.
  size_t max_in_flight = 5;
  // The maximum size in bytes of all records that were accepted and are not completed
  // (buffer.memory).
  size_t buffer_bytes = size_t{32} << 20;
  // The size in bytes at which a request takes no more batches. While at least twice this size is
  // in flight to a broker, the producer sends it only full batches, unless Flush() is waiting. This
  // keeps batches large even if the records are spread over many partitions.
  size_t request_bytes = size_t{1} << 20;
  // How long a topic may be unknown to the cluster before its records fail.
  Duration unknown_topic_timeout = Duration::Seconds(5);
  // The pause before the first retry of a batch (retry.backoff.ms). It grows with each retry.
  Duration retry_pause = Duration::Milliseconds(50);
  // The longest pause between two attempts to send a batch (retry.backoff.max.ms).
  Duration retry_pause_max = Duration::Seconds(1);
};

// Returns INVALID_CONFIG for the first option that cannot work.
absl::Status CheckOptions(const ProducerOptions& options);

// Sends records to topics.
//
// Records of a partition are stored in the order of the Send() calls, even after failures, and
// their callbacks are called in this order. A record with a key goes to the same partition as with
// Kafka's Java client. Records without a key go to one partition for about a batch of bytes, and
// then to another one (KIP-794).
//
// If a record cannot be sent, the producer retries until the delivery timeout, at the current
// leader. If a record fails, its error says whether it may be stored nevertheless; see Delivery. If
// the broker refuses one record, the other records of its batch do not fail. If the cluster refuses
// the login or denies a topic, the records fail at once; the producer tries again for later
// records.
//
// Send() and WhenRoom() may be called from any thread and from callbacks. Call all other methods on
// the executor; callbacks run there, too. Destroy the producer on the executor or after the
// executor has stopped; outstanding callbacks are then dropped, with a warning in the log. The
// transport and the executor must outlive the producer.
//
//   Producer producer(options, transport, executor, random);
//   ProducerRecord record;
//   record.topic = "t";
//   record.value = "v";
//   absl::Status taken = producer.Send(record, [](const Delivery& d) {
//     if (!d.status.ok()) LOG(ERROR) << Describe(d.status);
//   });
class Producer {
 public:
  Producer(ProducerOptions options, Transport& transport, Executor& executor, const Random& random);
  ~Producer();

  // Sends a record. If the result is OK, `done` is called once with the outcome. Otherwise the
  // record was not accepted:
  //   OVERLOADED         the buffer is full; see WhenRoom()
  //   MESSAGE_TOO_LARGE  the record is larger than the whole buffer
  //   NOT_READY          Close() was called
  //   INVALID_CONFIG     CheckOptions() refuses the options
  //   INVALID_TOPIC, INVALID_PARTITIONS, INVALID_TIMESTAMP  the value is impossible
  // The record is copied, so the caller may reuse it.
  absl::Status Send(const ProducerRecord& record, DeliveryDone done);

  // Calls `room` on the executor when the buffer has `bytes` free bytes, or after Close();
  // BufferBytes() returns the size of a record. If `bytes` is greater than the buffer, an empty
  // buffer is enough. Callers are served in order. The space is not reserved.
  void WhenRoom(size_t bytes, absl::AnyInvocable<void()> room);

  // Sends all records that were accepted before this call, without lingering. `done` is called when
  // all of them are completed, successfully or not.
  void Flush(absl::AnyInvocable<void()> done);

  // Accepts no more records, flushes, and closes the connections. Records that are not completed
  // after `timeout` fail. `done` is called at the end. A second call only waits for the first.
  void Close(Duration timeout, absl::AnyInvocable<void()> done);

  // The number of bytes of the buffer that are in use.
  size_t buffered_bytes() const;

 private:
  class Core;
  friend class TransactionalProducer;

  // The following methods are for TransactionalProducer, which obtains the id and the epochs.
  void UseTransactions(std::string transactional_id);
  // Call this only after all accepted records have been stored or have failed.
  void SetEpoch(ProducerId id, ProducerEpoch epoch);
  // Fails all records that are not completed. Do not call this from a callback of a record.
  void Discard(const absl::Status& why);

  const absl::Status options_error_;
  const std::shared_ptr<Core> core_;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_PRODUCER_PRODUCER_H_
