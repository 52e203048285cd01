#ifndef CONCLAVE_BROKER_GROUP_SHARE_TRUNCATED_PROGRESS_H_
#define CONCLAVE_BROKER_GROUP_SHARE_TRUNCATED_PROGRESS_H_

#include <set>
#include <string>

#include "broker/group/group_runtime.h"
#include "broker/group/types.h"
#include "broker/share/progress.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"

namespace conclave::group {

// Forgets the records from `end` on, and ends the claim of the leader.
void CutProgressAt(Offset end, LeaderEpoch epoch, share::Progress& progress);

// Truncates a share group's progress to the new log end, once after each restore and each
// truncation by a cluster link. New records reuse the removed offsets, and the group would
// otherwise skip them. Call this before the progress is used; it does nothing if there is none.
void CutTruncatedProgress(GroupRuntime& runtime, const std::string& group, const PartitionId& id,
                          Now now);

// Truncates a share group's progress in all partitions whose logs a restore or a cluster link has
// truncated. Also drops the progress in purged topics, and in partitions that a restore or a
// recovery of the quorum has lost.
void AdaptProgressToTopics(GroupRuntime& runtime, const std::string& group,
                           const std::set<TopicId>& purged, Now now);

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_SHARE_TRUNCATED_PROGRESS_H_
