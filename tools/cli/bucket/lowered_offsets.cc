#include "tools/cli/bucket/lowered_offsets.h"

#include <algorithm>

namespace conclave::tools {

std::vector<LoweredOffset> FindOffsetsToLower(const v1::GroupDescription& group,
                                              const v1::SetBucketResponse& restored,
                                              int32_t first_new_epoch) {
  std::vector<LoweredOffset> lowered;
  for (const v1::CommittedOffset& committed : group.offsets()) {
    const auto topic = std::ranges::find_if(restored.topics(), [&](const v1::RestoredTopic& each) {
      return !each.is_deleted() && each.name() == committed.topic();
    });
    if (topic == restored.topics().end() || committed.partition() < 0 ||
        committed.partition() >= topic->partitions_size())
      continue;
    const int64_t end = topic->partitions(committed.partition()).log_end_offset();
    if (committed.offset() > end && committed.leader_epoch() < first_new_epoch)
      lowered.push_back(
          {group.group(), committed.topic(), committed.partition(), committed.offset(), end});
  }
  return lowered;
}

}  // namespace conclave::tools
