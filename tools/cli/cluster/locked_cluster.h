#ifndef CONCLAVE_TOOLS_CLI_CLUSTER_LOCKED_CLUSTER_H_
#define CONCLAVE_TOOLS_CLI_CLUSTER_LOCKED_CLUSTER_H_

#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "common/base/fs/file_system.h"
#include "tools/cli/base/cli.h"
#include "tools/cluster/local_cluster.h"

namespace conclave::tools {

// A local cluster that no other command can change while this object exists.
struct LockedCluster {
  std::unique_ptr<FileLock> lock;
  LocalCluster cluster;
};

// Locks the directory of a cluster for this command. Waits for another command, such as a stop that
// is not finished.
absl::StatusOr<std::unique_ptr<FileLock>> LockCluster(FileSystem& fs, const Globals& globals,
                                                      const std::string& dir);

// Opens an existing cluster and locks it for this command.
absl::StatusOr<LockedCluster> OpenCluster(FileSystem& fs, const Globals& globals,
                                          const std::string& dir);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_CLUSTER_LOCKED_CLUSTER_H_
