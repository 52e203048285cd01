#ifndef CONCLAVE_BROKER_GROUP_SHARES_TRUNCATED_PROGRESS_H_
#define CONCLAVE_BROKER_GROUP_SHARES_TRUNCATED_PROGRESS_H_

#include <set>
#include <string>

#include "broker/group/group_runtime.h"
#include "broker/group/types.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"

namespace conclave::group {

// Cuts the progress in a partition at the end that a restore or a link's rewind has left, once for
// each such event. New records get the later offsets, and the group would skip them. Call this
// before the progress is used; it does nothing if there is none.
void CutTruncatedProgress(GroupRuntime& runtime, const std::string& group, const PartitionId& id,
                          Now now);

// Calls CutTruncatedProgress() for all partitions of a share group. Also drops the progress in
// purged topics, and in partitions that a restore or a recovery of the quorum has lost.
void AdaptProgressToTopics(GroupRuntime& runtime, const std::string& group,
                           const std::set<TopicId>& purged, Now now);

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_SHARES_TRUNCATED_PROGRESS_H_
