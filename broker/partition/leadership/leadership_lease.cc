#include "broker/partition/leadership/leadership_lease.h"

#include <glog/logging.h>

#include <algorithm>
#include <cstdint>
#include <iterator>

#include "absl/strings/str_cat.h"

namespace conclave::broker {

namespace {

// The followers are asked when a confirmation has this part of the timeout as its age.
constexpr int64_t kRenewalsPerTimeout = 3;
// How often the leaderships are checked while the controller does not answer.
constexpr int64_t kChecksPerTimeout = 24;

}  // namespace

void LeadershipLease::Renew(MonotonicTime at, Duration session_timeout) {
  executor_.CheckCurrent();
  confirmed_at_ = at;
  timeout_ = session_timeout;
  Check();
}

void LeadershipLease::SetContact(const ContactLease& contact) {
  executor_.CheckCurrent();
  contact_ = contact;
  Check();
}

bool LeadershipLease::IsConfirmed(const replication::LeaderReplica& leader) const {
  const MonotonicTime now = Now();
  // After the contact lease has ended, no earlier confirmation counts. The leader then serves only
  // if the controller cannot elect another replica, for example because the ISR has no other one.
  const MonotonicTime since = now < contact_.ends_at() ? now - timeout_ : MonotonicTime::Never();
  return IsConfirmedSince(since) || leader.WasFollowedSince(since);
}

bool LeadershipLease::Holds(const Replica& leader) const {
  return !unconfirmed_.contains(leader.id()) && IsConfirmed(*leader.leader());
}

std::string LeadershipLease::Explanation() const {
  if (!HasContact()) {
    return "neither the active controller nor another broker confirms that it still hears from "
           "this broker. It may be cut off from the cluster; ask another broker";
  }
  return absl::StrCat(
      "neither the active controller nor all other replicas have confirmed for ",
      timeout_.milliseconds(),
      " ms that this broker is still the leader. It may be cut off from the cluster; "
      "ask another broker");
}

std::set<PartitionId> LeadershipLease::AskFollowers() {
  const MonotonicTime now = Now();
  std::set<PartitionId> unconfirmed;
  partitions_.ForEachReplica([&](Replica& replica) {
    replication::LeaderReplica* leader = replica.leader();
    if (leader == nullptr) return;
    if (leader->RenewFollowing(now - timeout_ / kRenewalsPerTimeout, now)) pending_.Add(replica);
    if (IsConfirmed(*leader)) return;
    unconfirmed.insert(replica.id());
    if (unconfirmed_.contains(replica.id())) return;
    replica.requests().FailAll(Explanation());
    pending_.Add(replica);
  });
  return unconfirmed;
}

void LeadershipLease::Check() {
  executor_.CheckCurrent();
  const Duration renewal = timeout_ / kRenewalsPerTimeout;
  const bool has_contact = HasContact();
  const bool is_recent = has_contact && confirmed_at_ && Now() < *confirmed_at_ + renewal;
  MonotonicTime next = is_recent ? *confirmed_at_ + renewal : Now() + timeout_ / kChecksPerTimeout;
  if (has_contact) next = std::min(next, contact_.ends_at());
  executor_.Cancel(timer_);
  timer_ = executor_.PostAt(next, [this] { Check(); });
  std::set<PartitionId> unconfirmed = is_recent ? std::set<PartitionId>() : AskFollowers();
  std::vector<PartitionId> changed;
  std::ranges::set_symmetric_difference(unconfirmed, unconfirmed_, std::back_inserter(changed));
  if (changed.empty()) return;
  if (unconfirmed.size() > unconfirmed_.size()) {
    LOG(WARNING) << "this broker does not answer as the leader of " << unconfirmed.size()
                 << " partitions: " << Explanation();
  } else if (unconfirmed.empty()) {
    LOG(INFO) << "all leaderships of this broker are confirmed again";
  }
  unconfirmed_ = std::move(unconfirmed);
  on_change_(changed);
}

}  // namespace conclave::broker
