#ifndef CONCLAVE_BROKER_GROUP_LOST_GROUPS_H_
#define CONCLAVE_BROKER_GROUP_LOST_GROUPS_H_

#include <string>
#include <vector>

#include "broker/group/group_record_writer.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/partition.h"

namespace conclave::group {

// The offset that a group had in one partition at the consistent cut of a restore.
struct OffsetAtCut {
  std::string group;
  bool is_share_group = false;
  std::string topic;
  PartitionId partition;
  Offset offset;
  // The leader epoch that belongs to `offset`; -1 if it is unknown.
  LeaderEpoch leader_epoch{-1};
};

// Returns the offsets at the cut for the groups of one partition of __consumer_offsets, if a
// restore has found no records of that partition. Otherwise the result is empty.
std::vector<OffsetAtCut> OffsetsOfLostGroups(const MetadataImage& image, const PartitionId& id);

// Writes the records that create these groups again. The writer's image must not have them.
void PutLostGroups(const std::vector<OffsetAtCut>& offsets, GroupRecordWriter& writer);

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_LOST_GROUPS_H_
