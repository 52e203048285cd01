#ifndef CONCLAVE_BROKER_PARTITION_LEADERSHIP_CONTACT_LEASE_H_
#define CONCLAVE_BROKER_PARTITION_LEADERSHIP_CONTACT_LEASE_H_

#include <algorithm>
#include <atomic>
#include <memory>

#include "common/base/types/time.h"

namespace conclave::broker {

// A period in which no controller fences this broker for missing heartbeats, because a controller
// or another broker has heard from it (docs/decisions/0076-dead-machines.md).
//
// Copies of this object share the expiry time, so a busy shard sees an extension at once. An
// expired lease cannot be extended. A new lease reaches a shard through the same queue as metadata
// updates. So the shard learns of lost leaderships before it can use the new lease.
//
// Thread-safe, but only one thread may call Extend().
class ContactLease {
 public:
  // By default, the lease never expires. A broker has such a lease until a controller announces the
  // timeout for fencing silent brokers.
  explicit ContactLease(MonotonicTime ends_at = MonotonicTime::Never())
      : ends_at_(std::make_shared<std::atomic<MonotonicTime>>(ends_at)) {}

  MonotonicTime ends_at() const { return ends_at_->load(); }

  // Makes the lease last at least until `until`. Returns false if it has ended already.
  bool Extend(MonotonicTime until, MonotonicTime now) {
    if (now >= ends_at()) return false;
    ends_at_->store(std::max(ends_at(), until));
    return true;
  }

 private:
  std::shared_ptr<std::atomic<MonotonicTime>> ends_at_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_LEADERSHIP_CONTACT_LEASE_H_
