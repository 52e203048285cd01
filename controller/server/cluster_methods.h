#ifndef CONCLAVE_CONTROLLER_SERVER_CLUSTER_METHODS_H_
#define CONCLAVE_CONTROLLER_SERVER_CLUSTER_METHODS_H_

#include "common/base/types/time.h"
#include "common/network/rpc/server.h"
#include "controller/server/leader_role.h"
#include "raft/node/raft_node.h"

namespace conclave::controller {

// Adds the methods whose answers depend on the other running nodes: those for the quorum, for
// health, for settings and for upgrades. `leader` and `raft` must outlive the methods.
void AddClusterMethods(MethodTable& table, LeaderRole& leader, raft::RaftNode& raft,
                       Duration heartbeat_interval);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_SERVER_CLUSTER_METHODS_H_
