#ifndef CONCLAVE_CONTROLLER_SERVER_METADATA_METHODS_H_
#define CONCLAVE_CONTROLLER_SERVER_METADATA_METHODS_H_

#include "common/network/rpc/server.h"
#include "controller/server/leader_role.h"

namespace conclave::controller {

// Adds the methods that read or change topics, brokers, users, ACLs, quotas and the goals of the
// balancer. `leader` must outlive the methods.
void AddMetadataMethods(MethodTable& table, LeaderRole& leader);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_SERVER_METADATA_METHODS_H_
