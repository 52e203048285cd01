#ifndef CONCLAVE_COMMON_NETWORK_TRANSPORT_MEMORY_TRANSPORT_H_
#define CONCLAVE_COMMON_NETWORK_TRANSPORT_MEMORY_TRANSPORT_H_

#include <memory>
#include <string>

#include "common/network/transport/transport.h"
#include "common/network/transport/wire.h"

namespace conclave {

// A network within one process. Threaded tests use it with immediate delivery, simulations with a
// Wire of their own. Thread-safe. It must outlive its transports, servers and streams.
class MemoryNetwork {
 public:
  // Delivers each message at once on the receiver's executor.
  MemoryNetwork();
  explicit MemoryNetwork(std::unique_ptr<Wire> wire);
  ~MemoryNetwork();

  // Returns a transport for the node `name`. Its Listen() accepts port 0 and chooses a free port.
  std::unique_ptr<Transport> Join(const std::string& name);

  // Breaks all streams between two nodes, like a connection reset. Both ends close with
  // UNAVAILABLE.
  void BreakStreams(const std::string& a, const std::string& b);
  // Simulates the death of a node's process. Its servers disappear, its peers' streams close with
  // UNAVAILABLE, and its own stream handlers are not called any more. If the node's executors are
  // threads, stop them first.
  void Kill(const std::string& name);

  class Impl;

 private:
  std::shared_ptr<Impl> impl_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_TRANSPORT_MEMORY_TRANSPORT_H_
