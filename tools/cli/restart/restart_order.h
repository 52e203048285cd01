#ifndef CONCLAVE_TOOLS_CLI_RESTART_RESTART_ORDER_H_
#define CONCLAVE_TOOLS_CLI_RESTART_RESTART_ORDER_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "common/base/types/node_name.h"
#include "conclave/v1/admin.pb.h"

namespace conclave::tools {

// A node that a rolling restart restarts, with its state at one moment.
struct RestartNode {
  // Returns a name such as "broker-1".
  std::string Name() const;

  NodeRole role = NodeRole::kBroker;
  int32_t id = 0;
  std::string address;
  // True for a fenced broker, and for a controller that does not answer the active one.
  bool is_down = false;
  bool is_active_controller = false;
  int64_t broker_epoch = 0;
};

// Returns the nodes in the order of their restarts: the controllers with the active one last, and
// then the brokers. Nodes that are down come first in their role, because stopping a running node
// may be unsafe while another node is down. Observers that are down are left out, because they were
// usually removed.
std::vector<RestartNode> RestartOrder(const v1::DescribeQuorumResponse& quorum,
                                      const v1::DescribeClusterResponse& cluster);

// Returns the nodes with these names, in the order of `nodes`. "controllers" and "brokers" stand
// for all nodes of the role. Returns INVALID_REQUEST for a name that no node has.
absl::StatusOr<std::vector<RestartNode>> SelectNodes(const std::vector<RestartNode>& nodes,
                                                     const std::vector<std::string>& names);

std::vector<std::string> NamesOf(const std::vector<RestartNode>& nodes);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_RESTART_RESTART_ORDER_H_
