#include "broker/server/share/share_partition_members.h"

#include <algorithm>
#include <utility>

#include "common/base/bytes/crc32c.h"
#include "common/base/error/error.h"
#include "glog/logging.h"

namespace conclave::broker {
namespace {

// The progress stores the key, so its calculation must never change.
share::MemberInfo InfoOf(const SharePartitionMembers::Name& name) {
  const share::MemberKey key(Crc32c(name.principal + "\n" + name.member_id));
  return {std::max(key, share::kSeveralMembers + 1), name.is_worker};
}

}  // namespace

using share::SessionId;

void SharePartitionMembers::OpenSessions(share::Now now) {
  for (const auto& [session, member] : members_)
    state_->OpenSession(session, InfoOf(member.name), now);
}

SessionId SharePartitionMembers::Attach(const Name& name, ShareDeliveryTarget& receiver,
                                        std::span<const share::Delivery> held, share::Now now,
                                        FairBudget::Reservation memory) {
  const SessionId session = sessions_.try_emplace(name, ++last_session_).first->second;
  Member& member = members_[session];
  member.name = name;
  member.memory = std::move(memory);
  if (ShareDeliveryTarget* previous = std::exchange(member.receiver, &receiver))
    previous->OnDetached(
        id_, MakeError(v1::FENCED_STATE_EPOCH,
                       "the member has opened another share session with the same member id"));
  Resume(session);
  if (!state_) return session;
  state_->OpenSession(session, InfoOf(member.name), now);
  state_->ReleaseOthers(session, held, now);
  return session;
}

void SharePartitionMembers::Disconnect(SessionId session, MonotonicTime deadline) {
  members_.at(session).receiver = nullptr;
  Pause(session, deadline);
}

void SharePartitionMembers::Expel(SessionId session, const absl::Status& why, share::Now now) {
  if (state_) state_->ReturnRecords(session);
  Remove(session, why, now);
}

void SharePartitionMembers::ExpelUnauthorized(share::Now now) {
  for (auto next = members_.begin(); next != members_.end();) {
    const auto& [session, member] = *next++;
    if (member.receiver == nullptr) continue;
    const absl::Status allowed = member.receiver->CheckAccess(id_);
    if (!allowed.ok() && !IsRetriable(allowed)) Expel(session, allowed, now);
  }
}

bool SharePartitionMembers::HasAuthorizedMember() const {
  return std::ranges::any_of(members_, [this](const auto& entry) {
    return entry.second.receiver != nullptr && entry.second.receiver->CheckAccess(id_).ok();
  });
}

void SharePartitionMembers::Close(const absl::Status& why) {
  for (auto& [session, member] : members_) {
    if (member.receiver != nullptr) std::exchange(member.receiver, nullptr)->OnDetached(id_, why);
  }
}

void SharePartitionMembers::Remove(SessionId session, const absl::Status& why, share::Now now) {
  CHECK(members_.contains(session));
  const Member member = std::move(members_.extract(session).mapped());
  CHECK_EQ(sessions_.erase(member.name), 1U);
  paused_.erase(session);
  if (member.is_waiting) std::erase(waiting_, session);
  if (state_) state_->CloseSession(session, now);
  if (member.receiver != nullptr) member.receiver->OnDetached(id_, why);
}

bool SharePartitionMembers::Wake(SessionId session, Offset log_end, MonotonicTime now) {
  Member& member = members_.at(session);
  member.woken_at = now;
  member.log_end = log_end;
  if (member.is_waiting) return false;
  Enqueue(session);
  return true;
}

void SharePartitionMembers::Enqueue(SessionId session) {
  if (!std::exchange(members_.at(session).is_waiting, true)) waiting_.push_back(session);
}

std::vector<SessionId> SharePartitionMembers::TakeWaiting() {
  for (const SessionId session : waiting_) members_.at(session).is_waiting = false;
  std::erase_if(waiting_, [this](SessionId session) { return paused_.contains(session); });
  return std::exchange(waiting_, {});
}

void SharePartitionMembers::Tick(share::Now now) {
  for (auto next = paused_.begin(); next != paused_.end();) {
    const auto [session, deadline] = *next++;
    if (deadline <= now.mono || !state_ || !state_->HoldsRecords(session))
      Remove(session, absl::OkStatus(), now);
  }
}

MonotonicTime SharePartitionMembers::NextDeadline() const {
  MonotonicTime next = MonotonicTime::Never();
  for (const auto& [session, deadline] : paused_) next = std::min(next, deadline);
  return next;
}

const SharePartitionMembers::Member* SharePartitionMembers::Find(SessionId session) const {
  const auto found = members_.find(session);
  return found == members_.end() ? nullptr : &found->second;
}

}  // namespace conclave::broker
