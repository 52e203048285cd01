// The part of GroupCoordinator that removes the committed offsets of topics that a group does not
// read any more (KIP-496).
#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "broker/group/group_coordinator.h"
#include "common/error/error.h"

namespace conclave::group {
namespace {

// Returns the topics to which a member subscribes, or of which a member still owns a partition.
std::set<TopicId> TopicsInUse(const Group& group, const TopicView& topics) {
  std::set<TopicId> used;
  for (const auto& [id, member] : group.members) {
    for (const std::string& name : member.description->topics) {
      if (const TopicInfo* topic = topics.Find(name)) used.insert(topic->id);
    }
    for (const auto& [partition, held] : member.held) used.insert(partition.topic);
  }
  return used;
}

bool Selects(const v1::GroupTopicPartitions& asked, const PartitionId& partition,
             const StoredOffset& offset) {
  if (!asked.topic().empty() && asked.topic() != offset.topic) return false;
  if (!asked.topic_id().empty() && asked.topic_id() != partition.topic.ToBytes()) return false;
  return asked.partitions().empty() ||
         std::ranges::count(asked.partitions(), partition.index.value()) > 0;
}

}  // namespace

// The retention begins when no member reads the topic, and not at the last commit as in Kafka.
// Otherwise a short restart of a quiet topic's only reader would delete its offsets.
void GroupCoordinator::ExpireUnreadOffsets(const std::string& name, Now now) {
  const Group& group = *speculative_.Find(name);
  const std::set<TopicId> used = TopicsInUse(group, topics_);
  std::vector<GroupRecord> records;
  size_t expired = 0;
  for (const auto& [partition, offset] : group.offsets) {
    const bool is_unread = !used.contains(partition.topic);
    if (is_unread != offset.unread_since.has_value()) {
      StoredOffset marked = offset;
      marked.unread_since = is_unread ? std::optional(now.wall) : std::nullopt;
      records.push_back(RecordOfOffset(name, partition, marked));
    } else if (is_unread && now.wall.unix_millis() - offset.unread_since->unix_millis() >=
                                config_.offsets_retention.milliseconds()) {
      records.push_back(OffsetTombstone(name, partition));
      ++expired;
    }
  }
  RecordWriter writer(speculative_, now.wall);
  for (GroupRecord& record : records) writer.Put(std::move(record));
  Finish(writer, {}, now);
  if (expired == 0) return;
  AddAction(LogLine{absl::StrCat(
      "group ", name, ": removed ", expired,
      " committed offsets of topics that no member has read for offsets.retention.minutes")});
}

absl::StatusOr<PartitionSet> GroupCoordinator::OffsetsToDelete(
    const Group& group, const v1::DeleteOffsetsRequest& asked) const {
  const auto is_unnamed = [](const auto& t) { return t.topic().empty() && t.topic_id().empty(); };
  if (asked.topics().empty() || std::ranges::any_of(asked.topics(), is_unnamed) ||
      static_cast<size_t>(asked.topics_size()) > config_.max_items_per_request) {
    return MakeError(v1::INVALID_REQUEST, absl::StrCat("name 1 to ", config_.max_items_per_request,
                                                       " topics whose offsets are to be deleted"));
  }
  const std::set<TopicId> used = TopicsInUse(group, topics_);
  PartitionSet selected;
  for (const v1::GroupTopicPartitions& topic : asked.topics()) {
    for (const auto& [partition, offset] : group.offsets) {
      if (!Selects(topic, partition, offset)) continue;
      if (used.contains(partition.topic)) {
        return MakeError(
            v1::NON_EMPTY_GROUP,
            absl::StrCat("members of group ", asked.group(), " read topic ", offset.topic,
                         "; no offset was deleted. Stop these members, or remove the topic from "
                         "their subscription"));
      }
      selected.insert(partition);
    }
  }
  return selected;
}

void GroupCoordinator::DeleteOffsets(RequestId request, const v1::DeleteOffsetsRequest& asked,
                                     Now now) {
  if (!AcceptRequest(request, now)) return;
  const Group* group = speculative_.Find(asked.group());
  if (group == nullptr) return Refuse(request, UnknownGroup(asked.group()));
  const auto partitions = OffsetsToDelete(*group, asked);
  if (!partitions.ok()) return Refuse(request, partitions.status());
  v1::DeleteOffsetsResponse response;
  for (const PartitionId& partition : *partitions) {
    *response.add_offsets() = OffsetToProto(partition, &group->offsets.at(partition));
  }
  RecordWriter writer(speculative_, now.wall);
  for (const PartitionId& partition : *partitions) {
    writer.Put(OffsetTombstone(asked.group(), partition));
  }
  std::vector<Deferred> then;
  then.push_back(Reply{request, absl::OkStatus(), std::move(response)});
  Finish(writer, std::move(then), now);
}

}  // namespace conclave::group
