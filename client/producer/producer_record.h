#ifndef CONCLAVE_CLIENT_PRODUCER_PRODUCER_RECORD_H_
#define CONCLAVE_CLIENT_PRODUCER_PRODUCER_RECORD_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "client/base/topic_partition.h"
#include "common/base/error/error.h"
#include "common/base/types/ids.h"
#include "common/data/record/record_view.h"

namespace conclave::client {

// A record for Producer::Send(). An absent key or value (null) differs from an empty one.
struct ProducerRecord {
  std::string topic;
  // The partition. If it is absent, the producer chooses one by the key, or spreads records without
  // a key.
  std::optional<PartitionIndex> partition;
  std::optional<std::string> key;
  std::optional<std::string> value;
  std::vector<std::pair<std::string, std::optional<std::string>>> headers;
  // The record's timestamp in milliseconds since 1970. If it is absent, the time of Send() is used.
  // With -1, the record has no timestamp.
  std::optional<int64_t> timestamp_ms;
};

// The outcome of sending a record.
struct Delivery {
  // OK if the record is stored as `acks` requires. Otherwise the reason for the failure.
  // outcome_unknown() shows whether the record may be stored nevertheless.
  absl::Status status;
  // The record's partition; the index is -1 if the record failed before the topic's partitions were
  // known.
  TopicPartition partition;
  // The record's offset; -1 if the record is not stored, the offset is unknown, or acks=none.
  Offset offset{-1};
  // The record's timestamp in milliseconds since 1970, also if the record failed. It is the
  // leader's time if the topic uses LogAppendTime, except for a failed record or a duplicate.
  int64_t timestamp_ms = -1;
  // True if an earlier attempt, whose answer was lost, had already stored the record (KIP-98).
  bool duplicate = false;

  // Returns true if the record failed but may be stored now or later; sending it again may store it
  // twice. If this returns false for a failed record, the record is certainly not stored.
  bool outcome_unknown() const { return !status.ok() && !HasNoEffect(ErrorCodeOf(status)); }
};

using DeliveryDone = absl::AnyInvocable<void(const Delivery&)>;

// Returns the size of a record in the producer's buffer, in bytes, including the overhead.
size_t BufferBytes(const ProducerRecord& record);

// Returns a view of the record, which must outlive the view. `now_ms` is used if the record has no
// timestamp.
RecordView ViewOf(const ProducerRecord& record, int64_t now_ms);

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_PRODUCER_PRODUCER_RECORD_H_
