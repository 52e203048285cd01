#include "broker/group/consumer_membership.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "broker/group/name_pattern.h"
#include "broker/group/names.h"
#include "broker/group/partition_protos.h"
#include "broker/group/rebalance.h"
#include "broker/group/share/share_checks.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/types/time.h"

namespace conclave::group {
namespace {

absl::Status Invalid(std::string why) { return MakeError(v1::INVALID_REQUEST, std::move(why)); }

absl::Status CheckNamesOf(const v1::MemberMessage& message) {
  return CheckNames("a member, instance, client or rack id",
                    {message.member_id(), message.instance_id(), message.client_id(),
                     message.client_host(), message.subscription().rack_id()});
}

absl::StatusOr<Duration> Timeout(const char* name, int32_t asked_ms, Duration otherwise,
                                 Duration min, Duration max) {
  if (asked_ms == 0) return otherwise;
  const Duration asked = Duration::Milliseconds(asked_ms);
  if (min <= asked && asked <= max) return asked;
  return Invalid(absl::StrCat("a ", name, " of ", asked_ms, " ms is not allowed; use a value from ",
                              min.milliseconds(), " ms to ", max.milliseconds(),
                              " ms, or 0 for the default of ", otherwise.milliseconds(), " ms"));
}

}  // namespace

void ConsumerMembership::HandleMessage(StreamId stream, const v1::MemberMessage& message, Now now) {
  if (sessions_.IsEnding(stream)) return;
  const std::optional<MemberName> name = sessions_.MemberOf(stream);
  if (!name) return HandleFirstMessage(stream, message, now);
  if (absl::Status taken = HandleNextMessage(stream, *name, message, now); !taken.ok()) {
    // The member may reconnect on another stream.
    sessions_.StreamClosed(stream, now);
    runtime_.AddAction(EndStream{stream, std::move(taken)});
  }
}

void ConsumerMembership::HandleFirstMessage(StreamId stream, const v1::MemberMessage& message,
                                            Now now) {
  absl::Status taken = CheckGroupId(message.group());
  if (taken.ok()) taken = CheckNamesOf(message);
  if (taken.ok()) {
    const MemberName name(message.group(), message.member_id());
    if (message.member_epoch() == kJoinEpoch) {
      taken = Join(stream, message, now);
    } else if (message.member_epoch() > 0) {
      taken = Resume(stream, message, now);
    } else if (message.member_epoch() < kTemporaryLeaveEpoch) {
      taken = Invalid(absl::StrCat("member epoch ", message.member_epoch(),
                                   " is invalid: 0 joins, -1 leaves, -2 leaves for a restart"));
    } else if (const Member* member = runtime_.speculative().FindMember(name.first, name.second);
               member == nullptr || member->IsClassic()) {
      taken = sessions_.UnknownMember(name);
    } else {
      Leave(stream, name, message.member_epoch() == kTemporaryLeaveEpoch, now);
    }
  }
  if (!taken.ok()) runtime_.AddAction(EndStream{stream, std::move(taken)});
}

absl::Status ConsumerMembership::Join(StreamId stream, const v1::MemberMessage& message, Now now) {
  if (!message.has_subscription()) {
    return Invalid("a member must send its subscription when it joins");
  }
  ASSIGN_OR_RETURN(auto description, Describe(message, nullptr));
  description.polls = stream >= kFirstPollStream;
  const std::string& group = message.group();
  RETURN_IF_ERROR(CheckIsNoShareGroup(runtime_, group, v1::INCONSISTENT_GROUP_PROTOCOL));
  if (members_.AreClassic(group))
    RETURN_IF_ERROR(members_.classic()->ConvertToConsumer(group, message.instance_id(), now));
  const std::string id =
      message.member_id().empty() ? runtime_.DrawMemberId() : message.member_id();
  ASSIGN_OR_RETURN(const auto replaced, IdToReplace(group, message.instance_id(), id));
  const Member* before = runtime_.speculative().FindMember(group, replaced.empty() ? id : replaced);
  const Group* found = runtime_.speculative().Find(group);
  if (before == nullptr && found != nullptr &&
      found->members.size() >= runtime_.config().max_members_per_group) {
    return MakeError(v1::GROUP_MAX_SIZE_REACHED, "group ", group, " has ", found->members.size(),
                     " members, which is the maximum");
  }

  GroupRecordWriter writer = runtime_.NewWriter(now);
  const Member inherited = before == nullptr ? Member() : *before;
  if (found != nullptr && found->type() == GroupType::kClassic)
    writer.Put(GenerationTombstone(group));
  StartNewPartitionsAtZero(writer, group, runtime_.topics());
  if (!replaced.empty()) {
    RemoveMember(writer, group, replaced);
    sessions_.End({group, replaced},
                  absl::StrCat("instance ", message.instance_id(), " has rejoined as member ", id),
                  /*has_left=*/false);
  }
  writer.Put(RecordOfMember(group, id, description));
  if (!replaced.empty()) writer.Put(RecordOfTarget(group, id, inherited.target));
  const std::string reason =
      absl::StrCat("member ", id, before == nullptr ? " joined" : " rejoined");
  // The member keeps the partitions that it owned, but as if it had received them now. Late commits
  // of its earlier incarnation have older epochs and are refused.
  Member fresh;
  fresh.epoch = writer.IncreaseEpoch(group, reason);
  for (const PartitionId& partition : inherited.Assigned()) {
    fresh.held[partition] = {fresh.epoch, GroupEpoch(0)};
  }
  writer.Put(RecordOfHolding(group, id, fresh));
  Rebalance(writer, group, runtime_.topics(), reason);
  if (description.polls && ReleaseUndelivered(writer, group, id, GroupEpoch(kJoinEpoch)))
    Reconcile(writer, group);
  sessions_.AttachStream(stream, {group, id}, now);
  runtime_.Finish(writer, {MemberWelcome{{group, id}, stream}}, now);
  return absl::OkStatus();
}

absl::Status ConsumerMembership::Resume(StreamId stream, const v1::MemberMessage& message,
                                        Now now) {
  const MemberName name(message.group(), message.member_id());
  const Member* member = runtime_.speculative().FindMember(name.first, name.second);
  if (member == nullptr || member->IsClassic()) return sessions_.UnknownMember(name);
  RETURN_IF_ERROR(CheckEpoch(name, message));
  // A polling member learns of a new epoch only from the response to this message.
  if (GroupEpoch(message.member_epoch()) < member->epoch && !message.has_owned() &&
      stream < kFirstPollStream) {
    return MakeError(
        v1::FENCED_MEMBER_EPOCH, "member ", name.second, " of group ", name.first,
        " reconnects with epoch ", message.member_epoch(), ", but its current epoch is ",
        member->epoch.value(),
        ", and it does not report its owned partitions. Report them, or rejoin with epoch 0");
  }
  if (message.has_subscription()) {
    const auto description = Describe(message, &*member->description);
    if (!description.ok()) return description.status();
  }
  sessions_.AttachStream(stream, name, now);
  return ApplyMessage(name, message, now, {MemberWelcome{name, stream}});
}

absl::Status ConsumerMembership::HandleNextMessage(StreamId stream, const MemberName& name,
                                                   const v1::MemberMessage& message, Now now) {
  RETURN_IF_ERROR(CheckNamesOf(message));
  if ((!message.group().empty() && message.group() != name.first) ||
      (!message.member_id().empty() && message.member_id() != name.second)) {
    return Invalid(absl::StrCat("this stream belongs to member ", name.second, " of group ",
                                name.first, "; open a new stream for another member"));
  }
  if (message.member_epoch() < 0) {
    Leave(stream, name, message.member_epoch() == kTemporaryLeaveEpoch, now);
    return absl::OkStatus();
  }
  RETURN_IF_ERROR(CheckEpoch(name, message));
  return ApplyMessage(name, message, now, {});
}

absl::Status ConsumerMembership::CheckEpoch(const MemberName& name,
                                            const v1::MemberMessage& message) const {
  const Member& member = *runtime_.speculative().FindMember(name.first, name.second);
  const GroupEpoch epoch(message.member_epoch());
  if (epoch > member.epoch) {
    return MakeError(v1::FENCED_MEMBER_EPOCH, "member ", name.second, " of group ", name.first,
                     " has epoch ", member.epoch.value(), ", but the message has epoch ",
                     epoch.value(), ", which the member never received. Rejoin with epoch 0");
  }
  if (!message.has_owned()) return absl::OkStatus();
  for (const PartitionId& partition : PartitionsFromProto(runtime_.topics(), message.owned())) {
    const auto held = member.held.find(partition);
    if (held != member.held.end() && held->second.since <= epoch) continue;
    return MakeError(v1::FENCED_MEMBER_EPOCH, "member ", name.second, " of group ", name.first,
                     " reports that it owns partition ", ToString(partition), " with epoch ",
                     epoch.value(),
                     ", but it had not received the partition by then. Revoke all "
                     "partitions and rejoin with epoch 0");
  }
  return absl::OkStatus();
}

// Applies the subscription in a message, and the partitions that the member owns.
absl::Status ConsumerMembership::ApplyMessage(const MemberName& name,
                                              const v1::MemberMessage& message, Now now,
                                              std::vector<Deferred> then) {
  const auto& [group, id] = name;
  const MemberDescription before = *runtime_.speculative().FindMember(group, id)->description;
  MemberDescription after = before;
  if (message.has_subscription()) {
    ASSIGN_OR_RETURN(auto description, Describe(message, &before));
    after = std::move(description);
  }
  MemberSessionManager::Reports& reports = sessions_.Renew(name, now.mono + after.session_timeout);
  if (message.has_owned()) reports.owned = PartitionsFromProto(runtime_.topics(), message.owned());

  GroupRecordWriter writer = runtime_.NewWriter(now);
  const bool changes_targets = after.topics != before.topics ||
                               after.topic_pattern != before.topic_pattern ||
                               after.assignor != before.assignor;
  if (changes_targets) StartNewPartitionsAtZero(writer, group, runtime_.topics());
  if (after != before) writer.Put(RecordOfMember(group, id, after));
  const GroupEpoch epoch(message.member_epoch());
  if (reports.owned && ApplyRevocations(writer, group, id, epoch, *reports.owned)) {
    Reconcile(writer, group);
  }
  if (changes_targets) {
    Rebalance(writer, group, runtime_.topics(),
              absl::StrCat("member ", id, " changed its subscription"));
  }
  if (sessions_.StreamOf(name) >= kFirstPollStream) {
    reports.reported_epoch = std::max(reports.reported_epoch, epoch);
    if (ReleaseUndelivered(writer, group, id, reports.reported_epoch)) Reconcile(writer, group);
  }
  sessions_.WatchRevocations(name, now);
  if (writer.empty() && then.empty()) sessions_.AnswerHeartbeat(name);
  runtime_.Finish(writer, std::move(then), now);
  return absl::OkStatus();
}

absl::StatusOr<MemberDescription> ConsumerMembership::Describe(
    const v1::MemberMessage& message, const MemberDescription* before) const {
  const v1::MemberSubscription& asked = message.subscription();
  if (static_cast<size_t>(asked.topics_size()) > runtime_.config().max_items_per_request) {
    return Invalid(absl::StrCat("a member subscribes to at most ",
                                runtime_.config().max_items_per_request, " topics, not ",
                                asked.topics_size()));
  }
  for (const std::string& topic : asked.topics())
    RETURN_IF_ERROR(CheckNames("a topic name", {topic}));
  if (!asked.topic_pattern().empty() &&
      (before == nullptr || before->topic_pattern != asked.topic_pattern())) {
    RETURN_IF_ERROR(NamePattern::Parse(asked.topic_pattern()).status());
  }
  const auto assignor = ParseAssignor(asked.assignor());
  if (!assignor) {
    return MakeError(v1::UNSUPPORTED_ASSIGNOR, "unknown assignor ",
                     absl::CHexEscape(asked.assignor().substr(0, 64)),
                     "; use uniform, range or sticky");
  }
  ASSIGN_OR_RETURN(const auto rebalance,
                   Timeout("rebalance timeout", asked.rebalance_timeout_ms(),
                           runtime_.config().rebalance_timeout, Duration::Milliseconds(1),
                           runtime_.config().rebalance_timeout_max));
  ASSIGN_OR_RETURN(
      const auto session,
      Timeout("session timeout", asked.session_timeout_ms(), runtime_.config().session_timeout,
              runtime_.config().session_timeout_min, runtime_.config().session_timeout_max));
  MemberDescription description;
  description.instance_id = before == nullptr ? message.instance_id() : before->instance_id;
  description.client_id = message.client_id();
  if (before != nullptr && message.client_id().empty()) description.client_id = before->client_id;
  description.topics = {asked.topics().begin(), asked.topics().end()};
  description.assignor = *assignor;
  description.rebalance_timeout = rebalance;
  description.session_timeout = session;
  description.topic_pattern = asked.topic_pattern();
  description.client_host = message.client_host();
  description.rack_id = asked.rack_id();
  description.polls = before != nullptr && before->polls;
  return description;
}

// Returns the id of another member with this instance id, which the new member replaces; empty if
// there is none. Returns UNRELEASED_INSTANCE_ID if the other member has an open stream.
absl::StatusOr<std::string> ConsumerMembership::IdToReplace(const std::string& group,
                                                            const std::string& instance,
                                                            const std::string& member) const {
  const Group* found = runtime_.speculative().Find(group);
  const std::string* other = found == nullptr ? nullptr : found->FindInstance(instance);
  if (other == nullptr || *other == member) return std::string();
  if (!sessions_.StreamOf({group, *other})) return *other;
  return MakeError(v1::UNRELEASED_INSTANCE_ID, "instance ", instance, " of group ", group,
                   " is in use by member ", *other,
                   ". Stop that member first, or use another instance id");
}

void ConsumerMembership::Leave(StreamId stream, const MemberName& name, bool will_be_back,
                               Now now) {
  const Member& member = *runtime_.speculative().FindMember(name.first, name.second);
  if (sessions_.StreamOf(name) != stream) sessions_.AttachStream(stream, name, now);
  if (will_be_back && member.description->IsStatic()) {
    // The member keeps its partitions until its session ends, so that the restarted instance can
    // take them over.
    sessions_.StreamClosed(stream, now);
    return runtime_.AddAction(EndStream{stream, absl::OkStatus()});
  }
  RemoveMembers(name.first, {{name.second, ""}}, now);
}

void ConsumerMembership::RemoveMembers(const std::string& group,
                                       const std::map<std::string, std::string>& reasons, Now now,
                                       bool stores_new_offsets) {
  GroupRecordWriter writer = runtime_.NewWriter(now);
  if (stores_new_offsets) StartNewPartitionsAtZero(writer, group, runtime_.topics());
  std::vector<Deferred> then;
  std::string all;
  for (const auto& [id, given] : reasons) {
    const std::string reason = given.empty() ? "it left" : given;
    RemoveMember(writer, group, id);
    absl::StrAppend(&all, all.empty() ? "" : "; ", "member ", id, " was removed: ", reason);
    if (auto dismissal = sessions_.End({group, id}, reason, given.empty()))
      then.push_back(*std::move(dismissal));
  }
  runtime_.Log(absl::StrCat("group ", group, ": ", all));
  Rebalance(writer, group, runtime_.topics(), all);
  runtime_.Finish(writer, std::move(then), now);
  if (members_.classic() != nullptr) members_.classic()->MaybeConvertToClassic(group, now);
}

}  // namespace conclave::group
