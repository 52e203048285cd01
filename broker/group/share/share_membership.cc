#include "broker/group/share/share_membership.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "absl/strings/str_cat.h"
#include "broker/group/assignor.h"
#include "broker/group/names.h"
#include "broker/group/share/share_assignor.h"
#include "broker/group/share/share_checks.h"
#include "broker/group/share/share_descriptions.h"
#include "broker/group/share/share_records.h"
#include "broker/group/topic_view.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"

namespace conclave::group {
namespace {

absl::Status CheckShareHeartbeatFields(const v1::ShareHeartbeatRequest& heartbeat,
                                       size_t max_topics) {
  if (heartbeat.member_id().empty())
    return MakeError(v1::INVALID_REQUEST, "a member of a share group must choose its own id");
  if (heartbeat.member_epoch() < kLeaveEpoch) {
    return MakeError(v1::INVALID_REQUEST, "member epoch ", heartbeat.member_epoch(),
                     " is invalid: 0 joins, and -1 leaves");
  }
  const auto& topics = heartbeat.topics().names();
  if (heartbeat.member_epoch() == kJoinEpoch && topics.empty())
    return MakeError(v1::INVALID_REQUEST, "a member must send its topics when it joins");
  if (static_cast<size_t>(topics.size()) > max_topics) {
    return MakeError(v1::INVALID_REQUEST, "a member subscribes to at most ", max_topics,
                     " topics, not ", topics.size());
  }
  for (const std::string& topic : topics) RETURN_IF_ERROR(CheckNames("a topic name", {topic}));
  return CheckNames("a member, client or rack id", {heartbeat.member_id(), heartbeat.client_id(),
                                                    heartbeat.client_host(), heartbeat.rack_id()});
}

GroupEpoch NextShareEpoch(const ShareGroup& group) {
  // After an overflow, a member with a higher epoch is fenced and joins again.
  return group.epoch.value() == INT32_MAX ? GroupEpoch(1) : group.epoch + 1;
}

// Writes the assignments that change. If the writer then has any record, the group epoch increases.
void ReassignShares(GroupRecordWriter& writer, const std::string& name, const TopicView& topics) {
  const ShareGroup* group = writer.image().FindShareGroup(name);
  if (group == nullptr) return;
  AssignmentProblem problem;
  for (const auto& [id, member] : group->members) {
    Subscriber& subscriber = problem.members[id];
    if (member.subscription->reads_all_partitions) continue;
    subscriber.before = member.assignment;
    for (const std::string& topic_name : member.subscription->topics) {
      const TopicInfo* topic = topics.Find(topic_name);
      if (topic == nullptr) continue;
      subscriber.topics.insert(topic->id);
      problem.topics[topic->id] = topic->partitions;
    }
  }
  const GroupEpoch epoch = NextShareEpoch(*group);
  for (const auto& [id, partitions] : AssignShares(problem)) {
    if (partitions != group->members.at(id).assignment)
      writer.Put(RecordOfShareAssignment(name, id, epoch, partitions));
  }
  if (!writer.empty()) writer.Put(RecordOfShareGroup(name, epoch, writer.wall()));
}

}  // namespace

void ShareMembership::Heartbeat(RequestId request, const v1::ShareHeartbeatRequest& heartbeat,
                                Now now) {
  if (!runtime_.AcceptRequest(request, now)) return;
  if (const absl::Status valid = Check(heartbeat); !valid.ok())
    return runtime_.Refuse(request, valid);
  GroupRecordWriter writer = runtime_.NewWriter(now);
  if (heartbeat.member_epoch() == kLeaveEpoch) {
    RemoveMembers(heartbeat.group(), {{heartbeat.member_id(), ""}}, now);
  } else {
    StoreMember(writer, heartbeat);
    RenewSession({heartbeat.group(), heartbeat.member_id()}, now);
  }
  runtime_.Write(writer, {{request, absl::OkStatus(), ResponseTo(heartbeat)}}, now);
}

const ShareMember* ShareMembership::Find(const MemberName& name) const {
  const ShareGroup* group = runtime_.speculative().FindShareGroup(name.first);
  if (group == nullptr) return nullptr;
  const auto found = group->members.find(name.second);
  return found == group->members.end() ? nullptr : &found->second;
}

absl::Status ShareMembership::CheckJoin(const v1::ShareHeartbeatRequest& heartbeat) const {
  const std::string& group = heartbeat.group();
  RETURN_IF_ERROR(AdmitShareGroup(runtime_, members_, group, v1::INCONSISTENT_GROUP_PROTOCOL));
  const size_t count = members_.Count(group);
  if (count < runtime_.config().max_members_per_group ||
      Find({group, heartbeat.member_id()}) != nullptr)
    return absl::OkStatus();
  return MakeError(v1::GROUP_MAX_SIZE_REACHED, "group ", group, " has ", count,
                   " members, which is the maximum");
}

absl::Status ShareMembership::Check(const v1::ShareHeartbeatRequest& heartbeat) const {
  RETURN_IF_ERROR(CheckGroupId(heartbeat.group()));
  RETURN_IF_ERROR(CheckShareHeartbeatFields(heartbeat, runtime_.config().max_items_per_request));
  if (heartbeat.member_epoch() == kJoinEpoch) return CheckJoin(heartbeat);
  const ShareMember* member = Find({heartbeat.group(), heartbeat.member_id()});
  // Conclave's workers start a new group at the earliest record, so a rejoin would repeat all jobs.
  if (heartbeat.reads_all_partitions() && heartbeat.member_epoch() > 0 &&
      runtime_.speculative().FindShareGroup(heartbeat.group()) == nullptr) {
    return MakeError(v1::POLICY_VIOLATION, "share group ", heartbeat.group(),
                     " was deleted while this worker was away. If you restart the worker, it "
                     "creates the group again and repeats all jobs");
  }
  if (member == nullptr) {
    return MakeError(v1::UNKNOWN_MEMBER_ID, "share group ", heartbeat.group(), " has no member ",
                     heartbeat.member_id(), "; its session may have expired. Rejoin with epoch 0");
  }
  // An older epoch does no harm, because a member owns no partition.
  if (GroupEpoch(heartbeat.member_epoch()) <= member->epoch) return absl::OkStatus();
  return MakeError(v1::FENCED_MEMBER_EPOCH, "member ", heartbeat.member_id(), " of group ",
                   heartbeat.group(), " has epoch ", member->epoch.value(), ", not ",
                   heartbeat.member_epoch(), ". Rejoin with epoch 0");
}

void ShareMembership::StoreMember(GroupRecordWriter& writer,
                                  const v1::ShareHeartbeatRequest& heartbeat) const {
  if (!heartbeat.has_topics() && !heartbeat.has_rack_id()) return;
  const std::string& group = heartbeat.group();
  const std::string& id = heartbeat.member_id();
  const ShareMember* before = Find({group, id});
  ShareSubscription next =
      heartbeat.member_epoch() == kJoinEpoch
          ? ShareSubscription{{}, heartbeat.client_id(), "", "", heartbeat.reads_all_partitions()}
          : *before->subscription;
  next.client_host = heartbeat.client_host();
  if (heartbeat.has_topics())
    next.topics = {heartbeat.topics().names().begin(), heartbeat.topics().names().end()};
  if (heartbeat.has_rack_id()) next.rack_id = heartbeat.rack_id();
  if (before != nullptr && before->subscription == next) return;
  writer.Put(RecordOfShareMember(group, id, next));
  if (before == nullptr) {
    const GroupEpoch epoch = NextShareEpoch(*writer.image().FindShareGroup(group));
    writer.Put(RecordOfShareAssignment(group, id, epoch, {}));
  }
  ReassignShares(writer, group, runtime_.topics());
}

v1::ShareHeartbeatResponse ShareMembership::ResponseTo(
    const v1::ShareHeartbeatRequest& heartbeat) const {
  v1::ShareHeartbeatResponse response;
  const ShareMember* member = Find({heartbeat.group(), heartbeat.member_id()});
  response.set_member_epoch(member == nullptr ? kLeaveEpoch : member->epoch.value());
  if (member == nullptr) return response;
  Duration interval = runtime_.config().heartbeat_interval;
  if (!member->subscription->reads_all_partitions) {
    const Duration longest =
        runtime_.config().share_config_of_group(heartbeat.group()).heartbeat_interval;
    interval = member->assignment.empty() ? std::min(interval, longest) : longest;
  }
  response.set_heartbeat_interval_ms(static_cast<int32_t>(interval.milliseconds()));
  const bool repeats =
      runtime_.config().repeats_assignments && !member->subscription->reads_all_partitions;
  if (heartbeat.has_topics() || repeats || response.member_epoch() != heartbeat.member_epoch())
    *response.mutable_assignment() = AssignmentOf(*member, runtime_.topics());
  return response;
}

void ShareMembership::RemoveMembers(const std::string& group,
                                    const std::map<std::string, std::string>& reasons, Now now) {
  GroupRecordWriter writer = runtime_.NewWriter(now);
  for (const auto& [id, reason] : reasons) {
    writer.Put(ShareMemberTombstone(group, id));
    writer.Put(ShareAssignmentTombstone(group, id));
    deadlines_.erase({group, id});
    if (!reason.empty())
      runtime_.Log(absl::StrCat("group ", group, ": member ", id, " was removed: ", reason));
  }
  ReassignShares(writer, group, runtime_.topics());
  runtime_.Finish(writer, {}, now);
}

void ShareMembership::FollowTopics(const std::string& group, Now now) {
  GroupRecordWriter writer = runtime_.NewWriter(now);
  const ShareGroup& stored = *writer.image().FindShareGroup(group);
  for (const auto& [id, member] : stored.members) {
    // The coordinator does not know which partitions such a member has seen. With a new epoch, the
    // member gets them again.
    if (member.subscription->reads_all_partitions)
      writer.Put(RecordOfShareAssignment(group, id, NextShareEpoch(stored), {}));
  }
  ReassignShares(writer, group, runtime_.topics());
  runtime_.Finish(writer, {}, now);
}

void ShareMembership::RenewSession(const MemberName& name, Now now) {
  const auto& config = runtime_.config();
  const Duration timeout = Find(name)->subscription->reads_all_partitions
                               ? config.session_timeout
                               : config.share_config_of_group(name.first).session_timeout;
  runtime_.ScheduleTick(deadlines_[name] = now.mono + timeout);
}

void ShareMembership::SyncSessions(Now now) {
  std::erase_if(deadlines_, [this](const auto& entry) { return Find(entry.first) == nullptr; });
  for (const auto& [name, group] : runtime_.speculative().groups()) {
    if (!group.share) continue;
    for (const auto& [id, member] : group.share->members) {
      if (!deadlines_.contains({name, id})) RenewSession({name, id}, now);
    }
  }
}

void ShareMembership::Tick(Now now) {
  std::map<std::string, std::map<std::string, std::string>> expired;
  for (const auto& [name, deadline] : deadlines_) {
    if (deadline <= now.mono) {
      expired[name.first][name.second] = "it sent no heartbeat within its session timeout";
    } else {
      runtime_.ScheduleTick(deadline);
    }
  }
  for (const auto& [group, reasons] : expired) RemoveMembers(group, reasons, now);
}

}  // namespace conclave::group
