#include "broker/log/changes/log_files.h"

#include <algorithm>

#include "common/base/error/error.h"

namespace conclave::log {

LogFiles LogFiles::Clone() const {
  LogFiles copy{fs,
                directory,
                config,
                segment_budget,
                {},
                std::make_unique<DerivedLogState>(*derived),
                compaction,
                start,
                first_batch,
                active_since,
                truncation_announced,
                resets,
                unfinished_cut,
                must_replay_producers,
                unfinished_reset,
                unfinished_replacement};
  for (const auto& segment : segments) copy.segments.push_back(segment->Clone());
  return copy;
}

size_t LogFiles::SegmentIndexOf(Offset offset) const {
  const auto after =
      std::upper_bound(segments.begin(), segments.end(), offset,
                       [](Offset at, const auto& segment) { return at < segment->base_offset(); });
  return after == segments.begin() ? 0 : static_cast<size_t>(after - segments.begin()) - 1;
}

absl::StatusOr<Offset> FindBatchStart(SegmentView segment, Offset offset) {
  if (offset <= segment.base_offset() || offset >= segment.next_offset()) return offset;
  const auto batch = segment.Find(offset);
  if (ErrorCodeOf(batch.status()) == v1::OUT_OF_RESOURCES) return batch.status();
  return batch.ok() && *batch ? (*batch)->header.base_offset : offset;
}

}  // namespace conclave::log
