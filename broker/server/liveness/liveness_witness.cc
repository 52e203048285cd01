#include "broker/server/liveness/liveness_witness.h"

#include <algorithm>
#include <utility>

namespace conclave::broker {
namespace {

// Two measurements are at least a quarter of the silence limit apart. A measurement that is late by
// more than an eighth of the limit shows that this broker was paused or overloaded, so the silence
// may be its own fault.
constexpr int64_t kWatchesPerLimit = 4;
constexpr int64_t kDelaysPerLimit = 8;
// After a confirmation, this broker refuses leases for twice the silence limit. The controller may
// use the confirmation during the first half. The second half lets the metadata arrive that fences
// the suspect.
constexpr int64_t kLimitsOfRefusal = 2;

}  // namespace

void LivenessWitness::OnReply(const v1::BrokerHeartbeatReply& reply, MonotonicTime now) {
  const Duration limit = Duration::Milliseconds(reply.silence_limit_ms());
  const Duration timeout = Duration::Milliseconds(reply.session_timeout_ms());
  if (std::exchange(limit_, limit) != limit) {
    confirms_from_ = std::max(confirms_from_, now + std::max(session_timeout_, timeout));
    suspects_.clear();
  }
  session_timeout_ = timeout;
  replied_at_ = now;
  std::map<BrokerId, Suspect> before = std::exchange(suspects_, {});
  for (const v1::Suspicion& suspicion : reply.suspicions()) {
    const BrokerId id(suspicion.broker_id());
    Suspect& suspect = suspects_[id];
    // A positive `wait_ms` after a confirmation means that the controller has heard from the
    // suspect again.
    const auto known = before.find(id);
    if (known != before.end() && !(known->second.is_confirmed && suspicion.wait_ms() > 0)) {
      suspect = std::move(known->second);
    } else {
      suspect.measure_at = now;
    }
    suspect.suspicion = suspicion;
    suspect.not_before = now + Duration::Milliseconds(suspicion.wait_ms());
  }
}

void LivenessWitness::AddConfirmations(MonotonicTime now, v1::BrokerHeartbeat& heartbeat) {
  for (const auto& [id, suspect] : suspects_) {
    if (!suspect.is_confirmed) continue;
    *heartbeat.add_confirmed_suspicions() = suspect.suspicion;
    refused_until_[id] = now + limit_ * kLimitsOfRefusal;
  }
}

Duration LivenessWitness::Grant(BrokerId broker, MonotonicTime now) {
  // The broker is alive, so the next heartbeat must not repeat an earlier confirmation.
  suspects_.erase(broker);
  granted_until_[broker] = std::max(granted_until_[broker], now + limit_);
  const auto refused = refused_until_.find(broker);
  return refused != refused_until_.end() && now < refused->second ? Duration() : limit_;
}

std::vector<BrokerId> LivenessWitness::TakeDue(MonotonicTime now) {
  // These suspicions are so old that the controller would ignore their confirmations.
  if (now > replied_at_ + limit_) suspects_.clear();
  std::vector<BrokerId> due;
  for (auto& [id, suspect] : suspects_) {
    if (suspect.is_confirmed || suspect.is_measuring || now < suspect.measure_at) continue;
    suspect.is_measuring = true;
    due.push_back(id);
  }
  return due;
}

bool LivenessWitness::OnTraffic(BrokerId broker, Traffic traffic, MonotonicTime now) {
  const auto found = suspects_.find(broker);
  if (found == suspects_.end() || !std::exchange(found->second.is_measuring, false)) return false;
  Suspect& suspect = found->second;
  const bool is_first = !suspect.bytes.has_sample();
  const bool has_bytes = suspect.bytes.Sample(traffic.bytes);
  const bool has_messages = std::exchange(suspect.messages, traffic.messages) != traffic.messages;
  const bool is_late = now - suspect.measure_at > limit_ / kDelaysPerLimit;
  suspect.measure_at = std::max({suspect.not_before, confirms_from_, granted_until_[broker]});
  if (is_first || has_bytes || has_messages || is_late)
    suspect.measure_at = std::max(suspect.measure_at, now + limit_ / kWatchesPerLimit);
  suspect.is_confirmed = suspect.measure_at <= now;
  return suspect.is_confirmed;
}

MonotonicTime LivenessWitness::NextDeadline() const {
  MonotonicTime next = MonotonicTime::Never();
  for (const auto& [id, suspect] : suspects_) {
    if (!suspect.is_confirmed && !suspect.is_measuring) next = std::min(next, suspect.measure_at);
  }
  return next;
}

}  // namespace conclave::broker
