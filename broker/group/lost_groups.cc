#include "broker/group/lost_groups.h"

#include "broker/coordinator/key_partition.h"
#include "broker/group/records.h"
#include "broker/group/share/progress_writes.h"
#include "broker/group/share/share_records.h"
#include "common/data/metadata/topic.h"
#include "conclave/internal/metadata_records.pb.h"

namespace conclave::group {

std::vector<OffsetAtCut> OffsetsOfLostGroups(const MetadataImage& image, const PartitionId& id) {
  std::vector<OffsetAtCut> offsets;
  const auto own = image.bucket().RestoredEndOf(id);
  if (!own || own->offset > Offset(0)) return offsets;
  image.bucket().ForEachRestoredTopic([&](const v1::RestoredEndsRecord& restored) {
    const Topic* topic = image.FindTopicIncludingDeleted(
        TopicId::FromBytes(restored.topic_id()).value_or(TopicId()));
    if (topic == nullptr) return;
    for (const v1::GroupPositions& group : restored.groups()) {
      if (coordinator::PartitionOfKey(group.group()) != id.index.value()) continue;
      for (const auto& position : group.positions())
        offsets.push_back(
            {group.group(), group.is_share_group(), topic->name,
             PartitionId{topic->id, PartitionIndex(position.partition())},
             Offset(position.offset()),
             LeaderEpoch(position.has_leader_epoch() ? position.leader_epoch() : -1)});
    }
  });
  return offsets;
}

void PutLostGroups(const std::vector<OffsetAtCut>& offsets, GroupRecordWriter& writer) {
  for (const OffsetAtCut& each : offsets) {
    if (!each.is_share_group) {
      const bool is_new = writer.image().Find(each.group) == nullptr;
      writer.Put(RecordOfOffset(each.group, each.partition,
                                {each.offset, each.leader_epoch, "", each.topic, writer.wall()}));
      if (is_new) writer.SetEmptySince(each.group, writer.wall());
      continue;
    }
    if (writer.image().FindShareGroup(each.group) == nullptr)
      writer.Put(RecordOfShareGroup(each.group, GroupEpoch(1), writer.wall()));
    PutProgress(writer, each.group, each.partition, {.end = {each.offset, each.leader_epoch}},
                ProgressOrigin());
  }
}

}  // namespace conclave::group
