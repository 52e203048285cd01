#ifndef CONCLAVE_TOOLS_STORAGE_FORMAT_H_
#define CONCLAVE_TOOLS_STORAGE_FORMAT_H_

#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/fs/file_system.h"
#include "common/base/random/random.h"
#include "common/data/identity/identity.h"

namespace conclave::tools {

// The subdirectory of a controller's data directory that contains its Raft log.
inline constexpr char kRaftDirectoryName[] = "raft";

struct FormatRequest {
  std::string directory;
  NodeRole role = NodeRole::kBroker;
  int32_t node_id = -1;
  ClusterId cluster_id;
  // All initial voters of a new cluster, as `id@host:port#directory-id,…`. The text must be the
  // same on each of them, and contains this node's own directory id. If it is empty, a controller
  // becomes an observer.
  std::string initial_voters;
};

// Prepares a directory as the data directory of one node. Refuses a directory that is formatted
// already or contains other files, and leaves it unchanged. The identity file is written last, so
// an interrupted call can be repeated.
absl::StatusOr<Identity> FormatStorage(FileSystem& fs, const FormatRequest& request,
                                       Random& random);

// Returns the request that formats `directory` as a further or new disk of the broker that owns
// `existing`. Changes nothing. An empty mount point looks like a new disk, so this refuses a
// directory on the root file system or on that of `existing`, unless `allow_shared_disk` is true.
absl::StatusOr<FormatRequest> RequestForSameBroker(FileSystem& fs, const std::string& directory,
                                                   const std::string& existing,
                                                   bool allow_shared_disk);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_STORAGE_FORMAT_H_
