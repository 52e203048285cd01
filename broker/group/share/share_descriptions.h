#ifndef CONCLAVE_BROKER_GROUP_SHARE_SHARE_DESCRIPTIONS_H_
#define CONCLAVE_BROKER_GROUP_SHARE_SHARE_DESCRIPTIONS_H_

#include <set>

#include "broker/group/image.h"
#include "broker/group/share/share_group.h"
#include "broker/group/share/share_partition_state.h"
#include "broker/group/topic_view.h"
#include "broker/share/progress.h"
#include "broker/share/types.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/metadata/partition.h"
#include "conclave/v1/group.pb.h"
#include "conclave/v1/share.pb.h"

namespace conclave::group {

// These functions build the messages that describe share groups. They leave out deleted topics.

// Returns the partitions that the member should read.
v1::OwnedPartitions AssignmentOf(const ShareMember& member, const TopicView& topics);

// These functions describe a share group in `out`. They set all fields except the name and the
// coordinator. The offsets are the start offsets.
void DescribeShareGroup(const ShareGroup& group, const TopicView& topics,
                        v1::GroupDescription& out);
void ListShareGroup(const ShareGroup& group, const TopicView& topics, bool with_offsets,
                    v1::GroupListing& out);

// Returns the stored start offsets and totals, once for each partition. A topic without
// `partitions` stands for all its partitions. A group that does not exist has no progress.
v1::DescribeShareOffsetsResponse DescribeStoredProgress(
    const GroupImage& image, const TopicView& topics,
    const v1::DescribeShareOffsetsRequest& request);

// Returns the progress of a group in a partition; nullptr if the group has not started there. A
// partition that was added after the group's start counts from offset 0, also before its first
// read.
const share::Progress* ProgressOrStart(const ShareGroup& group, const PartitionId& id);

// Returns the topics in which the group has progress.
std::set<TopicId> StartedTopics(const ShareGroup& group);

// Sets the start offset, the totals and the numbers of records for a partition that no member
// reads. The values are those that a leader would report if it loaded `progress` now.
void CountStoredRecords(const share::Progress& progress, share::OffsetRange readable, WallTime now,
                        v1::SharePartitionDescription& out);

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_SHARE_SHARE_DESCRIPTIONS_H_
