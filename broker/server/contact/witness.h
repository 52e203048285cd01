#ifndef CONCLAVE_BROKER_SERVER_CONTACT_WITNESS_H_
#define CONCLAVE_BROKER_SERVER_CONTACT_WITNESS_H_

#include <cstdint>
#include <map>
#include <vector>

#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/network/rpc/transfer_meter.h"
#include "conclave/v1/controller.pb.h"

namespace conclave::broker {

// Decides whether this broker confirms to the active controller that another broker is silent, and
// grants contact leases to other brokers (docs/decisions/0076-dead-machines.md). It never does both
// for the same broker at the same time.
//
// It confirms a suspicion only after it has watched the replication streams from the suspect for a
// quarter of the silence limit, and nothing has arrived. The class does no I/O. Not thread-safe.
class Witness {
 public:
  // The totals of what this broker has received from another one.
  struct Traffic {
    uint64_t messages = 0;
    uint64_t bytes = 0;
  };

  // Reads the silence limit and the suspicions from a reply of the active controller.
  void OnReply(const v1::BrokerHeartbeatReply& reply, MonotonicTime now);
  // Adds the confirmed suspicions to a heartbeat that is sent now.
  void AddConfirmations(MonotonicTime now, v1::BrokerHeartbeat& heartbeat);

  // Grants a contact lease to `broker` and returns its length; zero if the lease is refused.
  Duration Grant(BrokerId broker, MonotonicTime now);

  // Returns the suspects whose traffic must be measured now. Call OnTraffic() once for each.
  std::vector<BrokerId> TakeDue(MonotonicTime now);
  // Returns true if the suspicion is confirmed now, so that a heartbeat should be sent at once.
  bool OnTraffic(BrokerId broker, Traffic traffic, MonotonicTime now);
  // Returns when to call TakeDue(); Never() if no measurement is planned.
  MonotonicTime NextDeadline() const;

 private:
  struct Suspect {
    v1::Suspicion suspicion;
    // The controller accepts no confirmation before this time.
    MonotonicTime not_before;
    MonotonicTime measure_at;
    bool is_measuring = false;
    bool is_confirmed = false;
    // The previous measurement.
    uint64_t messages = 0;
    TransferMeter bytes;
  };

  Duration limit_;
  Duration session_timeout_;
  MonotonicTime replied_at_;
  // No suspicion is confirmed before this time. Until then, other brokers may have leases from
  // before the limit was introduced or changed.
  MonotonicTime confirms_from_;
  std::map<BrokerId, Suspect> suspects_;
  std::map<BrokerId, MonotonicTime> granted_until_;
  std::map<BrokerId, MonotonicTime> refused_until_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_CONTACT_WITNESS_H_
