#ifndef CONCLAVE_TOOLS_CLI_CLUSTER_NODE_CONTROL_H_
#define CONCLAVE_TOOLS_CLI_CLUSTER_NODE_CONTROL_H_

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "common/base/fs/file_system.h"
#include "tools/cli/base/cli.h"
#include "tools/cluster/local_cluster.h"

namespace conclave::tools {

// The commands that start and stop the processes of a local cluster share these steps.

// Adds the cluster to the user's registry of local clusters. Warns on stderr if copies of the
// cluster's directory exist, or if the registry cannot be written.
void RegisterCluster(FileSystem& fs, const LocalCluster& cluster);

// Starts the web console unless it is running. A failure is only a warning on stderr, because the
// cluster works without the console.
void StartConsoleOrWarn(FileSystem& fs, const Globals& globals, LocalCluster& cluster);

// Asks nodes to stop. Also resumes nodes that SIGSTOP has paused, because a paused process cannot
// shut down.
absl::Status AskToStop(const std::vector<LocalNode*>& nodes);

// Waits for nodes that were asked to stop. A node with many partitions may need minutes, so this
// returns an error only if a node has not used the disk for as long as --timeout says.
absl::Status WaitUntilStopped(const Globals& globals, const std::vector<LocalNode*>& nodes);

// Waits for nodes that an earlier command has asked to stop.
absl::Status WaitForEarlierStop(const Globals& globals, const std::vector<LocalNode*>& nodes);

std::vector<LocalNode*> AllNodes(LocalCluster& cluster);

// Prints an error from starting nodes, and returns the exit code. NOT_READY here means that a
// node's process has exited, so it maps to kRefused instead of kUnreachable.
int ReportStart(const absl::Status& status);

std::string DecommissionedText(const std::string& name);

// Reports decommissioned brokers and removes them from the cluster's nodes. A broker that was
// decommissioned while it was down finds out only at its next start, and exits. Invalidates all
// pointers to nodes.
void ReportAndLeaveOutDecommissioned(LocalCluster& cluster);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_CLUSTER_NODE_CONTROL_H_
