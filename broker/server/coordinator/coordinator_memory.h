#ifndef CONCLAVE_BROKER_SERVER_COORDINATOR_COORDINATOR_MEMORY_H_
#define CONCLAVE_BROKER_SERVER_COORDINATOR_COORDINATOR_MEMORY_H_

#include <cstddef>
#include <string>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "broker/server/coordinator/state_memory_limiter.h"
#include "conclave/v1/health.pb.h"

namespace conclave::broker {

// A coordinator keeps three copies of its state in memory: the replayer's image, the committed
// state, and the state that includes uncommitted records.
inline constexpr size_t kStateCopies = 3;

// The estimated memory of a group or a transactional id, in bytes, including all kStateCopies
// copies of its state.
struct StateSize {
  // The bytes that remain after the clients have left: the name, offsets and share group progress.
  size_t stored = 0;
  // The bytes for the members of a group, or for an open transaction.
  size_t active = 0;

  friend bool operator==(const StateSize&, const StateSize&) = default;
};

// The memory of all coordinators of a broker. Stored state and active state have separate budgets.
// So members can still join existing groups when old groups have filled the budget for stored
// state. State without a known owner counts for the empty user name. Thread-safe.
struct CoordinatorMemory {
  static constexpr char kStoredSetting[] = "coordinator.stored.bytes";
  static constexpr char kActiveSetting[] = "coordinator.active.bytes";

  // Checks whether the user `owner` may add `growth`. Returns POLICY_VIOLATION if `growth.stored`
  // exceeds its budget. Returns the retriable OVERLOADED if `growth.active` does, because that
  // memory becomes free when members leave or transactions end.
  absl::Status Admit(const std::string& owner, StateSize growth);
  // Checks whether a share group of `owner` may store an update. Running groups must outlast a
  // leak of other groups, so this returns POLICY_VIOLATION only if the owner exceeds the whole
  // budget for stored state, and `adds_ranges` returns true.
  absl::Status AdmitShareRanges(const std::string& owner,
                                absl::FunctionRef<bool()> adds_ranges) const;
  void Resize(const std::string& owner, StateSize before, StateSize after);
  // Adds a health warning to `broker` for each memory budget that is nearly full. The broker id in
  // `broker` must be set.
  void AddFindings(v1::DescribeBrokerResponse& broker) const;

  StateMemoryLimiter stored{size_t{1} << 30};
  StateMemoryLimiter active{size_t{1} << 30};
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_COORDINATOR_COORDINATOR_MEMORY_H_
