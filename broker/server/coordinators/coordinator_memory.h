#ifndef CONCLAVE_BROKER_SERVER_COORDINATORS_COORDINATOR_MEMORY_H_
#define CONCLAVE_BROKER_SERVER_COORDINATORS_COORDINATOR_MEMORY_H_

#include <cstddef>
#include <string>

#include "absl/status/status.h"
#include "broker/server/coordinators/state_budget.h"
#include "conclave/v1/health.pb.h"

namespace conclave::broker {

// A coordinator has its state three times: replayed, committed and speculative.
inline constexpr size_t kStateCopies = 3;

// The estimated memory of a group or a transactional id, in bytes, with all its copies.
struct StateSize {
  // This part stays when the clients have gone: the name, offsets and progress.
  size_t stored = 0;
  // This part belongs to members, or to an open transaction.
  size_t active = 0;

  friend bool operator==(const StateSize&, const StateSize&) = default;
};

// The memory of all coordinators of a broker. It has two budgets, so that a user with too many old
// groups can still run the existing ones. State without a known owner counts for the empty user
// name. Thread-safe.
struct CoordinatorMemory {
  static constexpr char kStoredSetting[] = "coordinator.stored.bytes";
  static constexpr char kActiveSetting[] = "coordinator.active.bytes";

  // Returns POLICY_VIOLATION if `owner` has no room for the stored part. Returns OVERLOADED for the
  // active part, because that memory becomes free when members leave or transactions end.
  absl::Status Admit(const std::string& owner, StateSize growth);
  void Resize(const std::string& owner, StateSize before, StateSize after);
  // Warns of each budget that is nearly full. `broker` must have its id already.
  void AddFindings(v1::DescribeBrokerResponse& broker) const;

  StateBudget stored{size_t{1} << 30};
  StateBudget active{size_t{1} << 30};
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_COORDINATORS_COORDINATOR_MEMORY_H_
