#ifndef CONCLAVE_COMMON_NETWORK_TRANSPORT_WIRE_H_
#define CONCLAVE_COMMON_NETWORK_TRANSPORT_WIRE_H_

#include <cstddef>
#include <cstdint>
#include <string>

#include "common/base/executor/executor.h"

namespace conclave {

// Decides when a message of the memory network arrives, and whether it arrives at all. Simulations
// use it to delay and drop messages. The events of one stream must arrive in order. A wire that
// drops one of them must also break the stream (MemoryNetwork::BreakStreams).
class Wire {
 public:
  virtual ~Wire() = default;

  // Runs `deliver` once on `receiver`, at a time that the wire chooses, or drops it. `from` and
  // `to` are node names. `stream` identifies one direction of one stream; the wire must keep the
  // order of events with the same number. `bytes` is the size of the message. Thread-safe.
  virtual void Carry(const std::string& from, const std::string& to, uint64_t stream, size_t bytes,
                     Executor& receiver, Executor::Task deliver) = 0;

  // Returns true if `from` can connect to `to` now. If not, the new stream closes with UNAVAILABLE.
  virtual bool CanConnect(const std::string& from, const std::string& to) = 0;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_TRANSPORT_WIRE_H_
