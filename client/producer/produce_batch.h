#ifndef CONCLAVE_CLIENT_PRODUCER_PRODUCE_BATCH_H_
#define CONCLAVE_CLIENT_PRODUCER_PRODUCE_BATCH_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "client/producer/producer_record.h"
#include "common/base/buffer/buffer.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/record/batch_builder.h"
#include "common/data/record/batch_header.h"
#include "conclave/v1/produce.pb.h"

namespace conclave::client {

// The identity of an idempotent producer (KIP-98). Sequence numbers start at 0 in each epoch.
struct ProducerIdentity {
  ProducerId id{-1};
  ProducerEpoch epoch{-1};

  bool valid() const { return id.value() >= 0; }
  friend bool operator==(const ProducerIdentity&, const ProducerIdentity&) = default;
};

// A batch of records of one partition, with the callbacks of the records. Not thread-safe.
class ProduceBatch {
 public:
  enum class State {
    kQueued,    // Never sent: takes records or waits to be sent.
    kWaiting,   // Has sequence numbers and will be sent again.
    kInFlight,  // A request with the batch is in flight.
    kDone,      // Stored or failed.
  };

  ProduceBatch(Compression codec, MonotonicTime created, MonotonicTime deadline)
      : codec_(codec), created_(created), deadline_(deadline), builder_(codec) {}

  // Returns true if the record fits into the batch. The first record always fits.
  bool HasRoomFor(const RecordView& record, size_t batch_bytes) const;
  // Adds a record. `expected_bytes` is the expected final size of the batch, for which memory is
  // reserved.
  void Add(const RecordView& record, size_t buffer_bytes, DeliveryDone&& done,
           size_t expected_bytes = 0);

  // Encodes the batch with this producer identity and first sequence number, or without them if the
  // identity is invalid. Another call changes only these numbers. Returns an error if the
  // compression fails.
  absl::Status Number(const ProducerIdentity& identity, int32_t base_sequence);

  // Splits the encoded batch into two with half of the records each. Every record keeps its
  // sequence number. The batch must have at least two records.
  absl::StatusOr<std::pair<std::shared_ptr<ProduceBatch>, std::shared_ptr<ProduceBatch>>> Split();

  // Marks the records that the broker has listed in `answer` as failed. Rebuild() removes them from
  // the encoded batch. Returns false, and changes nothing, if the list is empty or not valid.
  bool Refuse(const v1::ProducePartitionResult& answer);
  // Returns a new batch without the records that the broker has refused. The new batch takes over
  // all callbacks and the first sequence number. At least one record must be left.
  absl::StatusOr<std::shared_ptr<ProduceBatch>> Rebuild();
  // Returns an empty batch that is already completed. It is a placeholder for the sequence numbers
  // of refused records, which begin at `base_sequence` and stay unused.
  static std::shared_ptr<ProduceBatch> Gap(int32_t base_sequence);

  // Calls the callbacks of all records. `base_offset` is the offset of the first record, or -1 if
  // it is unknown.
  void Complete(const TopicPartition& partition, const absl::Status& status, Offset base_offset);

  // The number of records, without those that were refused.
  int32_t count() const { return static_cast<int32_t>(waiting_.size()) - refused_; }
  size_t encoded_bytes() const {
    return encoded_.empty() ? builder_.uncompressed_bytes() : encoded_.size();
  }
  size_t uncompressed_bytes() const { return builder_.uncompressed_bytes(); }
  // The bytes that the records use in the producer's buffer.
  size_t buffer_bytes() const { return buffer_bytes_; }
  MonotonicTime created() const { return created_; }
  MonotonicTime deadline() const { return deadline_; }
  int32_t base_sequence() const { return base_sequence_; }
  int32_t next_sequence() const { return SequenceAfter(base_sequence_, count()); }
  // The encoded batch; empty before Number().
  const Buffer& encoded() const { return encoded_; }

  // --- State that PartitionQueue maintains

  State state = State::kQueued;
  // Tells Flush() whether the batch was started before the flush; see
  // RecordAccumulator::NextGeneration().
  uint64_t generation = 0;
  // True if all earlier batches of the partition were completed when this batch was last sent.
  bool sent_as_first = false;
  // True if the outcome of an attempt is unknown, so the batch may be stored.
  bool uncertain = false;
  // The error of the last attempt with an unknown outcome. If there was none, the error of the last
  // attempt.
  absl::Status last_error;
  // True if the batch is still in the queue, but its callbacks were called already. That happens
  // when this batch or an earlier batch reaches its delivery timeout in flight.
  bool abandoned = false;
  // True if the batch failed, so that its sequence numbers may be missing in the log.
  bool hole = false;
  // True if the batch is never sent. It only keeps its place in the order of the batches.
  bool is_placeholder = false;
  // The result for the callbacks, which are called after those of all earlier batches; nullopt
  // while the batch is not completed.
  std::optional<absl::Status> result;
  Offset base_offset{-1};
  // True if an earlier attempt, whose response was lost, had already stored the batch.
  bool duplicate = false;
  // The timestamp that the leader has given to all records; nullopt if it has reported none.
  std::optional<int64_t> log_append_time_ms;

 private:
  struct Waiting {
    DeliveryDone done;
    int64_t timestamp_ms;
    size_t buffer_bytes;
    // The reason why the broker has refused this record; OK if it has not.
    absl::Status refusal = {};
    // False if the record is not in `encoded_`, because it was refused in an earlier batch.
    bool is_encoded = true;
  };

  // Moves the records to new batches of the given sizes. A size counts only the records that were
  // not refused.
  absl::StatusOr<std::vector<std::shared_ptr<ProduceBatch>>> Divide(
      const std::vector<int32_t>& counts);

  const Compression codec_;
  const MonotonicTime created_;
  const MonotonicTime deadline_;
  BatchBuilder builder_;
  Buffer encoded_;
  std::vector<Waiting> waiting_;
  int32_t refused_ = 0;
  size_t buffer_bytes_ = 0;
  ProducerIdentity identity_;
  int32_t base_sequence_ = -1;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_PRODUCER_PRODUCE_BATCH_H_
