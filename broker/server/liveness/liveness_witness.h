#ifndef CONCLAVE_BROKER_SERVER_LIVENESS_LIVENESS_WITNESS_H_
#define CONCLAVE_BROKER_SERVER_LIVENESS_LIVENESS_WITNESS_H_

#include <cstdint>
#include <map>
#include <vector>

#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/network/rpc/transfer_meter.h"
#include "conclave/internal/controller.pb.h"

namespace conclave::broker {

// Decides whether this broker confirms to the active controller that another broker is silent, and
// grants contact leases to other brokers (docs/decisions/0076-dead-machines.md). It never does both
// for the same broker at the same time.
//
// It confirms a suspicion only after it has watched the replication streams from the suspect for a
// quarter of the silence limit, and nothing has arrived. The class does no I/O. Not thread-safe.
class LivenessWitness {
 public:
  // The total replication traffic that this broker has received from one other broker.
  struct Traffic {
    uint64_t messages = 0;
    uint64_t bytes = 0;
  };

  // Reads the fencing timeout and the brokers that are suspected to be dead from a reply of the
  // active controller.
  void OnReply(const v1::BrokerHeartbeatReply& reply, MonotonicTime now);
  // Adds to the heartbeat the brokers that the controller suspects to be dead and that this broker
  // does not hear from either.
  void AddConfirmations(MonotonicTime now, v1::BrokerHeartbeat& heartbeat);

  // Grants a contact lease: a promise not to report `broker` as silent. Returns the duration; zero
  // if the lease is refused.
  Duration Grant(BrokerId broker, MonotonicTime now);

  // Returns the brokers that the controller suspects to be dead, and whose traffic must be measured
  // now. Call OnTraffic() once for each.
  std::vector<BrokerId> TakeDue(MonotonicTime now);
  // Returns true if the measurement confirms that `broker` is silent, so that a heartbeat should be
  // sent at once.
  bool OnTraffic(BrokerId broker, Traffic traffic, MonotonicTime now);
  // Returns when to call TakeDue(); Never() if no measurement is planned.
  MonotonicTime NextDeadline() const;

 private:
  struct Suspect {
    v1::Suspicion suspicion;
    // The controller accepts no report that the suspected broker is silent before this time.
    MonotonicTime not_before;
    MonotonicTime measure_at;
    bool is_measuring = false;
    bool is_confirmed = false;
    // The number of messages received from the suspected broker, as of the previous measurement.
    uint64_t messages = 0;
    TransferMeter bytes;
  };

  Duration limit_;
  Duration session_timeout_;
  MonotonicTime replied_at_;
  // This broker reports no other broker as silent before this time. Until then, contact leases from
  // before the last change of the fencing timeout may still be valid.
  MonotonicTime confirms_from_;
  std::map<BrokerId, Suspect> suspects_;
  std::map<BrokerId, MonotonicTime> granted_until_;
  std::map<BrokerId, MonotonicTime> refused_until_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_LIVENESS_LIVENESS_WITNESS_H_
