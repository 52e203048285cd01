#ifndef CONCLAVE_TOOLS_CLUSTER_FREE_PORT_H_
#define CONCLAVE_TOOLS_CLUSTER_FREE_PORT_H_

#include <cstdint>
#include <set>
#include <string>

#include "absl/status/statusor.h"

namespace conclave::tools {

// Chooses ports of one host on which no program listens, each of them once. Another program can
// still take a port before it is used; the node that needs it then reports that.
class PortChooser {
 public:
  // `host` is an address of this machine. Never chooses the ports in `reserved`.
  PortChooser(std::string host, std::set<uint16_t> reserved);

  // Returns `preferred` if it is free, or else another port.
  absl::StatusOr<uint16_t> Choose(uint16_t preferred);
  // Returns `port`, or INVALID_REQUEST if it is not free.
  absl::StatusOr<uint16_t> Take(uint16_t port);

 private:
  std::string host_;
  std::set<uint16_t> unavailable_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLUSTER_FREE_PORT_H_
