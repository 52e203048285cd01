#include "broker/group/restored_offsets.h"

#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "broker/group/kafka_members.h"
#include "broker/group/record_writer.h"
#include "broker/group/records.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/restored_end.h"
#include "common/data/metadata/topic_name.h"

namespace conclave::group {

std::vector<std::string> RestoredOffsets::Lower(GroupImage& groups, const TopicView& topics) {
  std::vector<GroupRecord> records;
  std::vector<std::string> lines;
  for (const auto& [name, group] : groups.groups()) {
    std::string changes;
    for (const auto& [partition, stored] : group.offsets) {
      const std::optional<RestoredEnd> end = topics.FindRestoredEnd(partition);
      if (!end || stored.restore_epoch >= end->restore_epoch || stored.offset <= end->offset)
        continue;
      StoredOffset lowered = stored;
      lowered.offset = end->offset;
      lowered.leader_epoch = LeaderEpoch(-1);
      records.push_back(RecordOfOffset(name, partition, lowered));
      lowered_[name].push_back(partition);
      absl::StrAppend(&changes, changes.empty() ? "" : ", ",
                      absl::StripSuffix(stored.topic, NameWhileDeleted("")), "-",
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

void RestoredOffsets::Store(GroupRuntime& runtime, const PresentMembers& members,
                            const std::string& name, Now now) const {
  const auto lowered = lowered_.find(name);
  const Group* group = runtime.speculative().Find(name);
  if (lowered == lowered_.end() || group == nullptr) return;
  std::vector<GroupRecord> records;
  for (const PartitionId& partition : lowered->second) {
    const auto stored = group->offsets.find(partition);
    const std::optional<RestoredEnd> end = runtime.topics().FindRestoredEnd(partition);
    if (stored != group->offsets.end() &&
        (!end || stored->second.restore_epoch < end->restore_epoch))
      records.push_back(RecordOfOffset(name, partition, stored->second));
  }
  if (records.empty()) return;
  // Remove the members before the offsets are stored. After that, a new coordinator would find no
  // offset to lower, and would keep the members.
  RemoveKafkaMembers(runtime, members, name, "a restore has lowered its offsets", now);
  RecordWriter writer = runtime.NewWriter(now);
  for (GroupRecord& record : records) writer.Put(std::move(record));
  runtime.Finish(writer, {}, now);
}

}  // namespace conclave::group
