#include "broker/log/changes/segment_replacement.h"

#include <utility>

#include "broker/log/segments/log_damage.h"
#include "broker/log/segments/segment_swap.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"

namespace conclave::log {

SegmentReplacement::SegmentReplacement(const LogFiles& log, Offset base, Offset end)
    : fs_(*log.fs),
      directory_(log.directory),
      index_interval_bytes_(log.config.index_interval_bytes),
      base_(base),
      end_(end),
      log_start_(log.start),
      is_committed_(log.unfinished_replacement.has_value()),
      first_batch_(log.first_batch) {}

absl::Status SegmentReplacement::Run() {
  if (!is_committed_) {
    RETURN_IF_ERROR(CommitSwap(fs_, directory_, base_, end_));
    is_committed_ = true;
  }
  RETURN_IF_ERROR(FinishSwaps(fs_, directory_));
  ASSIGN_OR_RETURN(auto segment, Segment::Open(fs_, directory_, base_, index_interval_bytes_));
  if (!segment->sound() || segment->next_offset() != end_) {
    return DamageError({segment->path(), 0, segment->next_offset(), end_,
                        "the disk does not return the compacted segment that it has synced"});
  }
  if (log_start_ >= base_ && log_start_ < end_) {
    ASSIGN_OR_RETURN(first_batch_, FindBatchStart(segment->View(log_start_), log_start_));
  }
  segment_ = std::move(segment);
  return absl::OkStatus();
}

void SegmentReplacement::ApplyTo(LogFiles& log) {
  if (segment_ == nullptr) {
    if (is_committed_) log.unfinished_replacement = {base_, end_};
    return;
  }
  const auto first = log.segments.begin() + static_cast<std::ptrdiff_t>(log.SegmentIndexOf(base_));
  const auto last = log.segments.begin() + static_cast<std::ptrdiff_t>(log.SegmentIndexOf(end_));
  *first = std::move(segment_);
  log.segments.erase(first + 1, last);
  log.first_batch = first_batch_;
  log.unfinished_replacement.reset();
}

bool SegmentReplacement::IsFatal(const absl::Status& result) const {
  return is_committed_ && !result.ok() && ErrorCodeOf(result) != v1::OUT_OF_RESOURCES;
}

}  // namespace conclave::log
