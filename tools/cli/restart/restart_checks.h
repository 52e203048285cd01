#ifndef CONCLAVE_TOOLS_CLI_RESTART_RESTART_CHECKS_H_
#define CONCLAVE_TOOLS_CLI_RESTART_RESTART_CHECKS_H_

#include <cstdint>
#include <string>

#include "common/base/types/time.h"
#include "conclave/v1/admin.pb.h"
#include "conclave/v1/health.pb.h"

// These functions decide whether a node is back after its restart. Each function returns a text for
// operators that says why the node is not ready; empty if it is ready.
namespace conclave::tools {

// Checks that the broker is active with a greater epoch than `old_epoch`.
std::string WhyBrokerIsNotBack(const v1::DescribeClusterResponse& cluster, int32_t id,
                               int64_t old_epoch);

// Checks that the active controller reaches the broker at its advertised address. The broker opens
// the connections for heartbeats and replication itself, so these work with a wrong address, too.
std::string WhyBrokerIsNotReachable(const v1::GetHealthResponse& health, int32_t id);

// Checks that the broker is in the ISR of all its partitions. Replicas that a reassignment adds or
// removes do not count.
std::string WhyBrokerIsNotInSync(const v1::DescribeTopicsResponse& topics, int32_t id);

// Checks that the controller is in sync, and has answered the leader within `running_for`.
// `running_for` is the known uptime of the new process. An earlier answer may have come from the
// process before the restart.
std::string WhyControllerIsNotInSync(const v1::DescribeQuorumResponse& quorum, int32_t id,
                                     Duration running_for);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_RESTART_RESTART_CHECKS_H_
