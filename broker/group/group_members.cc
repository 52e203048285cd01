#include <algorithm>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "broker/group/group_coordinator.h"
#include "broker/group/names.h"
#include "broker/group/rebalance.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/types/uuid.h"

namespace conclave::group {
namespace {

constexpr size_t kMaxRemovalsRemembered = 1'000;

absl::Status Invalid(std::string why) { return MakeError(v1::INVALID_REQUEST, std::move(why)); }

std::string MsText(Duration duration) { return absl::StrCat(duration.milliseconds(), " ms"); }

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
                              MsText(min), " to ", MsText(max), ", or 0 for the default of ",
                              MsText(otherwise)));
}

}  // namespace

void GroupCoordinator::HandleMemberMessage(StreamId stream, const v1::MemberMessage& message,
                                           Now now) {
  if (absl::Status serving = CheckServing(); !serving.ok()) {
    return AddAction(EndStream{stream, std::move(serving)});
  }
  if (ending_.contains(stream)) return;
  const auto bound = streams_.find(stream);
  if (bound == streams_.end()) return HandleFirstMessage(stream, message, now);
  const MemberName name = bound->second;
  if (absl::Status taken = HandleNextMessage(stream, name, message, now); !taken.ok()) {
    // The member may reconnect on another stream.
    StreamClosed(stream, now);
    AddAction(EndStream{stream, std::move(taken)});
  }
}

void GroupCoordinator::HandleFirstMessage(StreamId stream, const v1::MemberMessage& message,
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
    } else if (speculative().FindMember(name.first, name.second) == nullptr) {
      taken = UnknownMember(name);
    } else {
      Leave(stream, name, message.member_epoch() == kTemporaryLeaveEpoch, now);
    }
  }
  if (!taken.ok()) AddAction(EndStream{stream, std::move(taken)});
}

// --- Joining and reconnecting ---

absl::Status GroupCoordinator::Join(StreamId stream, const v1::MemberMessage& message, Now now) {
  if (!message.has_subscription()) {
    return Invalid("a member must send its subscription when it joins");
  }
  ASSIGN_OR_RETURN(auto description, Describe(message, nullptr));
  description.polls = stream >= kFirstPollStream;
  const std::string& group = message.group();
  if (ClassicMemberCount(group) > 0) {
    return MakeError(v1::INCONSISTENT_GROUP_PROTOCOL,
                     absl::StrCat("the members of group ", group,
                                  " use Kafka's classic protocol. "
                                  "Stop them all first, or choose another group"));
  }
  const std::string id = message.member_id().empty() ? DrawMemberId() : message.member_id();
  ASSIGN_OR_RETURN(const auto replaced, IdToReplace(group, message.instance_id(), id));
  const Member* before = speculative().FindMember(group, replaced.empty() ? id : replaced);
  const Group* found = speculative().Find(group);
  if (before == nullptr && found != nullptr &&
      found->members.size() >= config_.max_members_per_group) {
    return MakeError(v1::GROUP_MAX_SIZE_REACHED,
                     absl::StrCat("group ", group, " has ", found->members.size(),
                                  " members, which is the maximum"));
  }

  RecordWriter writer = NewWriter(now);
  const Member inherited = before == nullptr ? Member() : *before;
  if (found != nullptr && found->classic) writer.Put(GenerationTombstone(group));
  StartNewPartitionsAtZero(writer, group, topics_);
  if (!replaced.empty()) {
    RemoveMember(writer, group, replaced);
    RememberRemoval({group, replaced}, absl::StrCat("instance ", message.instance_id(),
                                                    " has rejoined as member ", id));
    sessions_.erase({group, replaced});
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
  Rebalance(writer, group, topics_, reason);
  if (description.polls && ReleaseUndelivered(writer, group, id, GroupEpoch(kJoinEpoch)))
    Reconcile(writer, group);
  AttachStream(stream, {group, id}, now);
  Finish(writer, {MemberWelcome{{group, id}, stream}}, now);
  return absl::OkStatus();
}

absl::Status GroupCoordinator::Resume(StreamId stream, const v1::MemberMessage& message, Now now) {
  const MemberName name(message.group(), message.member_id());
  const Member* member = speculative().FindMember(name.first, name.second);
  if (member == nullptr) return UnknownMember(name);
  RETURN_IF_ERROR(CheckEpoch(name, message));
  // A polling member learns of a new epoch only from the response to this message.
  if (GroupEpoch(message.member_epoch()) < member->epoch && !message.has_owned() &&
      stream < kFirstPollStream) {
    return MakeError(
        v1::FENCED_MEMBER_EPOCH,
        absl::StrCat(
            "member ", name.second, " of group ", name.first, " reconnects with epoch ",
            message.member_epoch(), ", but its current epoch is ", member->epoch.value(),
            ", and it does not report its owned partitions. Report them, or rejoin with epoch 0"));
  }
  if (message.has_subscription()) {
    const auto description = Describe(message, &*member->description);
    if (!description.ok()) return description.status();
  }
  AttachStream(stream, name, now);
  return ApplyMessage(name, message, now, {MemberWelcome{name, stream}});
}

absl::Status GroupCoordinator::HandleNextMessage(StreamId stream, const MemberName& name,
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

absl::Status GroupCoordinator::CheckEpoch(const MemberName& name,
                                          const v1::MemberMessage& message) const {
  const Member& member = *speculative().FindMember(name.first, name.second);
  const GroupEpoch epoch(message.member_epoch());
  if (epoch > member.epoch) {
    return MakeError(
        v1::FENCED_MEMBER_EPOCH,
        absl::StrCat("member ", name.second, " of group ", name.first, " has epoch ",
                     member.epoch.value(), ", but the message has epoch ", epoch.value(),
                     ", which the member never received. Rejoin with epoch 0"));
  }
  if (!message.has_owned()) return absl::OkStatus();
  for (const PartitionId& partition : OwnedOf(message.owned())) {
    const auto held = member.held.find(partition);
    if (held != member.held.end() && held->second.since <= epoch) continue;
    return MakeError(v1::FENCED_MEMBER_EPOCH,
                     absl::StrCat("member ", name.second, " of group ", name.first,
                                  " reports that it owns partition ", ToString(partition),
                                  " with epoch ", epoch.value(),
                                  ", but it had not received the partition by then. Revoke all "
                                  "partitions and rejoin with epoch 0"));
  }
  return absl::OkStatus();
}

absl::Status GroupCoordinator::ApplyMessage(const MemberName& name,
                                            const v1::MemberMessage& message, Now now,
                                            std::vector<Deferred> then) {
  const auto& [group, id] = name;
  const MemberDescription before = *speculative().FindMember(group, id)->description;
  MemberDescription after = before;
  if (message.has_subscription()) {
    ASSIGN_OR_RETURN(auto description, Describe(message, &before));
    after = std::move(description);
  }
  Session& session = sessions_.at(name);
  if (message.has_owned()) session.owned = OwnedOf(message.owned());
  session.ends_at = now.mono + after.session_timeout;
  ScheduleTick(session.ends_at);

  RecordWriter writer = NewWriter(now);
  const bool changes_targets = after.topics != before.topics ||
                               after.topic_pattern != before.topic_pattern ||
                               after.assignor != before.assignor;
  if (changes_targets) StartNewPartitionsAtZero(writer, group, topics_);
  if (after != before) writer.Put(RecordOfMember(group, id, after));
  const GroupEpoch epoch(message.member_epoch());
  if (session.owned && ApplyRevocations(writer, group, id, epoch, *session.owned)) {
    Reconcile(writer, group);
  }
  if (changes_targets) {
    Rebalance(writer, group, topics_, absl::StrCat("member ", id, " changed its subscription"));
  }
  if (session.stream >= kFirstPollStream) {
    session.reported_epoch = std::max(session.reported_epoch, epoch);
    if (ReleaseUndelivered(writer, group, id, session.reported_epoch)) Reconcile(writer, group);
  }
  WatchRevocations(name, now);
  const bool heartbeat = writer.empty() && then.empty();
  if (heartbeat && session.sent_epoch > GroupEpoch(0)) {
    v1::CoordinatorMessage alive;
    alive.set_member_id(id);
    alive.set_member_epoch(session.sent_epoch.value());
    alive.set_heartbeat_interval_ms(
        static_cast<int32_t>(config_.heartbeat_interval.milliseconds()));
    AddAction(Send{*session.stream, std::move(alive)});
  }
  Finish(writer, std::move(then), now);
  return absl::OkStatus();
}

absl::StatusOr<MemberDescription> GroupCoordinator::Describe(
    const v1::MemberMessage& message, const MemberDescription* before) const {
  const v1::MemberSubscription& asked = message.subscription();
  if (static_cast<size_t>(asked.topics_size()) > config_.max_items_per_request) {
    return Invalid(absl::StrCat("a member subscribes to at most ", config_.max_items_per_request,
                                " topics, not ", asked.topics_size()));
  }
  for (const std::string& topic : asked.topics())
    RETURN_IF_ERROR(CheckNames("a topic name", {topic}));
  if (!asked.topic_pattern().empty() &&
      (before == nullptr || before->topic_pattern != asked.topic_pattern())) {
    RETURN_IF_ERROR(CheckTopicPattern(asked.topic_pattern()));
  }
  const auto assignor = ParseAssignor(asked.assignor());
  if (!assignor) {
    return MakeError(
        v1::UNSUPPORTED_ASSIGNOR,
        absl::StrCat("unknown assignor ", absl::CHexEscape(asked.assignor().substr(0, 64)),
                     "; use uniform, range or sticky"));
  }
  ASSIGN_OR_RETURN(
      const auto rebalance,
      Timeout("rebalance timeout", asked.rebalance_timeout_ms(), config_.rebalance_timeout,
              Duration::Milliseconds(1), config_.rebalance_timeout_max));
  ASSIGN_OR_RETURN(const auto session,
                   Timeout("session timeout", asked.session_timeout_ms(), config_.session_timeout,
                           config_.session_timeout_min, config_.session_timeout_max));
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
absl::StatusOr<std::string> GroupCoordinator::IdToReplace(const std::string& group,
                                                          const std::string& instance,
                                                          const std::string& member) const {
  const Group* found = speculative().Find(group);
  const std::string* other = found == nullptr ? nullptr : found->FindInstance(instance);
  if (other == nullptr || *other == member) return std::string();
  if (!sessions_.at({group, *other}).stream) return *other;
  return MakeError(v1::UNRELEASED_INSTANCE_ID,
                   absl::StrCat("instance ", instance, " of group ", group, " is in use by member ",
                                *other, ". Stop that member first, or use another instance id"));
}

std::string GroupCoordinator::DrawMemberId() {
  const uint64_t high = random_.Next();
  return Uuid<struct MemberIdTag>::FromRandom(high, random_.Next()).ToString();
}

void GroupCoordinator::AttachStream(StreamId stream, const MemberName& name, Now now) {
  Session& session = sessions_[name];
  if (session.stream && *session.stream != stream) {
    streams_.erase(*session.stream);
    AddAction(EndStream{*session.stream,
                        MakeError(v1::FENCED_MEMBER_EPOCH,
                                  absl::StrCat("member ", name.second, " of group ", name.first,
                                               " has reconnected on another stream"))});
  }
  // Keep the deadline for revoking partitions. Reset everything that belongs to the old stream.
  session.stream = stream;
  session.welcomed = false;
  session.grace_ends_at = MonotonicTime::Never();
  session.owned.reset();
  session.sent_epoch = GroupEpoch(0);
  session.ends_at =
      now.mono + speculative().FindMember(name.first, name.second)->description->session_timeout;
  ScheduleTick(session.ends_at);
  streams_[stream] = name;
}

// --- Messages to members ---

void GroupCoordinator::SendAssignment(const MemberName& name) {
  const auto session = sessions_.find(name);
  const Member* member = committed().FindMember(name.first, name.second);
  if (session == sessions_.end() || member == nullptr) return;
  if (!session->second.stream || !session->second.welcomed) return;
  session->second.sent_epoch = member->epoch;
  v1::CoordinatorMessage message;
  message.set_member_id(name.second);
  message.set_member_epoch(member->epoch.value());
  message.set_heartbeat_interval_ms(
      static_cast<int32_t>(config_.heartbeat_interval.milliseconds()));
  *message.mutable_assignment() = ToProto(member->Assigned());
  message.set_reason(committed().Find(name.first)->reason);
  AddAction(Send{*session->second.stream, std::move(message)});
}

v1::OwnedPartitions GroupCoordinator::ToProto(const PartitionSet& partitions) const {
  v1::OwnedPartitions out;
  v1::GroupTopicPartitions* topic = nullptr;
  std::optional<TopicId> id;
  for (const PartitionId& partition : partitions) {
    if (id != partition.topic) {
      id = partition.topic;
      topic = out.add_topics();
      topic->set_topic_id(id->ToBytes());
      if (const TopicView::Named* named = topics_.Find(*id)) topic->set_topic(named->name);
    }
    topic->add_partitions(partition.index.value());
  }
  return out;
}

// Topics that are unknown and have no id are skipped, because no member can own their partitions.
PartitionSet GroupCoordinator::OwnedOf(const v1::OwnedPartitions& owned) const {
  PartitionSet partitions;
  for (const v1::GroupTopicPartitions& topic : owned.topics()) {
    for (const int32_t number : topic.partitions()) {
      const auto partition = Locate(topic.topic(), topic.topic_id(), number);
      if (partition.ok()) partitions.insert(*partition);
    }
  }
  return partitions;
}

// --- Leaving ---

void GroupCoordinator::Leave(StreamId stream, const MemberName& name, bool will_be_back, Now now) {
  const Member& member = *speculative().FindMember(name.first, name.second);
  if (sessions_.at(name).stream != stream) AttachStream(stream, name, now);
  if (will_be_back && member.description->IsStatic()) {
    // The member keeps its partitions until its session ends, so that the restarted instance can
    // take them over.
    StreamClosed(stream, now);
    return AddAction(EndStream{stream, absl::OkStatus()});
  }
  RemoveMembers(name.first, {{name.second, ""}}, now);
}

void GroupCoordinator::StreamClosed(StreamId stream, Now now) {
  ending_.erase(stream);
  const auto bound = streams_.find(stream);
  if (bound == streams_.end()) return;
  const MemberName name = bound->second;
  streams_.erase(bound);
  Session& session = sessions_.at(name);
  session.stream.reset();
  session.welcomed = false;
  session.sent_epoch = GroupEpoch(0);
  const MemberDescription& member = *speculative().FindMember(name.first, name.second)->description;
  if (member.IsStatic() || member.polls) return;
  session.grace_ends_at = now.mono + config_.stream_grace;
  ScheduleTick(session.grace_ends_at);
}

void GroupCoordinator::RemoveMembers(const std::string& group,
                                     const std::map<std::string, std::string>& reasons, Now now) {
  RecordWriter writer = NewWriter(now);
  StartNewPartitionsAtZero(writer, group, topics_);
  std::vector<Deferred> then;
  std::string all;
  for (const auto& [id, given] : reasons) {
    const std::string reason = given.empty() ? "it left" : given;
    RemoveMember(writer, group, id);
    RememberRemoval({group, id}, reason);
    absl::StrAppend(&all, all.empty() ? "" : "; ", "member ", id, " was removed: ", reason);
    const auto session = sessions_.find({group, id});
    if (session == sessions_.end()) continue;
    if (session->second.stream) {
      streams_.erase(*session->second.stream);
      ending_.insert(*session->second.stream);
      v1::CoordinatorMessage last;
      last.set_member_id(id);
      last.set_member_epoch(kLeaveEpoch);
      last.set_reason(reason);
      absl::Status status = given.empty() ? absl::OkStatus() : UnknownMember({group, id});
      if (!status.ok()) *last.mutable_error() = ErrorFromStatus(status);
      then.push_back(MemberDismissal{*session->second.stream, std::move(last), std::move(status)});
    }
    sessions_.erase(session);
  }
  AddAction(LogLine{absl::StrCat("group ", group, ": ", all)});
  Rebalance(writer, group, topics_, all);
  Finish(writer, std::move(then), now);
}

void GroupCoordinator::EndSessions(Now now) {
  std::map<std::string, std::map<std::string, std::string>> ended;
  for (const auto& [name, session] : sessions_) {
    const MemberDescription& member =
        *speculative().FindMember(name.first, name.second)->description;
    std::string& reason = ended[name.first][name.second];
    if (session.grace_ends_at <= now.mono) {
      reason = absl::StrCat("its stream broke, and it did not reconnect within ",
                            MsText(config_.stream_grace));
    } else if (session.rebalance_ends_at <= now.mono) {
      reason = absl::StrCat("it did not revoke its partitions within its rebalance timeout of ",
                            MsText(member.rebalance_timeout));
    } else if (session.ends_at <= now.mono) {
      reason = absl::StrCat("it sent no message within its session timeout of ",
                            MsText(member.session_timeout));
    } else {
      ended[name.first].erase(name.second);
      ScheduleTick(std::min({session.grace_ends_at, session.rebalance_ends_at, session.ends_at}));
    }
  }
  for (const auto& [group, reasons] : ended) {
    if (!reasons.empty()) RemoveMembers(group, reasons, now);
  }
}

void GroupCoordinator::WatchRevocations(const MemberName& name, Now now) {
  const auto session = sessions_.find(name);
  const Member* member = speculative().FindMember(name.first, name.second);
  if (session == sessions_.end() || member == nullptr) return;
  const bool revoking = std::any_of(member->held.begin(), member->held.end(),
                                    [](const auto& holding) { return holding.second.IsRevoked(); });
  MonotonicTime& ends_at = session->second.rebalance_ends_at;
  if (!revoking) {
    ends_at = MonotonicTime::Never();
  } else if (ends_at == MonotonicTime::Never()) {
    // A polling member needs one heartbeat to learn of the revocation, and one to confirm it.
    const Duration delivery =
        member->description->polls ? config_.heartbeat_interval * 2 : Duration();
    ends_at = now.mono + member->description->rebalance_timeout + delivery;
    ScheduleTick(ends_at);
  }
}

absl::Status GroupCoordinator::UnknownMember(const MemberName& name) const {
  const auto removal = removals_.find(name);
  return MakeError(
      v1::UNKNOWN_MEMBER_ID,
      absl::StrCat("group ", name.first, " has no member ", name.second,
                   removal == removals_.end() ? "" : absl::StrCat(": ", removal->second),
                   ". The client must give up its partitions and rejoin with epoch 0, which "
                   "Conclave's clients do by themselves"));
}

void GroupCoordinator::RememberRemoval(const MemberName& name, const std::string& reason) {
  if (removals_.insert_or_assign(name, reason).second) removals_in_order_.push_back(name);
  if (removals_in_order_.size() <= kMaxRemovalsRemembered) return;
  removals_.erase(removals_in_order_.front());
  removals_in_order_.pop_front();
}

}  // namespace conclave::group
