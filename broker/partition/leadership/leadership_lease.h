#ifndef CONCLAVE_BROKER_PARTITION_LEADERSHIP_LEADERSHIP_LEASE_H_
#define CONCLAVE_BROKER_PARTITION_LEADERSHIP_LEADERSHIP_LEASE_H_

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "broker/partition/leadership/contact_lease.h"
#include "broker/partition/replica/dirty_replica_queue.h"
#include "broker/partition/replica/local_partition_registry.h"
#include "broker/partition/replica/replica.h"
#include "common/base/executor/executor.h"
#include "common/base/types/time.h"
#include "common/data/metadata/partition.h"

namespace conclave::broker {

// Decides whether this broker may still answer as the leader of its partitions
// (docs/decisions/0040-confirmed-leadership.md). A leadership holds for one session timeout after
// it was confirmed in one of two ways:
// - The active controller has confirmed that the broker's metadata is up to date.
// - All other electable replicas of the partition have confirmed that they follow this leader. They
//   are asked only while the controller does not answer.
//
// The broker also needs a ContactLease, which ends earlier if no other node hears from the broker.
// The leader needs neither of the two leases if the controller cannot elect another replica.
//
// A leader without a confirmation keeps its role, so that it can continue as soon as it is
// confirmed again.
//
// Not thread-safe; use it on `executor`. All references must outlive this object. Destroy it after
// the executor has stopped.
class LeadershipLease {
 public:
  using OnChange = std::function<void(const std::vector<PartitionId>&)>;

  // `on_change` is called with the partitions whose lease has expired or has become valid again.
  LeadershipLease(LocalPartitionRegistry& partitions, DirtyReplicaQueue& pending,
                  Executor& executor, OnChange on_change)
      : partitions_(partitions),
        pending_(pending),
        executor_(executor),
        on_change_(std::move(on_change)) {}

  void Start() { Check(); }
  // Reports that the metadata, which has been applied to the partitions, was up to date at `at`.
  void Renew(MonotonicTime at, Duration session_timeout);
  // Sets the lease during which the controller does not fence this broker for missing heartbeats.
  // Before the first call, the broker has a lease that never ends.
  void SetContact(const ContactLease& contact);

  // Returns true if the metadata was up to date at `since` or later.
  bool IsConfirmedSince(MonotonicTime since) const {
    return confirmed_at_ && *confirmed_at_ >= since;
  }
  // Returns true if the active controller has confirmed the metadata within the session timeout.
  bool IsMetadataCurrent() const { return IsConfirmedSince(Now() - timeout_); }
  // Returns true if the lease of `leader` is valid now. Every request must check this, because the
  // process may have been paused since unconfirmed() was computed.
  bool Holds(const Replica& leader) const;
  // The partitions whose leadership lease was not valid at the last check. Their delayed requests
  // have been answered with errors.
  const std::set<PartitionId>& unconfirmed() const { return unconfirmed_; }
  // Returns the error text for clients of a leader whose lease has expired.
  std::string Explanation() const;

 private:
  MonotonicTime Now() const { return executor_.clock().Now(); }
  bool HasContact() const { return Now() < contact_.ends_at(); }
  bool IsConfirmed(const replication::LeaderReplica& leader) const;
  void Check();
  // Asks followers to confirm this broker as their leader, where that is due. Returns the
  // partitions without a valid lease.
  std::set<PartitionId> AskFollowers();

  LocalPartitionRegistry& partitions_;
  DirtyReplicaQueue& pending_;
  Executor& executor_;
  const OnChange on_change_;
  // The duration of the lease. It is the default of `broker.session.timeout.ms`, until the
  // controller has reported its value.
  Duration timeout_ = Duration::Seconds(6);
  std::optional<MonotonicTime> confirmed_at_;
  ContactLease contact_;
  std::set<PartitionId> unconfirmed_;
  TimerId timer_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_LEADERSHIP_LEADERSHIP_LEASE_H_
