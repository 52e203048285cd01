#ifndef CONCLAVE_TOOLS_NODE_CLUSTER_PLAN_H_
#define CONCLAVE_TOOLS_NODE_CLUSTER_PLAN_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "common/base/types/node_name.h"
#include "common/data/config/endpoint.h"

namespace conclave::tools {

// A node of a cluster that does not exist yet, with the addresses at which others will reach it.
struct PlannedNode {
  // Returns the node's name, such as "broker-1".
  std::string name() const;

  NodeRole role = NodeRole::kBroker;
  int32_t id = 0;
  Endpoint grpc;
  Endpoint http;
  // The address of the Kafka listener; nullopt for a controller.
  std::optional<Endpoint> kafka;
};

// The nodes of a new cluster on several machines: first the controllers, then the brokers.
class ClusterPlan {
 public:
  // Plans a cluster from the addresses of its nodes. Each item is a host, or host:port with the
  // port for gRPC. The nodes of each role get the ids 1, 2, and so on. Returns INVALID_REQUEST if
  // an item is malformed, or if two nodes need one port.
  static absl::StatusOr<ClusterPlan> Create(const std::vector<std::string>& controllers,
                                            const std::vector<std::string>& brokers);

  const std::vector<PlannedNode>& nodes() const { return nodes_; }
  // Returns the gRPC addresses of all nodes with this role, as an array in TOML.
  std::string AddressList(NodeRole role) const;
  // Returns the text of the node's configuration file. Its paths are relative to that file.
  std::string ConfigurationOf(const PlannedNode& node) const;

 private:
  std::vector<PlannedNode> nodes_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_NODE_CLUSTER_PLAN_H_
