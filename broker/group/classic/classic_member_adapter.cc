#include "broker/group/classic/classic_member_adapter.h"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "broker/group/classic/consumer_format.h"
#include "broker/group/classic/group_conversion.h"
#include "broker/group/classic/join_check.h"
#include "broker/group/member_session_manager.h"
#include "broker/group/names.h"
#include "broker/group/rebalance.h"
#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"

namespace conclave::group {
namespace {

// The id of a classic member consists of its client id or instance id, and a UUID.
constexpr size_t kMaxClassicIdBytes = 2 * kMaxNameBytes;

absl::Status CheckSyncProtocol(const v1::SyncGroupRequest& sync, const ClassicJoin& join) {
  if ((!sync.has_protocol_type() || sync.protocol_type() == kConsumerProtocolType) &&
      (!sync.has_protocol() ||
       std::ranges::count(join.protocols, sync.protocol(), &MemberProtocol::name) > 0)) {
    return absl::OkStatus();
  }
  return MakeError(v1::INCONSISTENT_GROUP_PROTOCOL, "member ", sync.member_id(), " of group ",
                   sync.group(), " has not joined with the protocol that the request names");
}

// The response names no leader, so no member computes an assignment.
v1::JoinGroupResponse LeaderlessResponse(const std::string& id, const ClassicJoin& join) {
  v1::JoinGroupResponse response;
  response.set_member_id(id);
  response.set_generation(join.generation.value());
  response.set_protocol_type(kConsumerProtocolType);
  response.set_protocol(join.protocols.front().name);
  return response;
}

}  // namespace

absl::Status ClassicMemberAdapter::Join(RequestId request, const v1::JoinGroupRequest& join,
                                        const ClassicMember& member, const std::string& new_id,
                                        Now now) {
  const CoordinatorConfig& config = runtime_.config();
  const Group& group = *runtime_.speculative().Find(join.group());
  RETURN_IF_ERROR(CheckLevelForMixedGroup(join.group(), config));
  ASSIGN_OR_RETURN(const std::string known_id, KnownId(join, member));
  RETURN_IF_ERROR(
      CheckMemberFits(join.group(), group, join.protocol_type(), member, known_id, config));
  ASSIGN_OR_RETURN(auto description, DescriptionOfClassic(member, config));
  if (join.member_id().empty() && join.instance_id().empty() && join.require_member_id()) {
    runtime_.Answer({request, absl::OkStatus(), MemberIdRequired(new_id)});
    return absl::OkStatus();
  }
  const std::string& id = join.member_id().empty() ? new_id : join.member_id();
  const std::string& assignor = member.protocols.front().name;
  if (id == known_id) {
    description.instance_id = group.members.at(id).description->instance_id;
  } else if (!IsStandardAssignor(assignor)) {
    runtime_.Log(absl::StrCat("group ", join.group(), ": the assignor ", assignor, " of member ",
                              id, " is not used until all members use the classic protocol"));
  }
  StoreJoin(request, {join.group(), id}, known_id, std::move(description), now);
  return absl::OkStatus();
}

absl::StatusOr<std::string> ClassicMemberAdapter::KnownId(const v1::JoinGroupRequest& join,
                                                          const ClassicMember& caller) const {
  const Group& group = *runtime_.speculative().Find(join.group());
  const std::string& id = join.member_id();
  if (id.empty()) {
    const std::string* replaced = group.FindInstance(join.instance_id());
    return replaced == nullptr ? std::string() : *replaced;
  }
  const auto member = FindClassic({join.group(), id}, join.instance_id());
  if (member.ok()) return id;
  // The ids of MEMBER_ID_REQUIRED are not stored, so a dynamic member may join with an unknown id.
  // A caller that still owns partitions was removed, and must learn that it has lost them.
  const bool is_new = join.instance_id().empty() && !group.members.contains(id) &&
                      id.size() <= kMaxClassicIdBytes && IsValidUtf8(id) &&
                      !ListsOwnedPartitions(caller.protocols);
  if (is_new) return std::string();
  return member.status();
}

void ClassicMemberAdapter::StoreJoin(RequestId request, const MemberName& name,
                                     const std::string& known_id, MemberDescription description,
                                     Now now) {
  const auto& [group, id] = name;
  const Member* known = runtime_.speculative().FindMember(group, known_id);
  Member member = known == nullptr ? Member() : *known;
  const bool keeps_targets = id == known_id && member.description->topics == description.topics;
  const std::string reason =
      absl::StrCat("member ", id, known == nullptr ? " joined" : " rejoined");
  GroupRecordWriter writer = runtime_.NewWriter(now);
  StartNewPartitionsAtZero(writer, group, runtime_.topics());
  member.epoch = writer.IncreaseEpoch(group, keeps_targets ? std::nullopt : std::optional(reason));
  description.classic->generation = member.epoch;
  writer.Put(RecordOfMember(group, id, description));
  writer.Put(RecordOfHolding(group, id, member));
  std::vector<Deferred> then;
  if (known != nullptr && id != known_id) {
    writer.Put(RecordOfTarget(group, id, member.target));
    RemoveMember(writer, group, known_id);
    auto dismissal = runtime_.sessions().End(
        {group, known_id},
        absl::StrCat("instance ", description.instance_id, " has rejoined as member ", id),
        /*has_left=*/false);
    if (dismissal) then.push_back(*std::move(dismissal));
  }
  if (!keeps_targets) Rebalance(writer, group, runtime_.topics(), reason);
  runtime_.sessions().Restart(name, now);
  then.push_back(Reply{request, absl::OkStatus(), LeaderlessResponse(id, *description.classic)});
  runtime_.Finish(writer, std::move(then), now);
}

absl::Status ClassicMemberAdapter::Sync(RequestId request, const v1::SyncGroupRequest& sync,
                                        Now now) {
  const MemberName name(sync.group(), sync.member_id());
  ASSIGN_OR_RETURN(const Member* member,
                   FindInGeneration(name, sync.instance_id(), sync.generation()));
  const ClassicJoin& join = *member->description->classic;
  RETURN_IF_ERROR(CheckSyncProtocol(sync, join));
  // A JoinGroup may arrive late, when its list of owned partitions is outdated. Only this call
  // proves that the member has waited for the response, so only this call frees partitions.
  GroupRecordWriter writer = runtime_.NewWriter(now);
  const bool must_revoke =
      std::ranges::any_of(member->held, [](const auto& held) { return held.second.IsRevoked(); });
  if (must_revoke && ApplyRevocations(writer, name.first, name.second, join.generation,
                                      OwnedInSubscriptions(join.protocols, runtime_.topics())))
    Reconcile(writer, name.first);
  // Partitions that were assigned after the JoinGroup belong to the next generation.
  PartitionSet assigned;
  for (const auto& [partition, held] : member->held) {
    if (!held.IsRevoked() && held.since <= join.generation) assigned.insert(partition);
  }
  v1::SyncGroupResponse response;
  response.set_protocol_type(kConsumerProtocolType);
  response.set_protocol(sync.has_protocol() ? sync.protocol() : join.protocols.front().name);
  response.set_assignment(WriteAssignment(assigned, runtime_.topics()));
  response.set_is_from_coordinator(true);
  runtime_.sessions().Restart(name, now);
  runtime_.Finish(writer, {Reply{request, absl::OkStatus(), std::move(response)}}, now);
  return absl::OkStatus();
}

absl::Status ClassicMemberAdapter::Heartbeat(const v1::ClassicHeartbeatRequest& heartbeat,
                                             Now now) {
  const MemberName name(heartbeat.group(), heartbeat.member_id());
  ASSIGN_OR_RETURN(const Member* member,
                   FindInGeneration(name, heartbeat.instance_id(), heartbeat.generation()));
  runtime_.sessions().Renew(name, now.mono + member->description->session_timeout);
  runtime_.sessions().WatchRevocations(name, now);
  if (!member->MustRejoin()) return absl::OkStatus();
  return MakeError(v1::REBALANCE_IN_PROGRESS, "group ", name.first,
                   " is rebalancing; the member must join again");
}

absl::StatusOr<const Member*> ClassicMemberAdapter::FindClassic(
    const MemberName& name, const std::string& instance_id) const {
  const auto& [group, id] = name;
  const std::string* owner = runtime_.speculative().Find(group)->FindInstance(instance_id);
  if (owner != nullptr && *owner != id) {
    return MakeError(v1::FENCED_INSTANCE_ID, "instance ", instance_id, " of group ", group,
                     " now belongs to member ", *owner, "; give each process its own instance id");
  }
  const Member* member = runtime_.speculative().FindMember(group, id);
  if (member != nullptr && member->IsClassic() && (instance_id.empty() || owner != nullptr))
    return member;
  return MakeError(v1::UNKNOWN_MEMBER_ID, "group ", group, " has no classic member ", id,
                   "; the client must join again without a member id");
}

absl::StatusOr<const Member*> ClassicMemberAdapter::FindInGeneration(const MemberName& name,
                                                                     const std::string& instance_id,
                                                                     int32_t generation) const {
  ASSIGN_OR_RETURN(const Member* member, FindClassic(name, instance_id));
  RETURN_IF_ERROR(member->description->classic->CheckGeneration(generation));
  return member;
}

}  // namespace conclave::group
