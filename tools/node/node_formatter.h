#ifndef CONCLAVE_TOOLS_NODE_NODE_FORMATTER_H_
#define CONCLAVE_TOOLS_NODE_NODE_FORMATTER_H_

#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "common/base/fs/file_system.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "tools/node/node_files.h"

namespace conclave::tools {

// Formats the data directories of a node if the node is new. It is safe to run before each start.
// If the node has run before, an empty directory may be an unmounted disk. Such a directory is
// formatted only if the operator asks for that (decision 0054).
class NodeFormatter {
 public:
  // Asks the controllers whether the id of this broker is registered.
  using IsRegistered = std::function<absl::StatusOr<bool>()>;

  // The arguments must outlive this object.
  NodeFormatter(FileSystem& fs, const NodeFiles& node, IsRegistered is_registered, Random& random)
      : fs_(fs), node_(node), is_registered_(std::move(is_registered)), random_(random) {}

  // Returns the directories that it has formatted; none if the node already has a formatted
  // directory. Returns INVALID_REQUEST if all directories are empty although the node is not new.
  // With `replaces_lost_disk`, it formats every empty directory; a controller then becomes an
  // observer. Returns STORAGE_ERROR if it cannot delete the file with the initial voters
  // afterwards.
  absl::StatusOr<std::vector<std::string>> Format(bool replaces_lost_disk);

 private:
  absl::StatusOr<ClusterId> ClusterOfCertificate() const;
  // Returns the contents of the controller's file with the initial voters; empty if there is no
  // such file.
  absl::StatusOr<std::string> ReadInitialVoters() const;
  absl::Status CheckIsNew(const std::string& voters) const;
  absl::Status RemoveInitialVoters();

  FileSystem& fs_;
  const NodeFiles& node_;
  const IsRegistered is_registered_;
  Random& random_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_NODE_NODE_FORMATTER_H_
