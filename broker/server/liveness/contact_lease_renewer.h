#ifndef CONCLAVE_BROKER_SERVER_LIVENESS_CONTACT_LEASE_RENEWER_H_
#define CONCLAVE_BROKER_SERVER_LIVENESS_CONTACT_LEASE_RENEWER_H_

#include <functional>
#include <utility>
#include <vector>

#include "broker/partition/leadership/contact_lease.h"
#include "broker/server/liveness/metadata_freshness_tracker.h"
#include "common/base/executor/executor.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "conclave/internal/controller.pb.h"

namespace conclave::broker {

// Renews the ContactLease of this broker (docs/decisions/0076-dead-machines.md). Normally the
// replies to heartbeats do that. When less than half of the controller's last lease is left, this
// class asks other brokers, until the controller answers again.
//
// Not thread-safe; used on `executor`, and destroyed after that has stopped.
class ContactLeaseRenewer {
 public:
  struct Events {
    // Returns the other unfenced brokers, in the order in which this broker prefers to ask them for
    // a lease.
    std::function<std::vector<BrokerId>()> witnesses;
    // Asks a broker for a lease, and waits at most for the given time. If the broker answers, the
    // callback must be called later with the length of the lease.
    std::function<void(BrokerId, Duration, std::function<void(Duration)>)> ask;
    // Called with each new lease, which replaces the previous one. Extensions cause no call.
    std::function<void(const ContactLease&)> on_lease;
  };

  ContactLeaseRenewer(Events events, Executor& executor)
      : events_(std::move(events)), executor_(executor) {}

  // Reports the reply to a heartbeat that was sent at `sent_at`. Call OnApplied() afterwards.
  void OnReply(const v1::BrokerHeartbeatReply& reply, MonotonicTime sent_at);
  // Reports that the metadata up to `index` has been passed to the shards.
  void OnApplied(LogIndex index);

 private:
  MonotonicTime Now() const { return executor_.clock().Now(); }
  void Begin(MonotonicTime until);
  void Extend(MonotonicTime until);
  void AskAt(MonotonicTime at);
  void AskWitnesses();

  const Events events_;
  Executor& executor_;
  // The timeout after which the controller fences a broker that no node hears from; zero if the
  // broker needs no lease.
  Duration limit_;
  // The end times of the controller's leases. A lease takes effect when the broker has applied the
  // commit index that came with it.
  MetadataFreshnessTracker lease_ends_;
  ContactLease lease_;
  TimerId timer_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_LIVENESS_CONTACT_LEASE_RENEWER_H_
