#ifndef CONCLAVE_CONTROLLER_CORE_BROKERS_STRANDED_BROKERS_H_
#define CONCLAVE_CONTROLLER_CORE_BROKERS_STRANDED_BROKERS_H_

#include <map>
#include <optional>

#include "common/base/types/ids.h"
#include "common/base/types/time.h"

namespace conclave::controller {

// Finds brokers that reach other voters but not the active controller, and decides when that
// controller should hand over (docs/decisions/0094-half-working-nodes.md). Not thread-safe.
class StrandedBrokers {
 public:
  // Forgets all brokers. Call this when the controller becomes active.
  void Clear() { brokers_.clear(); }

  // Records that a heartbeat or a registration of the broker has arrived at this controller.
  void OnContact(BrokerId broker, MonotonicTime now);
  // Records that another voter has referred the broker to this controller. Returns true if this
  // controller should hand over to that voter.
  bool OnReferral(BrokerId broker, MonotonicTime now);
  void OnHandOver(MonotonicTime now) { handed_over_at_ = now; }

 private:
  struct Entry {
    // The time of the last contact or referral.
    MonotonicTime seen_at;
    // The time of the first referral after the last contact.
    std::optional<MonotonicTime> referred_at;
  };

  void ForgetSilent(MonotonicTime now);

  std::map<BrokerId, Entry> brokers_;
  std::optional<MonotonicTime> handed_over_at_;
};

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_BROKERS_STRANDED_BROKERS_H_
