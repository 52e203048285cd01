#ifndef CONCLAVE_BROKER_SERVER_PROCESS_DIRECTORY_CLAIMS_H_
#define CONCLAVE_BROKER_SERVER_PROCESS_DIRECTORY_CLAIMS_H_

#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "common/base/fs/posix_file_system.h"
#include "common/data/config/broker_config.h"
#include "common/data/identity/identity.h"

namespace conclave::broker {

// A data directory that this process has checked and locked.
struct DirectoryClaim {
  std::string path;
  // The ids that are stored in the directory, or the error that explains why the directory is
  // offline.
  absl::StatusOr<Identity> identity;
  std::shared_ptr<PosixFileSystem> fs;
  std::shared_ptr<FileLock> lock;
  uint64_t total_bytes = 0;
  // The device number of the directory's file system; 0 if it is unknown.
  uint64_t file_system = 0;
};

// Returns INVALID_CONFIG if one of the paths equals another one, or is inside it.
absl::Status CheckDistinctPaths(const std::vector<std::string>& paths);

// Checks and locks the data directories of a broker. It writes nothing into a directory that is not
// formatted, such as an empty mount point. A directory is offline if it is missing or cannot be
// read. If there are several directories, one that does not answer within `timeout` is offline,
// too.
//
// Returns an error if all directories are offline. It also returns one if a directory is named
// twice, belongs to another node or cluster, needs a newer version, or is used by another process.
// Each directory gets its own file system object, with a share of the file descriptors of `fs`.
absl::StatusOr<std::vector<DirectoryClaim>> ClaimDirectories(
    const BrokerConfig& config, const PosixFileSystem& fs,
    Duration timeout = Duration::Seconds(30));

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_PROCESS_DIRECTORY_CLAIMS_H_
