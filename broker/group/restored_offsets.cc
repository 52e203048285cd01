#include "broker/group/restored_offsets.h"

#include <optional>

#include "absl/strings/str_cat.h"
#include "broker/group/records.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/restored_end.h"

namespace conclave::group {

std::vector<std::string> RestoredOffsets::Lower(GroupImage& groups, const TopicView& topics) {
  std::vector<GroupRecord> records;
  std::vector<std::string> lines;
  for (const auto& [name, group] : groups.groups()) {
    std::string changes;
    for (const auto& [partition, stored] : group.offsets) {
      const std::optional<RestoredEnd> end = topics.FindRestoredEnd(partition);
      if (!end || stored.restore_epoch == end->restore_epoch || stored.offset <= end->offset)
        continue;
      StoredOffset lowered = stored;
      lowered.offset = end->offset;
      lowered.leader_epoch = LeaderEpoch(-1);
      records.push_back(RecordOfOffset(name, partition, lowered));
      lowered_[name].push_back(partition);
      absl::StrAppend(&changes, changes.empty() ? "" : ", ", stored.topic, "-",
                      partition.index.value(), " from ", stored.offset.value(), " to ",
                      end->offset.value());
    }
    if (!changes.empty())
      lines.push_back(absl::StrCat("group ", name,
                                   ": lowered committed offsets to the restored ends: ", changes));
  }
  for (const GroupRecord& record : records) groups.Apply(record);
  return lines;
}

void RestoredOffsets::Store(RecordWriter& writer, const std::string& name) const {
  const auto lowered = lowered_.find(name);
  if (lowered == lowered_.end()) return;
  for (const PartitionId& partition : lowered->second) {
    const Group* group = writer.image().Find(name);
    if (group != nullptr && group->offsets.contains(partition))
      writer.Put(RecordOfOffset(name, partition, group->offsets.at(partition)));
  }
}

}  // namespace conclave::group
