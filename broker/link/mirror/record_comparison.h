#ifndef CONCLAVE_BROKER_LINK_MIRROR_RECORD_COMPARISON_H_
#define CONCLAVE_BROKER_LINK_MIRROR_RECORD_COMPARISON_H_

#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/link/mirror/committed_batches.h"
#include "broker/link/mirror/one_sided_values.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/data/record/batch_check.h"

namespace conclave::link {

// Compares the committed records of a mirror with those of its source, in the order of their
// offsets, until the first difference. Records are equal if they have the same offset, timestamp,
// key, value and headers. Compaction keeps the offsets of batches, so the batches must correspond,
// too.
class RecordComparison {
 public:
  struct Rules {
    // If this is true, a record may be missing from the mirror or from the source, because they
    // compact independently.
    bool is_compacted = false;
    // The source's leader epoch in the last copied batch. A source batch with a later epoch counts
    // as a difference.
    std::optional<LeaderEpoch> last_source_epoch = std::nullopt;
    // The first offset of the mirror's oldest open transaction. From there on, the source may lack
    // transactional batches of the mirror. They may be aborted, with an abort marker that a
    // truncation has removed.
    std::optional<Offset> open_transaction = std::nullopt;
    // If this is set, it gets the values that only one side has. It must outlive the comparison.
    OneSidedValues* one_sided = nullptr;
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
  // Returns the offset up to which the mirror is known to match the source. It is the start of the
  // first batch after the last equal record, or position() if there is no such batch.
  Offset agreed_end() const { return unmatched_.value_or(position_); }
  // The greatest timestamp of the last batch with equal records.
  int64_t agreed_timestamp_ms() const { return agreed_timestamp_ms_; }
  // The offset of the source's last batch, if the mirror has no records there or later.
  std::optional<Offset> last_uncopied() const { return last_uncopied_; }

 private:
  // Compares a batch of the mirror (`copy`) with a batch of the source. An argument is nullptr if
  // its log has no records at these offsets.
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

// Goes through the source's records, starting at the offset `from`. Each record removes the earlier
// record with its key from `values`. A record below `uncopied_end` is missing from the mirror, so
// the function then adds it to `values`, even if it is a tombstone.
absl::Status SupersedeValues(const BatchRange& range, Offset from, OneSidedValues& values,
                             Offset uncopied_end = Offset(0));

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_MIRROR_RECORD_COMPARISON_H_
