#ifndef CONCLAVE_CLIENT_PRODUCER_PARTITION_QUEUE_H_
#define CONCLAVE_CLIENT_PRODUCER_PARTITION_QUEUE_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "client/producer/produce_batch.h"
#include "common/base/random/backoff.h"
#include "common/base/random/random.h"
#include "common/base/types/time.h"
#include "conclave/v1/produce.pb.h"

namespace conclave::client {

// Decides which batches of one partition may be sent, with which sequence numbers, which are
// retried, and which fail. A state machine without I/O: the caller passes in the time, the answers
// and the producer's identity, and gets batches to send and completed batches. Not thread-safe.
//
// Order: batches get their sequence numbers when they are sent first, in the order of their
// records. Sent batches stay in a window until they and all batches before them are completed.
// After a failure the queue waits until every running request has ended, and then sends the
// remaining batches again, in order and with the same numbers. A broker remembers the last five
// batches of a producer, so the window has at most five batches and every duplicate is recognized
// (KIP-98). Without idempotence only one batch is in flight at a time, except with acks=none.
//
// New epochs (KIP-360): the producer needs a new epoch if the log will never get some of its
// sequence numbers. This happens if a batch failed and later batches have numbers already, if the
// outcome of a failed batch is unknown, or if the leader does not know the numbers before the
// window. Batches that are certainly not stored then get new numbers, from 0 on. A batch with an
// unknown outcome fails: with new numbers, a broker could store it a second time.
class PartitionQueue {
 public:
  struct Options {
    Duration delivery_timeout = Duration::Seconds(120);
    std::string delivery_timeout_name = "delivery.timeout.ms";
    bool idempotent = true;
    // True if the broker answers requests, which it does not do with acks=none. If this is false, a
    // batch is complete when it was passed to the network, and a batch with an unknown outcome is
    // not retried.
    bool answered = true;
    // The maximum number of batches that are sent but not completed; at most 5 with idempotence.
    size_t max_in_flight = 5;
    Duration retry_pause = Duration::Milliseconds(50);
    Duration retry_pause_max = Duration::Seconds(1);
  };

  PartitionQueue(TopicPartition partition, const Options& options, const Random& random);

  const TopicPartition& partition() const { return partition_; }
  // Returns true if all sent batches are completed.
  bool empty() const { return window_.empty(); }
  size_t in_flight() const { return in_flight_; }

  // Returns the next batch to send, which is in flight from then on, or null if no batch may be
  // sent now. `current` is the producer's identity; it may be invalid. `unsent` returns the next
  // batch that was never sent, or null if there is none.
  std::shared_ptr<ProduceBatch> Next(MonotonicTime now, const ProducerIdentity& current,
                                     absl::FunctionRef<std::shared_ptr<ProduceBatch>()> unsent);

  // Reports that a batch in flight is stored. The broker stored it now, or at an earlier attempt
  // (DUPLICATE_SEQUENCE_NUMBER).
  void Succeeded(ProduceBatch& batch, Offset base_offset);
  // Reports that a batch in flight failed. `unknown` is true if the broker may have stored it
  // nevertheless. `at_once` is true if a retry needs no pause, because the new leader is known.
  void Failed(ProduceBatch& batch, const absl::Status& status, bool unknown, bool at_once,
              MonotonicTime now);
  // Reports that the broker has refused a batch in flight because of the records that `answer`
  // lists. Only these records fail; the others are sent again. Returns false if that is not
  // possible, for example without such a list. Call Failed() then.
  bool RecordsRefused(ProduceBatch& batch, const v1::ProducePartitionResult& answer);
  // Reports that the partition has another leader, so that a retry needs no pause.
  void LeaderMoved(MonotonicTime now);

  // Fails all sent batches whose delivery timeout is over. `obstacle` is the error that has
  // prevented their retry.
  void Expire(MonotonicTime now, const absl::Status& obstacle);
  // Fails a batch that was never sent and whose delivery timeout is over. Call Expire() before.
  void ExpireUnsent(std::shared_ptr<ProduceBatch> batch, const absl::Status& obstacle);
  // Fails batches that wait for a retry, in order, with the non-retriable error `why`. Affects only
  // batches whose delivery timeout ends by `deadline`. Does nothing while a batch is in flight.
  void FailWaiting(MonotonicTime deadline, const absl::Status& why);
  // Fails all sent batches that have no result yet. No answers may be passed in afterwards.
  void Abort(const absl::Status& why);

  // Returns true if the queue can continue only with a producer id or epoch that differs from
  // `current`.
  bool NeedsNewIdentity(const ProducerIdentity& current) const;

  // Returns the error that has made a new producer id or epoch necessary.
  absl::Status WhyBlocked() const;

  // The time at which the queue may send again after a failure.
  MonotonicTime retry_at() const { return retry_at_; }
  // The time at which the next sent batch expires; nullopt if there is none.
  std::optional<MonotonicTime> Deadline() const;
  // Returns the generation of the oldest sent batch that is not completed, or nullopt. Flush() uses
  // it to see whether earlier records are pending; see RecordAccumulator::NextGeneration().
  std::optional<uint64_t> OldestGeneration() const;

  // Returns the batches that were completed since the last call, in the order of their records.
  std::vector<std::shared_ptr<ProduceBatch>> TakeCompleted();

 private:
  using State = ProduceBatch::State;
  using Window = std::deque<std::shared_ptr<ProduceBatch>>;

  std::shared_ptr<ProduceBatch> NextInWindow(bool& more);
  void Rebase(const ProducerIdentity& current);
  // Sets the time of the next retry. Batches that fail at the same time share one pause, so the
  // pause grows with the number of retries and not with the number of batches.
  void Pause(MonotonicTime now);
  void FailBatch(ProduceBatch& batch, absl::Status status);
  bool SplitInWindow(ProduceBatch& batch);
  Window::iterator Find(const ProduceBatch& batch);
  // Replaces `batch` by `first`, and by `second` unless that is null.
  void Replace(ProduceBatch& batch, std::shared_ptr<ProduceBatch> first,
               std::shared_ptr<ProduceBatch> second);
  // Gives a new batch its sequence numbers. Returns an error if it must fail without being sent.
  absl::Status Prepare(ProduceBatch& batch, MonotonicTime now);
  // Removes completed batches from the front of the window.
  void PopCompleted();
  absl::Status Expired(const ProduceBatch& batch, const absl::Status& obstacle) const;

  const TopicPartition partition_;
  const Options options_;
  Random random_;
  // Batches that were sent at least once. The first one is not completed.
  Window window_;
  std::vector<std::shared_ptr<ProduceBatch>> completed_;
  size_t in_flight_ = 0;

  ProducerIdentity identity_;
  int32_t next_sequence_ = 0;
  bool needs_identity_ = false;
  // True while sending is suspended after a failure, until no batch is in flight any more.
  bool blocked_ = false;
  // The last batch with one record that the leader refused as too large. For a short time the queue
  // fails larger records without sending them, because each refusal by the leader delays all later
  // batches.
  struct TooLarge {
    size_t encoded_bytes;
    size_t uncompressed_bytes;
    absl::Status error;
    MonotonicTime until;
  };
  std::optional<TooLarge> too_large_;
  MonotonicTime retry_at_;
  Backoff retry_pause_;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_PRODUCER_PARTITION_QUEUE_H_
