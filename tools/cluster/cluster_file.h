#ifndef CONCLAVE_TOOLS_CLUSTER_CLUSTER_FILE_H_
#define CONCLAVE_TOOLS_CLUSTER_CLUSTER_FILE_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/fs/file_system.h"
#include "common/data/config/endpoint.h"
#include "common/data/identity/identity.h"
#include "tools/cluster/process.h"

namespace conclave::tools {

// The file cluster.json of a local cluster (docs/formats.md). It holds only what the nodes' own
// files do not say: which nodes there are, their processes, and the web console.
inline constexpr char kClusterFileName[] = "cluster.json";

struct ClusterFileNode {
  NodeRole role = NodeRole::kBroker;
  int32_t id = 0;
  // The process that was started last; it may have ended.
  ProcessId process = {};
  // True if a command has asked this process to stop.
  bool stopping = false;
  // True if a decommission has removed the broker. Its folder may have been deleted since then.
  bool is_decommissioned = false;
  // The absolute path of the node's data directory, which only version 1 of the file contains. The
  // node's configuration may contain it, too. It is wrong if the cluster was moved or copied.
  std::string former_data_dir = {};
};

struct ClusterFileConsole {
  // The address on which the web console listens. The console gets it at its first start, and keeps
  // it.
  std::optional<Endpoint> listener = std::nullopt;
  // The process that was started last; it may have ended.
  ProcessId process = {};
};

struct ClusterFile {
  std::vector<ClusterFileNode> nodes = {};
  ClusterFileConsole console = {};
};

// Returns "controller-1" or "broker-2", which is also the name of the node's folder.
std::string NodeName(NodeRole role, int32_t id);

// Reads cluster.json in format version 1 or 2. NotFound if there is no file in `directory`;
// STORAGE_ERROR if it is damaged; UNSUPPORTED_VERSION if a later version of Conclave wrote it.
absl::StatusOr<ClusterFile> ReadClusterFile(FileSystem& fs, const std::string& directory);
// Writes cluster.json in format version 2.
absl::Status WriteClusterFile(FileSystem& fs, const std::string& directory,
                              const ClusterFile& file);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLUSTER_CLUSTER_FILE_H_
