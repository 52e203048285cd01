#include "broker/group/truncations.h"

#include <algorithm>
#include <cstdint>

namespace conclave::group {

std::vector<Truncation> TruncationsAfter(const TopicView& topics, const PartitionId& id,
                                         LeaderEpoch known) {
  std::vector<Truncation> found;
  // The bucket has all earlier records, so no election can truncate them, and they need no epoch.
  if (const auto end = topics.FindRestoredEnd(id); end && end->restore_epoch > known)
    found.push_back({/*is_restore=*/true, end->restore_epoch, end->offset, LeaderEpoch(-1)});
  const auto& linked = topics.links().CopyOf(id);
  // A consumer that starts below the log start may jump to the end.
  const Offset end(std::max<int64_t>({linked.rewind().offset(), linked.begin_offset(), 0}));
  if (const LeaderEpoch epoch(linked.rewind().leader_epoch()); epoch > known)
    found.push_back({/*is_restore=*/false, epoch, end, epoch});
  return found;
}

LeaderEpoch EpochOfLastTruncation(const TopicView& topics, const PartitionId& id) {
  LeaderEpoch last(0);
  for (const Truncation& each : TruncationsAfter(topics, id, last))
    last = std::max(last, each.epoch);
  return last;
}

}  // namespace conclave::group
