// The part of GroupCoordinator that removes the committed offsets of topics that a group does not
// read any more (KIP-496).
#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "broker/group/group_coordinator.h"
#include "broker/group/pending_offsets.h"
#include "broker/group/rebalance.h"
#include "common/base/error/error.h"

namespace conclave::group {
namespace {

bool Selects(const v1::GroupTopicPartitions& asked, const PartitionId& partition,
             const StoredOffset& offset) {
  if (!asked.topic().empty() && asked.topic() != offset.topic) return false;
  if (!asked.topic_id().empty() && asked.topic_id() != partition.topic.ToBytes()) return false;
  return asked.partitions().empty() ||
         std::ranges::count(asked.partitions(), partition.index.value()) > 0;
}

// Adds the listed partitions whose offsets cannot be deleted to `response`.
void ListRefused(const v1::GroupTopicPartitions& asked, const TopicView& topics,
                 const std::set<TopicId>& used, v1::DeleteOffsetsResponse& response) {
  const auto id = TopicId::FromBytes(asked.topic_id());
  const TopicView::Named* named = id ? topics.Find(*id) : nullptr;
  const std::string& name = named == nullptr ? asked.topic() : named->name;
  const TopicInfo* topic = topics.Find(name);
  for (const int32_t partition : asked.partitions()) {
    const bool exists = topic != nullptr && partition >= 0 && partition < topic->partitions;
    if (exists && !used.contains(topic->id)) continue;
    v1::OffsetCommitResult& refused = *response.add_refused();
    refused.set_topic(asked.topic());
    refused.set_topic_id(asked.topic_id());
    refused.set_partition(partition);
    *refused.mutable_error() = ErrorFromStatus(
        exists ? MakeError(v1::GROUP_SUBSCRIBED_TO_TOPIC,
                           absl::StrCat("members of the group read topic ", name))
               : MakeError(v1::UNKNOWN_TOPIC_OR_PARTITION,
                           absl::StrCat("there is no partition ", name, "-", partition)));
  }
}

}  // namespace

// Returns the topics to which a member subscribes, or of which a member still owns a partition.
std::optional<std::set<TopicId>> GroupCoordinator::TopicsInUse(const std::string& name) const {
  std::set<TopicId> used;
  std::set<std::string> subscribed;
  if (ClassicMemberCount(name) > 0) {
    auto known = classic_->SubscribedTopics(name);
    if (!known) return std::nullopt;
    subscribed = *std::move(known);
  } else if (const Group* group = speculative().Find(name)) {
    for (const auto& [id, member] : group->members) {
      subscribed.merge(SubscribedTopics(*member.description, topics_));
      for (const auto& [partition, held] : member.held) used.insert(partition.topic);
    }
  }
  for (const std::string& topic : subscribed) {
    if (const TopicInfo* found = topics_.Find(topic)) used.insert(found->id);
  }
  return used;
}

// The retention begins when no member reads the topic, and not at the last commit as in Kafka.
// Otherwise a short restart of a quiet topic's only reader would delete its offsets.
void GroupCoordinator::ExpireUnreadOffsets(const std::string& name, Now now) {
  const Group& group = *speculative().Find(name);
  const std::optional<std::set<TopicId>> used = TopicsInUse(name);
  std::vector<GroupRecord> records;
  size_t expired = 0;
  for (const auto& [partition, offset] : group.offsets) {
    const bool is_unread = used && !used->contains(partition.topic);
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
  RecordWriter writer = NewWriter(now);
  for (GroupRecord& record : records) writer.Put(std::move(record));
  Finish(writer, {}, now);
  if (expired == 0) return;
  AddAction(LogLine{absl::StrCat(
      "group ", name, ": removed ", expired,
      " committed offsets of topics that no member has read for offsets.retention.minutes")});
}

absl::StatusOr<PartitionSet> GroupCoordinator::OffsetsToDelete(
    const v1::DeleteOffsetsRequest& asked, v1::DeleteOffsetsResponse& response) const {
  const auto is_unnamed = [](const auto& t) { return t.topic().empty() && t.topic_id().empty(); };
  if (asked.topics().empty() || std::ranges::any_of(asked.topics(), is_unnamed) ||
      static_cast<size_t>(asked.topics_size()) > config_.max_items_per_request) {
    return MakeError(v1::INVALID_REQUEST, absl::StrCat("name 1 to ", config_.max_items_per_request,
                                                       " topics whose offsets are to be deleted"));
  }
  const std::optional<std::set<TopicId>> used = TopicsInUse(asked.group());
  if (!used) {
    return MakeError(v1::NON_EMPTY_GROUP,
                     absl::StrCat("group ", asked.group(),
                                  " has members whose topics the coordinator does not know; no "
                                  "offset was deleted. Stop these members first"));
  }
  const Group* group = speculative().Find(asked.group());
  PartitionSet selected;
  for (const v1::GroupTopicPartitions& topic : asked.topics()) {
    if (asked.allow_partial()) ListRefused(topic, topics_, *used, response);
    if (group == nullptr) continue;
    for (const auto& [partition, offset] : group->offsets) {
      if (!Selects(topic, partition, offset)) continue;
      if (used->contains(partition.topic)) {
        if (asked.allow_partial()) continue;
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
  const Group* group = speculative().Find(asked.group());
  if (group == nullptr && MemberCount(asked.group()) == 0)
    return Refuse(request, UnknownGroup(asked.group()));
  v1::DeleteOffsetsResponse response;
  const auto partitions = OffsetsToDelete(asked, response);
  if (!partitions.ok()) return Refuse(request, partitions.status());
  for (const PartitionId& partition : *partitions) {
    *response.add_offsets() = OffsetToProto(partition, &group->offsets.at(partition));
  }
  RecordWriter writer = NewWriter(now);
  for (const PartitionId& partition : *partitions) {
    writer.Put(OffsetTombstone(asked.group(), partition));
  }
  DropPendingOffsets(writer, asked.group(),
                     [&](const PartitionId& id) { return partitions->contains(id); });
  std::vector<Deferred> then;
  then.push_back(Reply{request, absl::OkStatus(), std::move(response)});
  Finish(writer, std::move(then), now);
}

}  // namespace conclave::group
