#include "broker/group/share/progress_writes.h"

#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "broker/group/share/share_partition_state.h"
#include "broker/group/share/share_records.h"
#include "broker/group/truncations.h"
#include "common/base/types/ids.h"

namespace conclave::group {

void PutProgressUpdate(GroupRecordWriter& writer, const std::string& group, const PartitionId& id,
                       const share::Progress& head, ProgressOrigin origin,
                       const share::Pages& pages) {
  writer.Put(RecordOfShareProgress(group, id, head, origin));
  const SharePartitionState& stored = *writer.image().FindProgress(group, id);
  int32_t free_slot = 0;
  for (const auto& [number, ranges] : pages) {
    const std::optional<int32_t> slot = stored.SlotOf(number);
    if (slot ? ranges == stored.progress().pages.at(number) : ranges.empty()) continue;
    if (!slot) free_slot = stored.FreeSlot(free_slot);
    writer.Put(RecordOfSharePage(group, id, slot.value_or(free_slot), number, ranges));
  }
}

void PutProgress(GroupRecordWriter& writer, const std::string& group, const PartitionId& id,
                 share::Progress progress, ProgressOrigin origin) {
  share::Pages pages = std::exchange(progress.pages, {});
  if (const SharePartitionState* stored = writer.image().FindProgress(group, id)) {
    for (const auto& [number, ranges] : stored->progress().pages) pages.try_emplace(number);
  }
  PutProgressUpdate(writer, group, id, progress, origin, pages);
}

size_t DropProgress(GroupRecordWriter& writer, const std::string& group,
                    const std::function<bool(const PartitionId&)>& selects) {
  const ShareGroup* found = writer.image().FindShareGroup(group);
  if (found == nullptr) return 0;
  std::vector<GroupRecord> tombstones;
  size_t count = 0;
  for (const auto& [id, stored] : found->partitions) {
    if (!selects(id)) continue;
    ++count;
    tombstones.push_back(ShareProgressTombstone(group, id));
    for (const auto& [number, ranges] : stored.progress().pages)
      tombstones.push_back(RecordOfSharePage(group, id, *stored.SlotOf(number), number, {}));
  }
  for (GroupRecord& tombstone : tombstones) writer.Put(std::move(tombstone));
  return count;
}

ProgressOrigin NewProgressOrigin(const ShareGroup& group, const TopicView& topics,
                                 const PartitionId& id) {
  const auto other = group.partitions.lower_bound({id.topic, PartitionIndex(0)});
  const bool has_begun = other != group.partitions.end() && other->first.topic == id.topic;
  return {has_begun ? other->second.origin().initial_partitions : topics.Find(id.topic)->partitions,
          EpochOfLastTruncation(topics, id), topics.links().CopyingLinkOf(id.topic)};
}

}  // namespace conclave::group
