#include "tools/reset/offset_reset.h"

#include <algorithm>

#include "common/base/error/error.h"

namespace conclave::tools {

absl::StatusOr<int64_t> OffsetAfter(const OffsetReset& reset) {
  // If no record is new enough, the group continues with the next record that arrives.
  const int64_t offset = reset.target < 0 ? reset.high_watermark : reset.target;
  if (offset > reset.high_watermark || (offset < reset.log_start && !reset.is_undo)) {
    return MakeError(
        v1::OFFSET_OUT_OF_RANGE,

        "offset ", offset, " is not in ", reset.partition, ", whose log has the offsets from ",
        reset.log_start, " to ", reset.high_watermark,
        ", so nothing was changed; use an offset in this range, or select other partitions");
  }
  // In a partition without a committed offset, the group may not have read any record.
  return reset.no_skip ? std::min(offset, reset.committed.value_or(reset.log_start)) : offset;
}

}  // namespace conclave::tools
