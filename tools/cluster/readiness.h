#ifndef CONCLAVE_TOOLS_CLUSTER_READINESS_H_
#define CONCLAVE_TOOLS_CLUSTER_READINESS_H_

#include <vector>

#include "absl/status/status.h"
#include "common/base/fs/file_system.h"
#include "common/base/types/time.h"
#include "common/network/transport/client_security.h"
#include "tools/cluster/local_cluster.h"

namespace conclave::tools {

// Returns true if the processes of a majority of the controllers are running.
bool QuorumRuns(const LocalCluster& cluster);

// The following functions log in with `login`. They do not wait for a broker that a decommission
// has removed.

// Waits until a controller of this cluster is active, every broker is active, and all processes are
// running. The error names what is missing and contains the end of the node's log. NOT_READY is
// returned immediately if a process has ended. INCONSISTENT_CLUSTER_ID is returned after the
// timeout if nodes of another cluster use the addresses.
absl::Status WaitUntilClusterIsReady(FileSystem& fs, const LocalCluster& cluster,
                                     const ClientSecurity& login, Duration timeout);

// Creates the user `admin` of a secure cluster that is ready, with ACLs for everything. Waits until
// all brokers accept its password.
absl::Status CreateAdminUser(FileSystem& fs, const LocalCluster& cluster,
                             const ClientSecurity& login, Duration timeout);

// Waits until these running nodes are ready. Every node must answer requests, even with an error.
// If a majority of the controllers runs, the given brokers must also be active. If several nodes
// are given, that majority must also have a leader.
absl::Status WaitUntilNodesTakePart(FileSystem& fs, const LocalCluster& cluster,
                                    const ClientSecurity& login,
                                    const std::vector<LocalNode*>& nodes, Duration timeout);

// Returns INCONSISTENT_CLUSTER_ID if a node of another cluster answers at the address of one of
// these nodes. It is no error if a node does not answer soon.
absl::Status CheckClusterId(const LocalCluster& cluster, const ClientSecurity& login,
                            const std::vector<const LocalNode*>& nodes);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLUSTER_READINESS_H_
