#ifndef CONCLAVE_BROKER_GROUP_REWOUND_OFFSETS_H_
#define CONCLAVE_BROKER_GROUP_REWOUND_OFFSETS_H_

#include <string>

#include "broker/group/group_runtime.h"
#include "broker/group/present_members.h"
#include "broker/group/topic_view.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/data/metadata/partition.h"

namespace conclave::group {

// Returns the StoredOffset::restore_epoch for an offset that is committed now: the leader epoch of
// the last restore or rewind of the partition.
LeaderEpoch EpochOfLastTruncation(const TopicView& topics, const PartitionId& id);

// Lowers the offsets that the group has committed before a link has rewound their partitions. Other
// records get the offsets in between, and the group would skip them. Like RestoredOffsets, it also
// removes the members that use Kafka's protocols.
void LowerRewoundOffsets(GroupRuntime& runtime, const PresentMembers& members,
                         const std::string& group, Now now);

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_REWOUND_OFFSETS_H_
