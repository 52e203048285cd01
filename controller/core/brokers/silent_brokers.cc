#include "controller/core/brokers/silent_brokers.h"

#include <algorithm>

namespace conclave::controller {
namespace {

// A broker that pauses for one second may be silent for 1.5 s, because its last heartbeat may be
// half a second old when the pause begins.
constexpr Duration kLeastLimit = Duration::Seconds(2);
// A confirmation is valid for this long after the controller has asked for it. The witness refuses
// contact leases for at least twice as long.
constexpr Duration kConfirmationLifetime = kLeastLimit;

}  // namespace

Duration SilenceLimit(Duration session_timeout, FeatureLevel level) {
  if (level < kContactLeaseLevel) return Duration();
  return std::max(kLeastLimit, Duration::Milliseconds(session_timeout.milliseconds() / 3));
}

void SilentBrokers::Reset(Term term) {
  *this = SilentBrokers();
  term_ = term;
}

void SilentBrokers::Add(BrokerId broker, MonotonicTime now) {
  members_.try_emplace(broker, Member{now, now + limit_, LogIndex(), {}});
}

void SilentBrokers::Remove(BrokerId broker, LogIndex index) {
  if (members_.erase(broker) == 0) return;
  last_removal_ = removed_at_[broker] = index;
  for (auto& [id, member] : members_) member.confirmations.erase(broker);
}

void SilentBrokers::OnHeartbeat(const v1::BrokerHeartbeat& heartbeat, MonotonicTime now) {
  const BrokerId sender(heartbeat.broker_id());
  const auto found = members_.find(sender);
  if (found == members_.end()) return;
  found->second = {now,
                   std::max(found->second.lease_ends_at, now + limit_),
                   LogIndex(heartbeat.metadata_index()),
                   {}};
  for (auto& [id, member] : members_) member.confirmations.erase(sender);
  for (const v1::Suspicion& suspicion : heartbeat.confirmed_suspicions()) {
    const auto suspect = members_.find(BrokerId(suspicion.broker_id()));
    const auto asked_at = MonotonicTime::FromNanoseconds(suspicion.asked_at_ns());
    if (suspect == members_.end() || suspicion.term() != term_.value()) continue;
    if (suspect->second.heard_at < asked_at && asked_at <= now)
      suspect->second.confirmations[sender] = asked_at;
  }
}

void SilentBrokers::FillReply(BrokerId broker, Duration quorum_silence, MonotonicTime now,
                              v1::BrokerHeartbeatReply& reply) const {
  if (limit_ == Duration()) return;
  reply.set_silence_limit_ms(limit_.milliseconds());
  // A broker gets no lease while the batch that fences it is uncommitted. The commit index in the
  // reply would not show the broker that its metadata is old.
  const auto removed = removed_at_.find(broker);
  const bool is_being_fenced =
      removed != removed_at_.end() && removed->second.value() > reply.commit_index();
  // Another controller may have become active since a majority last answered. It would count the
  // broker's silence from that time, so the lease is shorter by `quorum_silence`.
  if (!is_being_fenced && quorum_silence < limit_)
    reply.set_contact_lease_ms((limit_ - quorum_silence).milliseconds());
  if (!members_.contains(broker)) return;
  for (const auto& [id, member] : members_) {
    const Duration left = member.lease_ends_at - now;
    if (left > limit_ / 2 || !MayBeDead(member)) continue;
    v1::Suspicion& suspicion = *reply.add_suspicions();
    suspicion.set_broker_id(id.value());
    suspicion.set_term(term_.value());
    suspicion.set_asked_at_ns(now.nanoseconds());
    suspicion.set_wait_ms(std::max<int64_t>(left.milliseconds(), 0));
  }
}

// The controller suspects only a broker that knows of the latest fencing. Otherwise that broker
// might get a contact lease from the fenced one, which the controller does not ask.
bool SilentBrokers::MayBeDead(const Member& member) const {
  return limit_ > Duration() && member.applied >= last_removal_;
}

bool SilentBrokers::IsConfirmed(const Member& member) const {
  return MayBeDead(member) && !member.confirmations.empty() &&
         member.confirmations.size() == members_.size() - 1;
}

std::optional<BrokerId> SilentBrokers::TakeDead(MonotonicTime now) {
  for (auto& [id, member] : members_) {
    std::erase_if(member.confirmations, [now](const auto& confirmation) {
      return now - confirmation.second > kConfirmationLifetime;
    });
    if (!IsConfirmed(member) || now < member.lease_ends_at) continue;
    member.confirmations.clear();
    return id;
  }
  return std::nullopt;
}

MonotonicTime SilentBrokers::NextDeadline() const {
  MonotonicTime next = MonotonicTime::Never();
  for (const auto& [id, member] : members_) {
    if (IsConfirmed(member)) next = std::min(next, member.lease_ends_at);
  }
  return next;
}

}  // namespace conclave::controller
