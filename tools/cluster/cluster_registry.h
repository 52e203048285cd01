#ifndef CONCLAVE_TOOLS_CLUSTER_CLUSTER_REGISTRY_H_
#define CONCLAVE_TOOLS_CLUSTER_CLUSTER_REGISTRY_H_

#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/fs/file_system.h"

namespace conclave::tools {

// The directories of this user's local clusters, in one text file. A new cluster uses the list to
// avoid the ports of running clusters, even those of a killed node. Commands also use it to detect
// copies of a cluster's directory (decision 0025).
class ClusterRegistry {
 public:
  // Keeps its files in `directory`, which Lock() creates. `fs` must outlive this object.
  ClusterRegistry(FileSystem& fs, std::string directory);

  // Returns $XDG_STATE_HOME/conclave, or ~/.local/state/conclave without that variable. Empty if
  // HOME is not set either; then every call returns an error.
  static std::string UserDirectory();

  // Returns the directories that still contain a cluster. Needs no lock.
  absl::StatusOr<std::vector<std::string>> List() const;

  // Takes a lock against other commands that create or register a cluster; waits for them up to 10
  // s.
  absl::StatusOr<std::unique_ptr<FileLock>> Lock() const;
  // Adds the directory of a cluster, and drops entries whose cluster no longer exists. Returns true
  // if the directory was not listed before. The caller holds the lock.
  absl::StatusOr<bool> Add(const std::string& cluster) const;

 private:
  absl::Status CheckDirectory() const;

  FileSystem& fs_;
  const std::string directory_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLUSTER_CLUSTER_REGISTRY_H_
