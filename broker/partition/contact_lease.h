#ifndef CONCLAVE_BROKER_PARTITION_CONTACT_LEASE_H_
#define CONCLAVE_BROKER_PARTITION_CONTACT_LEASE_H_

#include <algorithm>
#include <atomic>
#include <memory>

#include "common/base/types/time.h"

namespace conclave::broker {

// A period in which no controller fences this broker for its silence, because a controller or
// another broker has heard from it (docs/decisions/0076-dead-machines.md).
//
// Copies share the end of the period, so a busy shard sees an extension at once. A lease that has
// ended stays ended. The next lease reaches a shard through the shard's queue. So the shard first
// applies the metadata from the time between the two leases, which may end some of its leaderships.
//
// Thread-safe, but only one thread may call Extend().
class ContactLease {
 public:
  // Creates a lease that never ends. A broker has it until a controller announces a silence limit.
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

#endif  // CONCLAVE_BROKER_PARTITION_CONTACT_LEASE_H_
