#include "broker/server/liveness/contact_lease_renewer.h"

#include <cstddef>
#include <cstdint>

namespace conclave::broker {
namespace {

// One answer is enough. A few requests keep the load low when all brokers of a large cluster lose
// the controller together.
constexpr size_t kPreferredWitnesses = 3;
constexpr int64_t kRoundsPerLimit = 4;

}  // namespace

void ContactLeaseRenewer::OnReply(const v1::BrokerHeartbeatReply& reply, MonotonicTime sent_at) {
  executor_.CheckCurrent();
  const bool had_limit =
      std::exchange(limit_, Duration::Milliseconds(reply.silence_limit_ms())) > Duration();
  if (limit_ == Duration()) {
    executor_.Cancel(timer_);
    lease_ends_ = {};
    if (had_limit) Begin(MonotonicTime::Never());
    return;
  }
  const MonotonicTime until = sent_at + Duration::Milliseconds(reply.contact_lease_ms());
  if (!had_limit) {
    // So far this broker has led its partitions without a contact lease. The first lease only adds
    // a restriction, so it can begin before the broker has applied the controller's metadata.
    Begin(until);
    AskAt(until - limit_ / 2);
  }
  if (until > sent_at) lease_ends_.Add(until, LogIndex(reply.commit_index()));
}

void ContactLeaseRenewer::OnApplied(LogIndex index) {
  executor_.CheckCurrent();
  const auto until = lease_ends_.Take(index);
  if (!until) return;
  Extend(*until);
  AskAt(*until - limit_ / 2);
}

void ContactLeaseRenewer::Begin(MonotonicTime until) {
  lease_ = ContactLease(until);
  events_.on_lease(lease_);
}

void ContactLeaseRenewer::Extend(MonotonicTime until) {
  if (until > Now() && !lease_.Extend(until, Now())) Begin(until);
}

void ContactLeaseRenewer::AskAt(MonotonicTime at) {
  executor_.Cancel(timer_);
  timer_ = executor_.PostAt(at, [this] { AskWitnesses(); });
}

void ContactLeaseRenewer::AskWitnesses() {
  const MonotonicTime now = Now();
  const Duration interval = limit_ / kRoundsPerLimit;
  std::vector<BrokerId> witnesses = events_.witnesses();
  const bool is_last_round = lease_.ends_at() <= now + interval;
  if (!is_last_round && witnesses.size() > kPreferredWitnesses)
    witnesses.resize(kPreferredWitnesses);
  for (const BrokerId witness : witnesses) {
    // The lease counts from the request, so a paused process gains nothing from an old answer.
    events_.ask(witness, limit_, [this, now](Duration lease) { Extend(now + lease); });
  }
  AskAt(now + interval);
}

}  // namespace conclave::broker
