#ifndef CONCLAVE_COMMON_BASE_TYPES_NODE_NAME_H_
#define CONCLAVE_COMMON_BASE_TYPES_NODE_NAME_H_

#include <cstdint>

#include "common/base/types/ids.h"

namespace conclave {

enum class NodeRole { kController, kBroker };

// Returns "controller" or "broker".
inline const char* RoleName(NodeRole role) {
  return role == NodeRole::kController ? "controller" : "broker";
}

// Identifies a node among those of all clusters.
struct NodeName {
  ClusterId cluster_id;
  NodeRole role = NodeRole::kBroker;
  // A NodeId for a controller, a BrokerId for a broker.
  int32_t id = -1;

  friend bool operator==(const NodeName&, const NodeName&) = default;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_TYPES_NODE_NAME_H_
