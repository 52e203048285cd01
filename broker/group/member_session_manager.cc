#include "broker/group/member_session_manager.h"

#include <glog/logging.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "broker/group/partition_protos.h"
#include "common/base/error/error.h"

namespace conclave::group {
namespace {

constexpr size_t kMaxRemovalsRemembered = 1'000;

std::string MsText(Duration duration) { return absl::StrCat(duration.milliseconds(), " ms"); }

// Returns the time that a member needs for its messages about a revocation.
Duration DeliveryTime(const MemberDescription& member, const CoordinatorConfig& config) {
  // A classic member chooses its heartbeat interval, which is shorter than its session timeout.
  if (member.classic) return member.session_timeout;
  // A polling member needs one heartbeat to learn of the revocation, and one to confirm it.
  return member.polls ? config.polling_interval * 2 : Duration();
}

}  // namespace

void MemberSessionManager::Activate(Now now) {
  Sync(now, absl::OkStatus());
  for (const auto& [name, session] : sessions_) WatchRevocations(name, now);
}

void MemberSessionManager::Sync(Now now, const absl::Status& why) {
  for (auto it = sessions_.begin(); it != sessions_.end();) {
    const auto& [name, session] = *it;
    if (runtime_.speculative().FindMember(name.first, name.second) != nullptr) {
      ++it;
      continue;
    }
    if (session.stream) {
      streams_.erase(*session.stream);
      runtime_.AddAction(EndStream{*session.stream, why});
    }
    it = sessions_.erase(it);
  }
  for (const auto& [group_name, group] : runtime_.speculative().groups()) {
    for (const auto& [id, member] : group.members) {
      Session session;
      session.ends_at = now.mono + member.description->session_timeout;
      if (sessions_.emplace(MemberName(group_name, id), session).second)
        runtime_.ScheduleTick(session.ends_at);
    }
  }
}

MemberSessionManager::Reports& MemberSessionManager::Renew(const MemberName& name,
                                                           MonotonicTime ends_at) {
  Session& session = sessions_.at(name);
  session.ends_at = ends_at;
  runtime_.ScheduleTick(ends_at);
  return session.reports;
}

void MemberSessionManager::Restart(const MemberName& name, Now now) {
  sessions_[name].rebalance_ends_at = MonotonicTime::Never();
  const Member& member = *runtime_.speculative().FindMember(name.first, name.second);
  Renew(name, now.mono + member.description->session_timeout);
  WatchRevocations(name, now);
}

void MemberSessionManager::WatchRevocations(const MemberName& name, Now now) {
  const auto session = sessions_.find(name);
  const Member* member = runtime_.speculative().FindMember(name.first, name.second);
  if (session == sessions_.end() || member == nullptr) return;
  const bool revoking = std::any_of(member->held.begin(), member->held.end(),
                                    [](const auto& holding) { return holding.second.IsRevoked(); });
  MonotonicTime& ends_at = session->second.rebalance_ends_at;
  if (!revoking && !member->MustRejoin()) {
    ends_at = MonotonicTime::Never();
  } else if (ends_at == MonotonicTime::Never()) {
    ends_at = now.mono + member->description->rebalance_timeout +
              DeliveryTime(*member->description, runtime_.config());
    runtime_.ScheduleTick(ends_at);
  }
}

MemberSessionManager::Reasons MemberSessionManager::FindExpired(Now now) {
  Reasons ended;
  for (const auto& [name, session] : sessions_) {
    const MemberDescription& member =
        *runtime_.speculative().FindMember(name.first, name.second)->description;
    std::string& reason = ended[name.first][name.second];
    if (session.grace_ends_at <= now.mono) {
      reason = absl::StrCat("its stream broke, and it did not reconnect within ",
                            MsText(runtime_.config().stream_grace));
    } else if (session.rebalance_ends_at <= now.mono) {
      reason = absl::StrCat("it did not ", member.classic ? "join again" : "revoke its partitions",
                            " within its rebalance timeout of ", MsText(member.rebalance_timeout));
    } else if (session.ends_at <= now.mono) {
      reason = absl::StrCat("it sent no message within its session timeout of ",
                            MsText(member.session_timeout));
    } else {
      ended[name.first].erase(name.second);
      runtime_.ScheduleTick(
          std::min({session.grace_ends_at, session.rebalance_ends_at, session.ends_at}));
    }
  }
  std::erase_if(ended, [](const auto& group) { return group.second.empty(); });
  return ended;
}

std::optional<MemberDismissal> MemberSessionManager::End(const MemberName& name,
                                                         const std::string& reason, bool has_left) {
  RememberRemoval(name, reason);
  const auto session = sessions_.extract(name);
  if (!session || !session.mapped().stream) return std::nullopt;
  const StreamId stream = *session.mapped().stream;
  streams_.erase(stream);
  ending_.insert(stream);
  v1::CoordinatorMessage last;
  last.set_member_id(name.second);
  last.set_member_epoch(kLeaveEpoch);
  last.set_reason(reason);
  absl::Status status = has_left ? absl::OkStatus() : UnknownMember(name);
  if (!status.ok()) *last.mutable_error() = ErrorFromStatus(status);
  return MemberDismissal{stream, std::move(last), std::move(status)};
}

void MemberSessionManager::EndAll(const absl::Status& why) {
  for (const auto& [stream, name] : streams_) runtime_.AddAction(EndStream{stream, why});
  streams_.clear();
  sessions_.clear();
}

absl::Status MemberSessionManager::UnknownMember(const MemberName& name) const {
  const auto removal = removals_.find(name);
  return MakeError(v1::UNKNOWN_MEMBER_ID, "group ", name.first, " has no member ", name.second,
                   removal == removals_.end() ? "" : absl::StrCat(": ", removal->second),
                   ". The client must give up its partitions and rejoin with epoch 0, which "
                   "Conclave's clients do by themselves");
}

void MemberSessionManager::RememberRemoval(const MemberName& name, const std::string& reason) {
  if (removals_.insert_or_assign(name, reason).second) removals_in_order_.push_back(name);
  if (removals_in_order_.size() <= kMaxRemovalsRemembered) return;
  removals_.erase(removals_in_order_.front());
  removals_in_order_.pop_front();
}

void MemberSessionManager::AttachStream(StreamId stream, const MemberName& name, Now now) {
  Session& session = sessions_[name];
  if (session.stream && *session.stream != stream) {
    streams_.erase(*session.stream);
    runtime_.AddAction(EndStream{
        *session.stream, MakeError(v1::FENCED_MEMBER_EPOCH, "member ", name.second, " of group ",
                                   name.first, " has reconnected on another stream")});
  }
  // Keep the deadline for revoking partitions. Reset everything that belongs to the old stream.
  session.stream = stream;
  session.welcomed = false;
  session.grace_ends_at = MonotonicTime::Never();
  session.reports.owned.reset();
  session.sent_epoch = GroupEpoch(0);
  session.ends_at =
      now.mono +
      runtime_.speculative().FindMember(name.first, name.second)->description->session_timeout;
  runtime_.ScheduleTick(session.ends_at);
  CHECK(streams_.emplace(stream, name).second) << "a stream is attached only once";
}

void MemberSessionManager::StreamClosed(StreamId stream, Now now) {
  ending_.erase(stream);
  const auto bound = streams_.find(stream);
  if (bound == streams_.end()) return;
  const MemberName name = bound->second;
  streams_.erase(bound);
  Session& session = sessions_.at(name);
  session.stream.reset();
  session.welcomed = false;
  session.sent_epoch = GroupEpoch(0);
  const MemberDescription& member =
      *runtime_.speculative().FindMember(name.first, name.second)->description;
  if (member.IsStatic() || member.polls) return;
  session.grace_ends_at = now.mono + runtime_.config().stream_grace;
  runtime_.ScheduleTick(session.grace_ends_at);
}

std::optional<MemberName> MemberSessionManager::MemberOf(StreamId stream) const {
  const auto bound = streams_.find(stream);
  return bound == streams_.end() ? std::nullopt : std::optional(bound->second);
}

v1::CoordinatorMessage MemberSessionManager::NewMessage(const MemberName& name,
                                                        GroupEpoch epoch) const {
  v1::CoordinatorMessage message;
  message.set_member_id(name.second);
  message.set_member_epoch(epoch.value());
  message.set_heartbeat_interval_ms(
      static_cast<int32_t>(runtime_.config().heartbeat_interval.milliseconds()));
  return message;
}

void MemberSessionManager::AnswerHeartbeat(const MemberName& name) {
  const Session& session = sessions_.at(name);
  if (session.sent_epoch > GroupEpoch(0))
    runtime_.AddAction(Send{*session.stream, NewMessage(name, session.sent_epoch)});
}

void MemberSessionManager::SendAssignment(const MemberName& name) {
  const auto session = sessions_.find(name);
  const Member* member = runtime_.committed().FindMember(name.first, name.second);
  if (session == sessions_.end() || member == nullptr) return;
  if (!session->second.stream || !session->second.welcomed) return;
  session->second.sent_epoch = member->epoch;
  v1::CoordinatorMessage message = NewMessage(name, member->epoch);
  *message.mutable_assignment() = PartitionsToProto(runtime_.topics(), member->Assigned());
  message.set_reason(runtime_.committed().Find(name.first)->reason);
  runtime_.AddAction(Send{*session->second.stream, std::move(message)});
}

void MemberSessionManager::Execute(Deferred deferred) {
  if (const auto* update = std::get_if<MemberUpdate>(&deferred))
    return SendAssignment(update->member);
  if (const auto* welcome = std::get_if<MemberWelcome>(&deferred)) {
    const auto session = sessions_.find(welcome->member);
    if (session == sessions_.end() || session->second.stream != welcome->stream) return;
    session->second.welcomed = true;
    return SendAssignment(welcome->member);
  }
  auto& dismissal = std::get<MemberDismissal>(deferred);
  if (ending_.erase(dismissal.stream) == 0) return;
  if (dismissal.message) runtime_.AddAction(Send{dismissal.stream, *std::move(dismissal.message)});
  runtime_.AddAction(EndStream{dismissal.stream, std::move(dismissal.status)});
}

void MemberSessionManager::Fail(const Deferred& deferred, const absl::Status& why, Now now) {
  if (const auto* welcome = std::get_if<MemberWelcome>(&deferred)) {
    if (!streams_.contains(welcome->stream)) return;
    StreamClosed(welcome->stream, now);
    return runtime_.AddAction(EndStream{welcome->stream, why});
  }
  const auto* dismissal = std::get_if<MemberDismissal>(&deferred);
  if (dismissal != nullptr && ending_.erase(dismissal->stream) > 0) {
    runtime_.AddAction(EndStream{dismissal->stream, why});
  }
}

}  // namespace conclave::group
