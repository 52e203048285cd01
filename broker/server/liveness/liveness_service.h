#ifndef CONCLAVE_BROKER_SERVER_LIVENESS_LIVENESS_SERVICE_H_
#define CONCLAVE_BROKER_SERVER_LIVENESS_LIVENESS_SERVICE_H_

#include <functional>
#include <vector>

#include "broker/server/liveness/contact_lease_renewer.h"
#include "broker/server/liveness/liveness_witness.h"
#include "common/base/executor/executor.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/metadata/image.h"
#include "common/network/transport/transport.h"
#include "conclave/internal/controller.pb.h"
#include "conclave/internal/replication.pb.h"

namespace conclave::broker {

// Connects the ContactLeaseRenewer and the LivenessWitness of a broker to the metadata, the network
// and timers.
//
// Not thread-safe; used on `executor`, and destroyed after that has stopped. All references must
// outlive it.
class LivenessService {
 public:
  struct Events {
    // Called with each new ContactLease of this broker, but not when a lease is extended.
    std::function<void(const ContactLease&)> on_lease;
    // Counts the replication messages and bytes that this broker has received from the given
    // broker. It must pass the totals to the callback once, on `executor`.
    std::function<void(BrokerId, std::function<void(LivenessWitness::Traffic)>)> measure;
    // Called when this broker has confirmed that another broker is silent. The controller should
    // then get a heartbeat at once.
    std::function<void()> on_confirmed;
  };

  LivenessService(BrokerId self, const MetadataImage& image, Events events, Transport& transport,
                  Executor& executor);

  // Reports the reply to a heartbeat that was sent at `sent_at`.
  void OnReply(const v1::BrokerHeartbeatReply& reply, MonotonicTime sent_at);
  // Reports that the image has changed, and that the change has been passed to the shards.
  void OnMetadata() { keeper_.OnApplied(image_.position().index); }
  void AddReports(v1::BrokerHeartbeat& heartbeat) { witness_.AddConfirmations(Now(), heartbeat); }
  // Grants or refuses the ContactLease that another broker of this cluster requests.
  v1::RenewContactResponse Renew(const v1::RenewContactRequest& request);

 private:
  MonotonicTime Now() const { return executor_.clock().Now(); }
  std::vector<BrokerId> Witnesses() const;
  void Ask(BrokerId witness, Duration timeout, std::function<void(Duration)> granted);
  // Measures the traffic from the brokers that the controller suspects to be dead, and schedules
  // the next measurement.
  void WatchSuspects();

  const BrokerId self_;
  const MetadataImage& image_;
  const Events events_;
  Transport& transport_;
  Executor& executor_;
  ContactLeaseRenewer keeper_;
  LivenessWitness witness_;
  TimerId timer_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_LIVENESS_LIVENESS_SERVICE_H_
