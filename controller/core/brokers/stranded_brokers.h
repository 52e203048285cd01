#ifndef CONCLAVE_CONTROLLER_CORE_BROKERS_STRANDED_BROKERS_H_
#define CONCLAVE_CONTROLLER_CORE_BROKERS_STRANDED_BROKERS_H_

#include <map>
#include <optional>

#include "common/base/types/ids.h"
#include "common/base/types/time.h"

namespace conclave::controller {

// Finds brokers that reach other voters but not the active controller, and decides when the active
// controller should transfer the Raft leadership (docs/decisions/0094-half-working-nodes.md). Not
// thread-safe.
class StrandedBrokers {
 public:
  // Forgets all brokers. Call this when the controller becomes active.
  void Clear() { brokers_.clear(); }

  // Records that a heartbeat or a registration of the broker has arrived at this controller.
  void OnContact(BrokerId broker, MonotonicTime now);
  // Call this when another voter has redirected the broker to this controller. Returns true if this
  // controller should transfer the Raft leadership to that voter.
  bool OnReferral(BrokerId broker, MonotonicTime now);
  void OnHandOver(MonotonicTime now) { handed_over_at_ = now; }

 private:
  struct Entry {
    // When the broker last reached this controller, or another voter last redirected it here.
    MonotonicTime seen_at;
    // When a voter first redirected the broker here after the broker's last contact.
    std::optional<MonotonicTime> referred_at;
  };

  void ForgetSilent(MonotonicTime now);

  std::map<BrokerId, Entry> brokers_;
  std::optional<MonotonicTime> handed_over_at_;
};

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_BROKERS_STRANDED_BROKERS_H_
