#ifndef CONCLAVE_BROKER_GROUP_COPY_RULES_H_
#define CONCLAVE_BROKER_GROUP_COPY_RULES_H_

#include <cstdint>

#include "broker/group/records.h"
#include "broker/group/topic_view.h"
#include "broker/group/types.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"
#include "conclave/internal/link_updates.pb.h"

// These functions decide which group offsets a link may copy from its source, for consumer groups
// and share groups.
namespace conclave::group {

// Returns true if `asked` has a valid offset in a partition that the link still copies.
inline bool MayCopyOffset(const TopicView& topics, uint64_t link,
                          const v1::CopyOffsetsRequest::Offset& asked) {
  const TopicId id = PartitionIdIn(asked).topic;
  const TopicView::Named* topic = topics.Find(id);
  return asked.has_offset() && asked.offset() >= 0 && asked.offset() <= kMaxCommittedOffset &&
         topic != nullptr && asked.partition() >= 0 && asked.partition() < topic->partitions &&
         link != 0 && topics.links().CopyingLinkOf(id) == link;
}

// Returns true if the link may not replace a stored offset: a client of this cluster has committed
// it during the mirroring, or the link does not mirror the topic (for example, after a promotion).
inline bool IsOwnOffset(const TopicView& topics, uint64_t link, TopicId topic,
                        uint64_t moved_from_link) {
  return moved_from_link == link ||
         (!topics.IsDeleted(topic) && topics.links().CopyingLinkOf(topic) != link);
}

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_COPY_RULES_H_
