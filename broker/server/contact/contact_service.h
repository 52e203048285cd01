#ifndef CONCLAVE_BROKER_SERVER_CONTACT_CONTACT_SERVICE_H_
#define CONCLAVE_BROKER_SERVER_CONTACT_CONTACT_SERVICE_H_

#include <functional>
#include <vector>

#include "broker/server/contact/contact_keeper.h"
#include "broker/server/contact/witness.h"
#include "common/base/executor/executor.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/metadata/image.h"
#include "common/network/transport/transport.h"
#include "conclave/v1/controller.pb.h"
#include "conclave/v1/replication.pb.h"

namespace conclave::broker {

// Connects the ContactKeeper and the Witness of a broker to the metadata, the network and timers.
//
// Not thread-safe; used on `executor`, and destroyed after that has stopped. All references must
// outlive it.
class ContactService {
 public:
  struct Events {
    // See ContactKeeper::Events.
    std::function<void(const ContactLease&)> on_lease;
    // Counts the replication messages and bytes that this broker has received from the given
    // broker. It must pass the totals to the callback once, on `executor`.
    std::function<void(BrokerId, std::function<void(Witness::Traffic)>)> measure;
    // Called when the controller should get a heartbeat at once.
    std::function<void()> on_confirmed;
  };

  ContactService(BrokerId self, const MetadataImage& image, Events events, Transport& transport,
                 Executor& executor);

  // Reports the reply to a heartbeat that was sent at `sent_at`.
  void OnReply(const v1::BrokerHeartbeatReply& reply, MonotonicTime sent_at);
  // Reports that the image has changed, and that the change has been passed to the shards.
  void OnMetadata() { keeper_.OnApplied(image_.position().index); }
  void AddReports(v1::BrokerHeartbeat& heartbeat) { witness_.AddConfirmations(Now(), heartbeat); }
  // Answers the request of another broker of this cluster.
  v1::RenewContactResponse Renew(const v1::RenewContactRequest& request);

 private:
  MonotonicTime Now() const { return executor_.clock().Now(); }
  std::vector<BrokerId> Witnesses() const;
  void Ask(BrokerId witness, Duration timeout, std::function<void(Duration)> granted);
  // Starts the measurements that are due, and sets the timer for the next ones.
  void WatchSuspects();

  const BrokerId self_;
  const MetadataImage& image_;
  const Events events_;
  Transport& transport_;
  Executor& executor_;
  ContactKeeper keeper_;
  Witness witness_;
  TimerId timer_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_CONTACT_CONTACT_SERVICE_H_
