#ifndef CONCLAVE_BROKER_SERVER_COORDINATOR_STATE_MEMORY_TRACKER_H_
#define CONCLAVE_BROKER_SERVER_COORDINATOR_STATE_MEMORY_TRACKER_H_

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "absl/status/statusor.h"
#include "broker/server/coordinator/coordinator_memory.h"
#include "common/base/executor/lifetime.h"
#include "common/network/rpc/request_context.h"

namespace conclave::broker {

// Returns the user name to which the memory of the client's groups and transactional ids is
// charged. It is short and valid UTF-8.
std::string OwnerNameOf(const RequestContext& client);

// Counts the groups or transactional ids of one coordinator in the CoordinatorMemory. Each of these
// keys belongs to the first user who writes to it. Not thread-safe.
class StateMemoryTracker {
 public:
  // Returns the estimated memory of a group or transactional id; zero if it does not exist.
  using SizeOf = std::function<StateSize(const std::string& key)>;
  // Remembers the owner of a key while a request runs, because the key may not exist yet. The
  // destructor measures the size of the key's state. It may outlive the tracker.
  using Admission = std::shared_ptr<void>;

  // `memory` must outlive this object.
  StateMemoryTracker(CoordinatorMemory& memory, SizeOf size_of)
      : memory_(memory), size_of_(std::move(size_of)) {}
  ~StateMemoryTracker();

  // Checks that the owner of `key` has memory for `growth`. Call this before a request is executed.
  // `user` is empty for the request of a broker. Without growth, the result is nullptr. Errors:
  // those of CoordinatorMemory::Admit().
  absl::StatusOr<Admission> Admit(const std::string& key, const std::string& user,
                                  StateSize growth);
  // Starts to track a loaded group or transactional id, unless it is tracked already. Its memory
  // counts after the next Measure() or MeasureAll().
  void Add(const std::string& key, const std::string& owner);
  void Measure(const std::string& key);
  void MeasureAll();
  // Returns the user who owns the group or transactional id; empty if the owner is unknown.
  std::string OwnerOf(const std::string& key) const;

 private:
  struct Entry {
    std::string owner;
    StateSize size;
    int admissions = 0;
  };
  using Entries = std::map<std::string, Entry>;

  // Updates the memory that is charged for the entry. Removes the entry if it has no state and no
  // running request.
  void Measure(Entries::iterator entry);

  CoordinatorMemory& memory_;
  const SizeOf size_of_;
  Entries entries_;
  Lifetime lifetime_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_COORDINATOR_STATE_MEMORY_TRACKER_H_
