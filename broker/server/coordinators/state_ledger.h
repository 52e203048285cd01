#ifndef CONCLAVE_BROKER_SERVER_COORDINATORS_STATE_LEDGER_H_
#define CONCLAVE_BROKER_SERVER_COORDINATORS_STATE_LEDGER_H_

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "absl/status/statusor.h"
#include "broker/server/coordinators/coordinator_memory.h"
#include "common/base/executor/lifetime.h"
#include "common/network/rpc/request_context.h"

namespace conclave::broker {

// Returns the name under which a client owns state. It is short and valid UTF-8.
std::string OwnerNameOf(const RequestContext& client);

// Counts the groups or transactional ids of one coordinator in the CoordinatorMemory. Each of these
// keys belongs to the first user who writes to it. Not thread-safe.
class StateLedger {
 public:
  // Returns the present size of a key; zero if it does not exist.
  using SizeOf = std::function<StateSize(const std::string& key)>;
  // Remembers the owner of a key while a request runs, because the key may not exist yet. The
  // destructor measures the size of the key's state. It may outlive the ledger.
  using Admission = std::shared_ptr<void>;

  // `memory` must outlive this object.
  StateLedger(CoordinatorMemory& memory, SizeOf size_of)
      : memory_(memory), size_of_(std::move(size_of)) {}
  ~StateLedger();

  // Call this before a request is executed. `user` is empty for the request of a broker. Without
  // growth, the result is nullptr. Errors: those of CoordinatorMemory::Admit().
  absl::StatusOr<Admission> Admit(const std::string& key, const std::string& user,
                                  StateSize growth);
  // Adds a key of the stored state, unless it is known. It counts from its next measurement on.
  void Add(const std::string& key, const std::string& owner);
  void Measure(const std::string& key);
  void MeasureAll();
  // Returns an empty name if the owner is unknown.
  std::string OwnerOf(const std::string& key) const;

 private:
  struct Entry {
    std::string owner;
    StateSize size;
    int admissions = 0;
  };
  using Entries = std::map<std::string, Entry>;

  // Also removes the entry if nothing needs it any more.
  void Measure(Entries::iterator entry);

  CoordinatorMemory& memory_;
  const SizeOf size_of_;
  Entries entries_;
  Lifetime lifetime_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_COORDINATORS_STATE_LEDGER_H_
