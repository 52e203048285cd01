#include "broker/group/deleted_topics.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "broker/group/kafka_members.h"
#include "common/data/metadata/topic_name.h"

namespace conclave::group {
namespace {

constexpr char kUndeletedReason[] = "a topic of the group was undeleted";

bool ReadsAnyOf(const PresentMembers& members, const std::string& group,
                const std::set<TopicId>& topics) {
  if (topics.empty()) return false;
  const std::optional<std::set<TopicId>> used = members.TopicsInUse(group);
  return !used || std::ranges::any_of(topics, [&](TopicId id) { return used->contains(id); });
}

}  // namespace

void FollowDeletedTopics(GroupRuntime& runtime, const PresentMembers& members,
                         const std::string& name, Now now) {
  const Group* group = runtime.speculative().Find(name);
  if (group == nullptr) return;
  const std::string mark = NameWhileDeleted("");
  std::vector<GroupRecord> records;
  std::set<TopicId> undeleted;
  for (const auto& [partition, offset] : group->offsets) {
    const bool is_marked = offset.topic.ends_with(mark);
    const TopicView::Named* visible = runtime.topics().Find(partition.topic);
    if (is_marked ? visible == nullptr
                  : visible != nullptr || !runtime.topics().IsDeleted(partition.topic))
      continue;
    StoredOffset renamed = offset;
    renamed.topic = is_marked ? visible->name : NameWhileDeleted(offset.topic);
    records.push_back(RecordOfOffset(name, partition, renamed));
    if (is_marked) undeleted.insert(partition.topic);
  }
  if (records.empty()) return;
  // The members must be removed before the offsets lose the mark of the deletion. Otherwise a new
  // coordinator could miss the undelete. Native members commit by the id of the topic, so they can
  // stay.
  if (ReadsAnyOf(members, name, undeleted))
    RemoveKafkaMembers(runtime, members, name, kUndeletedReason, now);
  RecordWriter writer = runtime.NewWriter(now);
  for (GroupRecord& record : records) writer.Put(std::move(record));
  runtime.Finish(writer, {}, now);
}

}  // namespace conclave::group
