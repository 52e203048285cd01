#ifndef CONCLAVE_TOOLS_CLI_CLUSTER_REPLICA_LIST_H_
#define CONCLAVE_TOOLS_CLI_CLUSTER_REPLICA_LIST_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "conclave/v1/admin.pb.h"
#include "conclave/v1/health.pb.h"

namespace conclave::tools {

// One replica in the output of 'broker describe --replicas'.
struct ListedReplica {
  // The path of the directory, or its id if the broker does not report it.
  std::string directory;
  std::string topic;
  int32_t partition = 0;
  // "leader", "in sync", "not in sync", or "future" for the copy in the directory to which the
  // replica is moving.
  std::string state;
  // nullopt if the broker does not report the log.
  std::optional<uint64_t> size_bytes;
};

// Returns the replicas that the metadata assigns to a broker, by directory. `report` is empty if
// the broker does not answer.
std::vector<ListedReplica> ListReplicas(int32_t broker, const v1::DescribeTopicsResponse& topics,
                                        const v1::DescribeBrokerResponse& report);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_CLUSTER_REPLICA_LIST_H_
