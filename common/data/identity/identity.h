#ifndef CONCLAVE_COMMON_DATA_IDENTITY_IDENTITY_H_
#define CONCLAVE_COMMON_DATA_IDENTITY_IDENTITY_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/fs/file_system.h"
#include "common/base/types/ids.h"
#include "common/base/types/node_name.h"

// The identity of a data directory: which node it belongs to. It is stored in the file
// meta.properties, which `conclave node format-directory` writes once and which never changes. A
// node refuses to start on the directory of another node (docs/formats.md).
namespace conclave {

struct Identity {
  NodeRole role = NodeRole::kBroker;
  // A NodeId for a controller, a BrokerId for a broker.
  int32_t node_id = -1;
  ClusterId cluster_id;
  DirectoryId directory_id;

  friend bool operator==(const Identity&, const Identity&) = default;
};

inline constexpr char kIdentityFileName[] = "meta.properties";
// A broker leaves this file in its first directory when a decommission has removed it.
inline constexpr char kDecommissionedFileName[] = "decommissioned";

// Writes the identity file atomically and durably.
absl::Status WriteIdentity(FileSystem& fs, const std::string& directory, const Identity& identity);

// Reads the identity file. Returns NotFound if there is no such file, STORAGE_ERROR if it is
// damaged, and UNSUPPORTED_VERSION if it has another version.
absl::StatusOr<Identity> ReadIdentity(FileSystem& fs, const std::string& directory);

// Reads the identity of the directory on which a node starts, and checks that it belongs to this
// node. Returns an error if the directory is missing, not formatted, or belongs to another node, or
// if it has data but no identity file. The error says what was found, what was expected, and what
// the operator can do. Changes nothing.
absl::StatusOr<Identity> OpenIdentity(FileSystem& fs, const std::string& directory, NodeRole role,
                                      int32_t node_id);

// Returns true for entries that every data directory may contain: the lock file, the directory
// "audit", and the directory "lost+found", which every new ext4 volume has. Code that lists a data
// directory skips them.
bool IsIgnoredEntry(std::string_view name);

// Locks the directory for this process. Returns an error if another process has locked it. The lock
// file stays in the directory.
absl::StatusOr<std::unique_ptr<FileLock>> LockDirectory(FileSystem& fs,
                                                        const std::string& directory);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_IDENTITY_IDENTITY_H_
