#ifndef CONCLAVE_BROKER_COORDINATOR_TYPES_H_
#define CONCLAVE_BROKER_COORDINATOR_TYPES_H_

#include <cstdint>
#include <optional>
#include <string>

#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"

namespace conclave::coordinator {

// Identifies a call that waits for its response. The driver chooses the id and never uses it again.
using RequestId = StrongInt<struct RequestIdTag, uint64_t>;

// Identifies an append to the log. The numbers start at 1 and increase by one.
using AppendTicket = StrongInt<struct AppendTicketTag, uint64_t>;

// Identifies one round in which the replicas confirm that this broker is still the leader. The
// numbers start at 1 and increase by one.
using ReadRound = StrongInt<struct ReadRoundTag, uint64_t>;

// The current time, which the driver passes to every method that depends on it.
struct Now {
  // The monotonic time, which all timeouts use.
  MonotonicTime mono;
  // The wall clock time, which is written into records.
  WallTime wall;
};

// A record of the coordinator's log. Without a value it is a tombstone: the key has been deleted.
struct Record {
  std::string key;
  std::optional<std::string> value;

  friend bool operator==(const Record&, const Record&) = default;
};

}  // namespace conclave::coordinator

#endif  // CONCLAVE_BROKER_COORDINATOR_TYPES_H_
