#include "broker/group/group_positions.h"

#include <map>
#include <string>
#include <vector>

#include "broker/group/share/share_partition_state.h"
#include "broker/group/topic_view.h"
#include "broker/group/truncations.h"
#include "common/base/bytes/crc32c.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"

namespace conclave::group {

std::map<TopicId, v1::GroupPositions> PositionsOf(const std::string& name, const Group& group,
                                                  const TopicView& topics) {
  std::map<TopicId, v1::GroupPositions> all;
  const auto add = [&](const PartitionId& id, Offset offset, LeaderEpoch epoch, LeaderEpoch known,
                       const share::Progress* progress) {
    const std::vector<Truncation> truncations = TruncationsAfter(topics, name, id, known, progress);
    for (const Truncation& truncation : truncations) {
      if (offset <= truncation.end) continue;
      offset = truncation.end;
      epoch = truncation.EpochOfLowered(epoch);
    }
    all[id.topic].set_group(name);
    all[id.topic].set_is_share_group(progress != nullptr);
    v1::GroupPositions::Position& position = *all[id.topic].add_positions();
    position.set_partition(id.index.value());
    position.set_offset(offset.value());
    if (epoch >= LeaderEpoch(0)) position.set_leader_epoch(epoch.value());
    if (progress != nullptr && truncations.empty()) {
      position.set_progress_checksum(ChecksumOfProgress(*progress));
      if (progress->end.offset > offset) position.set_end_offset(progress->end.offset.value());
    }
    return &position;
  };
  for (const auto& [id, stored] : group.offsets) {
    auto* const position = add(id, stored.offset, stored.leader_epoch.value_or(LeaderEpoch(-1)),
                               stored.truncation_epoch, nullptr);
    if (!stored.metadata.empty()) position->set_progress_checksum(Crc32c(stored.metadata));
  }
  if (!group.share) return all;
  for (const auto& [id, stored] : group.share->partitions) {
    const share::Progress& progress = stored.progress();
    add(id, progress.start_offset(), progress.end.epoch, stored.origin().truncation_epoch,
        &progress);
  }
  return all;
}

}  // namespace conclave::group
