#ifndef CONCLAVE_BROKER_LOG_CHANGES_SEGMENT_BUDGET_H_
#define CONCLAVE_BROKER_LOG_CHANGES_SEGMENT_BUDGET_H_

#include <cstddef>
#include <cstdint>

#include "common/base/types/time.h"

namespace conclave::log {

// Limits the number of small segments in the logs of one shard. Each segment costs three inodes and
// some memory, and segment.ms or segment.bytes can give each batch its own segment. While the
// budget is used up, logs postpone the rolls of small segments. The cost of segments then grows
// only with the stored bytes, which quotas limit, and with the number of partitions.
//
// Not thread-safe.
class SegmentBudget {
 public:
  static constexpr size_t kSegmentsPerDirectory = 20'000;
  // A log with fewer segments always follows its settings, so most topics are never affected.
  static constexpr size_t kSegmentsOfEachLog = 4;
  // A postponed roll happens when the segment reaches this size or this age.
  static constexpr uint64_t kMinSegmentBytes = uint64_t{1} << 20;
  static constexpr Duration kMinSegmentAge = Duration::Seconds(3600);

  // Each of the directory's `shards` has its own object, with an equal part of the budget.
  explicit SegmentBudget(int shards)
      : max_segments_(kSegmentsPerDirectory / static_cast<size_t>(shards)) {}

  // Sets the number of segments in all logs of the shard, and whether the disk has few inodes left.
  void Update(size_t segments, bool has_few_inodes) {
    // The lower limit keeps the state from changing whenever retention deletes a segment.
    const size_t limit = is_used_up_ ? max_segments_ / 10 * 9 : max_segments_;
    is_used_up_ = has_few_inodes || segments >= limit;
  }
  bool IsUsedUp() const { return is_used_up_; }

 private:
  const size_t max_segments_;
  bool is_used_up_ = false;
};

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_CHANGES_SEGMENT_BUDGET_H_
