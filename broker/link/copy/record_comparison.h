#ifndef CONCLAVE_BROKER_LINK_COPY_RECORD_COMPARISON_H_
#define CONCLAVE_BROKER_LINK_COPY_RECORD_COMPARISON_H_

#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/link/copy/committed_batches.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/data/record/batch_check.h"

namespace conclave::link {

// Compares the committed records of a copy with those of its source, in the order of their offsets,
// until the first difference. Records are equal if they have the same offset, timestamp, key, value
// and headers. Compaction keeps the offsets of batches, so the batches must correspond, too.
class RecordComparison {
 public:
  struct Rules {
    // A record that only one side has is no difference, because each side compacts by itself.
    bool is_compacted = false;
    // The source's leader epoch in the last copied batch. A batch of a later epoch differs.
    std::optional<LeaderEpoch> last_source_epoch = std::nullopt;
    // See CopyLog::open_transaction. From there on, a transactional batch that the source lacks is
    // no difference, because a rewind may have removed the marker that aborts it.
    std::optional<Offset> open_transaction = std::nullopt;
  };

  RecordComparison(Offset from, Rules rules) : position_(from), rules_(rules) {}

  // Compares two ranges that begin at position(), up to `limit` or the end of the shorter one.
  // Returns an error if records cannot be decoded.
  absl::Status Add(const BatchRange& copy, const BatchRange& source, Offset limit);

  Offset position() const { return position_; }
  // Describes the first difference; empty if there is none.
  const std::string& difference() const { return difference_; }
  int64_t equal_records() const { return equal_records_; }
  int64_t compacted_records() const { return compacted_records_; }
  // The offset of the first batch after the last equal record, or position() if there is no such
  // batch. Nothing shows that the logs agree from there on.
  Offset agreed_end() const { return unmatched_.value_or(position_); }
  // The greatest timestamp of the last batch with equal records.
  int64_t agreed_timestamp_ms() const { return agreed_timestamp_ms_; }
  // The offset of the source's last batch, if the copy has no records there or later.
  std::optional<Offset> last_uncopied() const { return last_uncopied_; }

 private:
  // One of the batches is nullptr if that side has no records at the offsets of the other.
  absl::Status Compare(const ProducedBatch* copy, const ProducedBatch* source);
  absl::StatusOr<int64_t> CountEqual(const ProducedBatch* copy, const ProducedBatch* source);

  Offset position_;
  Rules rules_;
  std::string difference_;
  int64_t equal_records_ = 0;
  int64_t compacted_records_ = 0;
  std::optional<Offset> unmatched_;
  int64_t agreed_timestamp_ms_ = 0;
  std::optional<Offset> last_uncopied_;
};

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_COPY_RECORD_COMPARISON_H_
