#include "broker/group/group_query_handler.h"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>

#include "broker/group/assignor.h"
#include "broker/group/names.h"
#include "broker/group/partition_protos.h"
#include "broker/group/pending_offsets.h"
#include "broker/group/rebalance.h"
#include "broker/group/records.h"
#include "broker/group/share/share_checks.h"
#include "broker/group/share/share_descriptions.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/topic_name.h"

namespace conclave::group {
namespace {

using PartitionNames = std::set<std::pair<std::string, int32_t>>;

// Returns the partitions of deleted topics for which `group` keeps an offset. `group` may be null.
// Each topic name has the suffix that NameWhileDeleted() adds.
PartitionNames HiddenOffsets(const Group* group, const TopicView& topics) {
  PartitionNames names;
  if (group == nullptr) return names;
  for (const auto& [partition, offset] : group->offsets) {
    if (!topics.IsDeleted(partition.topic)) continue;
    // StaleOffsetCorrector marks these offsets, but its records may not be committed yet.
    const bool is_marked = offset.topic.ends_with(NameWhileDeleted(""));
    names.emplace(is_marked ? offset.topic : NameWhileDeleted(offset.topic),
                  partition.index.value());
  }
  return names;
}

// With the answer "no offset", a consumer would apply its reset policy after an undelete.
absl::Status OffsetMayReturn(const std::string& topic) {
  return MakeError(v1::UNSTABLE_OFFSET_COMMIT, "topic ", topic,
                   " is deleted, but an undelete would bring this offset back. Try again when the "
                   "topic has been undeleted, purged or created again");
}

const char* StateOf(const Group& group) {
  if (group.members.empty()) return "empty";
  return group.IsStable() ? "stable" : "reconciling";
}

// Sets the state and the types of a group without classic members in its description or listing.
template <class Summary>
void Summarize(const Group& group, Summary& out) {
  out.set_state(StateOf(group));
  switch (group.type()) {
    case GroupType::kShare:  // share_descriptions.h describes these groups.
    case GroupType::kOffsetsOnly:
      break;
    case GroupType::kClassic:
      out.set_type("classic");
      out.set_protocol_type(group.classic->protocol_type);
      break;
    case GroupType::kConsumer:
      out.set_type("consumer");
      out.set_protocol_type("consumer");
      break;
  }
}

}  // namespace

absl::Status GroupQueryHandler::CheckReader(const v1::FetchOffsetsRequest& fetch) const {
  RETURN_IF_ERROR(CheckGroupId(fetch.group()));
  const Group* group = runtime_.committed().Find(fetch.group());
  if (fetch.member_id().empty() || group == nullptr || group->members.empty())
    return absl::OkStatus();
  const Member* member = runtime_.committed().FindMember(fetch.group(), fetch.member_id());
  if (member == nullptr) return sessions_.UnknownMember({fetch.group(), fetch.member_id()});
  if (GroupEpoch(fetch.member_epoch()) <= member->epoch) return absl::OkStatus();
  return MakeError(v1::STALE_MEMBER_EPOCH, "member ", fetch.member_id(), " of group ",
                   fetch.group(), " has epoch ", member->epoch.value(),
                   ", but the request has epoch ", fetch.member_epoch(),
                   ", which the member never received");
}

Reply GroupQueryHandler::ReplyTo(const RuntimeTypes::Read& read) const {
  if (const auto* ready = std::get_if<Reply>(&read.what)) return *ready;
  Reply reply{read.request, absl::OkStatus(), {}};
  if (const auto* fetch = std::get_if<v1::FetchOffsetsRequest>(&read.what)) {
    reply.status = CheckReader(*fetch);
    if (!reply.status.ok()) return reply;
    v1::FetchOffsetsResponse response = OffsetsOf(*fetch);
    if (fetch->require_stable()) MarkUnstable(*fetch, response);
    reply.response = std::move(response);
    return reply;
  }
  if (const auto* describe = std::get_if<v1::DescribeShareOffsetsRequest>(&read.what)) {
    if (describe->topics().empty())
      reply.status = CheckShareGroupExists(runtime_, describe->group());
    reply.response = DescribeStoredProgress(runtime_.committed(), runtime_.topics(), *describe);
    return reply;
  }
  v1::DescribeGroupsResponse response;
  for (const std::string& group : std::get<v1::DescribeGroupsRequest>(read.what).groups()) {
    *response.add_groups() = DescriptionOf(group);
  }
  reply.response = std::move(response);
  return reply;
}

v1::FetchOffsetsResponse GroupQueryHandler::OffsetsOf(const v1::FetchOffsetsRequest& fetch) const {
  v1::FetchOffsetsResponse response;
  const Group* group = runtime_.committed().Find(fetch.group());
  if (fetch.topics().empty()) {
    if (group == nullptr) return response;
    for (const auto& [partition, offset] : group->offsets) {
      if (runtime_.topics().IsDeleted(partition.topic)) continue;
      *response.add_offsets() = OffsetToProto(runtime_.topics(), partition, &offset);
    }
    return response;
  }
  PartitionSet answered;
  std::optional<PartitionNames> hidden;
  for (const v1::GroupTopicPartitions& topic : fetch.topics()) {
    for (const int32_t number : topic.partitions()) {
      const auto partition =
          LocatePartition(runtime_.topics(), topic.topic(), topic.topic_id(), number);
      if (!partition.ok()) {
        v1::CommittedOffset& out = *response.add_offsets();
        out.set_topic(topic.topic());
        out.set_topic_id(topic.topic_id());
        out.set_partition(number);
        if (!hidden) hidden = HiddenOffsets(group, runtime_.topics());
        *out.mutable_error() =
            ErrorFromStatus(hidden->contains({NameWhileDeleted(topic.topic()), number})
                                ? OffsetMayReturn(topic.topic())
                                : partition.status());
        continue;
      }
      const StoredOffset* offset = nullptr;
      if (group != nullptr && !runtime_.topics().IsDeleted(partition->topic)) {
        const auto found = group->offsets.find(*partition);
        if (found != group->offsets.end()) offset = &found->second;
      }
      v1::CommittedOffset& out = *response.add_offsets() =
          OffsetToProto(runtime_.topics(), *partition, offset);
      // Otherwise a small request could cause a huge response. clear_metadata() would keep the
      // memory.
      if (!answered.insert(*partition).second) std::string().swap(*out.mutable_metadata());
    }
  }
  return response;
}

void GroupQueryHandler::MarkUnstable(const v1::FetchOffsetsRequest& fetch,
                                     v1::FetchOffsetsResponse& response) const {
  const Group* group = runtime_.committed().Find(fetch.group());
  if (group == nullptr || group->pending.empty()) return;
  PartitionSet only_pending;
  for (const auto& [key, pending] : group->pending) {
    if (fetch.topics().empty() && !group->offsets.contains(key.first) &&
        !runtime_.topics().IsDeleted(key.first.topic) && only_pending.insert(key.first).second)
      *response.add_offsets() = OffsetToProto(runtime_.topics(), key.first, &pending.offset);
  }
  for (v1::CommittedOffset& offset : *response.mutable_offsets()) {
    const auto topic = TopicId::FromBytes(offset.topic_id());
    if (!topic || !HasPendingOffset(*group, {*topic, PartitionIndex(offset.partition())})) continue;
    offset.clear_offset();
    offset.clear_metadata();
    offset.set_leader_epoch(-1);
    *offset.mutable_error() = ErrorFromStatus(
        MakeError(v1::UNSTABLE_OFFSET_COMMIT,
                  "an open transaction may change this offset. Try again after its end; "
                  "'conclave transaction list' shows it"));
  }
}

void GroupQueryHandler::DescribeMember(const Member& member, v1::MemberDescription& out) const {
  const MemberDescription& description = *member.description;
  out.set_instance_id(description.instance_id);
  out.set_client_id(description.client_id);
  out.set_client_host(description.client_host);
  out.set_rack_id(description.rack_id);
  for (const std::string& topic : description.topics) out.add_topics(topic);
  out.set_topic_pattern(description.topic_pattern);
  out.set_member_epoch(member.epoch.value());
  out.set_is_classic(member.IsClassic());
  out.mutable_assignment()->Swap(
      PartitionsToProto(runtime_.topics(), member.Assigned()).mutable_topics());
  out.mutable_revoking()->Swap(
      PartitionsToProto(runtime_.topics(), member.Revoked()).mutable_topics());
  out.mutable_target()->Swap(PartitionsToProto(runtime_.topics(), member.target).mutable_topics());
}

v1::GroupDescription GroupQueryHandler::DescriptionOf(const std::string& name) const {
  v1::GroupDescription out;
  out.set_group(name);
  const Group* group = runtime_.committed().Find(name);
  if (members_.AreClassic(name)) {
    members_.classic()->Describe(name, out);
  } else if (group == nullptr) {
    *out.mutable_error() = ErrorFromStatus(UnknownGroup(name));
    return out;
  } else if (group->share) {
    DescribeShareGroup(*group->share, runtime_.topics(), out);
  } else {
    Summarize(*group, out);
    out.set_epoch(group->type() == GroupType::kClassic ? group->classic->number
                                                       : group->epoch.value());
    if (group->type() == GroupType::kConsumer)
      out.set_protocol(AssignorName(ChosenAssignor(*group)));
    for (const auto& [id, member] : group->members) {
      v1::MemberDescription& described = *out.add_members();
      described.set_member_id(id);
      DescribeMember(member, described);
    }
  }
  out.set_coordinator(runtime_.config().self.value());
  if (group == nullptr) return out;
  for (const auto& [partition, offset] : group->offsets) {
    if (runtime_.topics().IsDeleted(partition.topic)) continue;
    *out.add_offsets() = OffsetToProto(runtime_.topics(), partition, &offset);
  }
  return out;
}

v1::ListGroupsResponse GroupQueryHandler::ListGroups(const v1::ListGroupsRequest& list,
                                                     const Filter& is_listed) const {
  // A new classic group has no records before its first generation.
  std::map<std::string, const Group*> groups;
  if (members_.classic() != nullptr) {
    for (const std::string& name : members_.classic()->GroupsWithMembers()) groups[name] = nullptr;
  }
  for (const auto& [name, group] : runtime_.committed().groups()) groups[name] = &group;
  v1::ListGroupsResponse response;
  for (const auto& [name, group] : groups) {
    if (is_listed && !is_listed(name)) continue;
    v1::GroupListing& listing = *response.add_groups();
    listing.set_group(name);
    if (members_.AreClassic(name)) {
      members_.classic()->List(name, listing);
    } else if (group->share) {
      ListShareGroup(*group->share, runtime_.topics(), list.with_offsets(), listing);
    } else {
      Summarize(*group, listing);
      listing.set_members(static_cast<int32_t>(group->members.size()));
    }
    if (!list.with_offsets() || group == nullptr) continue;
    for (const auto& [partition, offset] : group->offsets) {
      if (runtime_.topics().IsDeleted(partition.topic)) continue;
      v1::CommittedOffset& out = *listing.add_offsets();
      out = OffsetToProto(runtime_.topics(), partition, &offset);
      out.clear_metadata();
    }
  }
  return response;
}

}  // namespace conclave::group
