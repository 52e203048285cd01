#include "broker/group/share/share_descriptions.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "absl/status/status.h"
#include "broker/group/assignor.h"
#include "broker/group/partition_protos.h"
#include "broker/group/share/share_assignor.h"
#include "broker/group/share/share_checks.h"
#include "broker/share/progress_protos.h"
#include "common/base/error/error.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"

namespace conclave::group {
namespace {

template <class Summary>
void SummarizeShareGroup(const ShareGroup& group, Summary& out) {
  out.set_state(group.members.empty() ? "empty" : "stable");
  out.set_type("share");
  out.set_protocol_type("share");
}

template <class Summary>
void AddStartOffsets(const ShareGroup& group, const TopicView& topics, Summary& out) {
  for (const auto& [id, stored] : group.partitions) {
    if (topics.Find(id.topic) == nullptr) continue;
    v1::CommittedOffset& offset = *out.add_offsets() = OffsetToProto(topics, id, nullptr);
    offset.set_offset(stored.progress().start_offset().value());
    // The undo of a reset restores this leader epoch, so that the group can detect log truncation.
    offset.set_leader_epoch(stored.progress().end.epoch.value());
  }
}

// Returns the named partitions that exist, and adds the errors of the others to `response`.
PartitionSet SelectSharePartitions(const TopicView& topics,
                                   const v1::DescribeShareOffsetsRequest& request,
                                   v1::DescribeShareOffsetsResponse& response) {
  PartitionSet selected;
  const auto select = [&](const v1::GroupTopicPartitions& topic,
                          int32_t number) -> std::optional<TopicId> {
    const auto id = LocatePartition(topics, topic.topic(), topic.topic_id(), number);
    const absl::Status exists = id.ok() ? CheckPartitionExists(topics, *id) : id.status();
    if (exists.ok()) return selected.insert(*id).first->topic;
    v1::SharePartitionDescription& out = *response.add_partitions();
    out.set_topic(topic.topic());
    out.set_topic_id(topic.topic_id());
    out.set_partition(number);
    *out.mutable_error() = ErrorFromStatus(exists);
    return std::nullopt;
  };
  std::set<TopicId> whole_topics;
  for (const v1::GroupTopicPartitions& topic : request.topics()) {
    for (const int32_t number : topic.partitions()) select(topic, number);
    if (!topic.partitions().empty()) continue;
    if (const auto id = select(topic, 0)) whole_topics.insert(*id);
  }
  for (const TopicId id : whole_topics) {
    for (int32_t i = 0; i < topics.Find(id)->partitions; ++i)
      selected.insert({id, PartitionIndex(i)});
  }
  return selected;
}

}  // namespace

v1::OwnedPartitions AssignmentOf(const ShareMember& member, const TopicView& topics) {
  if (!member.subscription->reads_all_partitions)
    return PartitionsToProto(topics, member.assignment);
  v1::OwnedPartitions all;
  for (const std::string& name : member.subscription->topics) {
    const TopicInfo* topic = topics.Find(name);
    if (topic == nullptr) continue;
    v1::GroupTopicPartitions& out = *all.add_topics();
    out.set_topic(name);
    out.set_topic_id(topic->id.ToBytes());
    for (int32_t i = 0; i < topic->partitions; ++i) out.add_partitions(i);
  }
  return all;
}

void DescribeShareGroup(const ShareGroup& group, const TopicView& topics,
                        v1::GroupDescription& out) {
  SummarizeShareGroup(group, out);
  out.set_epoch(group.epoch.value());
  out.set_protocol(kShareAssignorName);
  for (const auto& [id, member] : group.members) {
    v1::MemberDescription& described = *out.add_members();
    described.set_member_id(id);
    described.set_member_epoch(member.epoch.value());
    described.set_client_id(member.subscription->client_id);
    described.set_client_host(member.subscription->client_host);
    described.set_rack_id(member.subscription->rack_id);
    for (const std::string& topic : member.subscription->topics) described.add_topics(topic);
    described.mutable_assignment()->Swap(AssignmentOf(member, topics).mutable_topics());
  }
  AddStartOffsets(group, topics, out);
}

void ListShareGroup(const ShareGroup& group, const TopicView& topics, bool with_offsets,
                    v1::GroupListing& out) {
  SummarizeShareGroup(group, out);
  out.set_members(static_cast<int32_t>(group.members.size()));
  if (with_offsets) AddStartOffsets(group, topics, out);
}

v1::DescribeShareOffsetsResponse DescribeStoredProgress(
    const GroupImage& image, const TopicView& topics,
    const v1::DescribeShareOffsetsRequest& request) {
  v1::DescribeShareOffsetsResponse response;
  PartitionSet selected = SelectSharePartitions(topics, request, response);
  const ShareGroup* group = image.FindShareGroup(request.group());
  if (group != nullptr && request.topics().empty()) {
    for (const TopicId topic : StartedTopics(*group)) {
      for (int32_t i = 0; topics.Find(topic) != nullptr && i < topics.Find(topic)->partitions;
           ++i) {
        if (ProgressOrStart(*group, {topic, PartitionIndex(i)}) != nullptr)
          selected.insert({topic, PartitionIndex(i)});
      }
    }
  }
  for (const PartitionId& id : selected) {
    v1::SharePartitionDescription& out = *response.add_partitions();
    out.set_topic(topics.Find(id.topic)->name);
    out.set_topic_id(id.topic.ToBytes());
    out.set_partition(id.index.value());
    out.set_leader_epoch(-1);
    const share::Progress* stored = group == nullptr ? nullptr : ProgressOrStart(*group, id);
    if (stored == nullptr) continue;
    out.set_start_offset(stored->start_offset().value());
    out.set_leader_epoch(stored->leader_epoch.value());
    *out.mutable_totals() = share::ToProto(stored->totals);
  }
  return response;
}

void CountStoredRecords(const share::Progress& progress, share::OffsetRange readable, WallTime now,
                        v1::SharePartitionDescription& out) {
  Offset start = std::max(progress.end.offset, readable.begin);
  share::Totals totals = progress.totals;
  totals.deleted += start - progress.end.offset;
  int64_t waiting = share::OffsetRange{start, readable.end}.size();
  int64_t delayed = 0;
  int64_t archiving = 0;
  for (const auto& [number, page] : progress.pages) {
    for (const share::StoredRange& range : page) {
      const bool is_archiving = range.reason != share::ArchiveReason::kNone;
      share::OffsetRange left = range.offsets;
      // A deleted record still gets its dead letter.
      if (!is_archiving) left.begin = std::max(left.begin, readable.begin);
      totals.deleted += range.offsets.size() - left.size();
      (is_archiving ? archiving : range.retry_time > now ? delayed : waiting) += left.size();
      if (!left.empty()) start = std::min(start, left.begin);
    }
  }
  out.set_start_offset(start.value());
  out.set_waiting(waiting);
  out.set_delayed(delayed);
  out.set_archiving(archiving);
  *out.mutable_totals() = share::ToProto(totals);
}

const share::Progress* ProgressOrStart(const ShareGroup& group, const PartitionId& id) {
  static const auto* const kStart = new share::Progress();
  if (const auto own = group.partitions.find(id); own != group.partitions.end())
    return &own->second.progress();
  const auto other = group.partitions.lower_bound({id.topic, PartitionIndex(0)});
  if (other == group.partitions.end() || other->first.topic != id.topic) return nullptr;
  // A link stores no number of partitions. The partitions after the last copied one are then new.
  const int32_t initial = other->second.origin().initial_partitions;
  const auto later = group.partitions.upper_bound(id);
  if (initial == 0 && later != group.partitions.end() && later->first.topic == id.topic)
    return nullptr;
  return id.index.value() >= initial ? kStart : nullptr;
}

std::set<TopicId> StartedTopics(const ShareGroup& group) {
  std::set<TopicId> topics;
  for (const auto& [id, stored] : group.partitions) topics.insert(id.topic);
  return topics;
}

}  // namespace conclave::group
