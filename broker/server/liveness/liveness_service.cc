#include "broker/server/liveness/liveness_service.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "common/base/error/error.h"
#include "common/network/rpc/client.h"
#include "common/network/rpc/replication_methods.h"

namespace conclave::broker {

LivenessService::LivenessService(BrokerId self, const MetadataImage& image, Events events,
                                 Transport& transport, Executor& executor)
    : self_(self),
      image_(image),
      events_(std::move(events)),
      transport_(transport),
      executor_(executor),
      keeper_({.witnesses = [this] { return Witnesses(); },
               .ask = std::bind_front(&LivenessService::Ask, this),
               .on_lease = events_.on_lease},
              executor) {}

void LivenessService::OnReply(const v1::BrokerHeartbeatReply& reply, MonotonicTime sent_at) {
  keeper_.OnReply(reply, sent_at);
  keeper_.OnApplied(image_.position().index);
  witness_.OnReply(reply, Now());
  WatchSuspects();
}

v1::RenewContactResponse LivenessService::Renew(const v1::RenewContactRequest& request) {
  executor_.CheckCurrent();
  v1::RenewContactResponse response;
  const Broker* caller = image_.FindBroker(BrokerId(request.broker_id()));
  if (caller != nullptr && !caller->fenced && caller->epoch.value() == request.broker_epoch())
    response.set_contact_lease_ms(witness_.Grant(caller->id, Now()).milliseconds());
  return response;
}

// The list begins after this broker's id, so that the brokers do not all prefer the same witnesses.
std::vector<BrokerId> LivenessService::Witnesses() const {
  std::vector<BrokerId> witnesses;
  const Broker* self = image_.FindBroker(self_);
  if (self == nullptr || self->fenced) return witnesses;
  for (const auto& [id, broker] : image_.brokers()) {
    if (!broker.fenced && id != self_) witnesses.push_back(id);
  }
  std::ranges::rotate(witnesses, std::ranges::upper_bound(witnesses, self_));
  return witnesses;
}

void LivenessService::Ask(BrokerId witness, Duration timeout,
                          std::function<void(Duration)> granted) {
  v1::RenewContactRequest request;
  request.set_cluster_id(image_.cluster_id().ToBytes());
  request.set_broker_id(self_.value());
  request.set_broker_epoch(image_.FindBroker(self_)->epoch.value());
  CallMethod(transport_, image_.FindBroker(witness)->endpoint, replication_methods::kRenewContact,
             request, {.deadline = Now() + timeout, .node = NodeLabel(witness)}, executor_,
             [witness, granted = std::move(granted)](
                 const absl::StatusOr<v1::RenewContactResponse>& response) {
               if (response.ok())
                 return granted(Duration::Milliseconds(response->contact_lease_ms()));
               // A failure needs no warning here. The ContactLeaseRenewer retries, and the shards
               // warn if the lease ends.
               VLOG(1) << "broker " << witness
                       << " has not renewed the contact lease: " << Describe(response.status());
             });
}

void LivenessService::WatchSuspects() {
  for (const BrokerId suspect : witness_.TakeDue(Now())) {
    events_.measure(suspect, [this, suspect](LivenessWitness::Traffic traffic) {
      if (witness_.OnTraffic(suspect, traffic, Now())) {
        LOG(WARNING) << "the active controller gets no heartbeats from broker " << suspect
                     << ", and this broker confirms that it does not hear from it either";
        events_.on_confirmed();
      }
      WatchSuspects();
    });
  }
  executor_.Cancel(timer_);
  const MonotonicTime next = witness_.NextDeadline();
  if (next != MonotonicTime::Never()) timer_ = executor_.PostAt(next, [this] { WatchSuspects(); });
}

}  // namespace conclave::broker
