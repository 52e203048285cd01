#ifndef CONCLAVE_BROKER_SERVER_LINK_LINK_LOGIN_FILES_H_
#define CONCLAVE_BROKER_SERVER_LINK_LINK_LOGIN_FILES_H_

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/future.h"
#include "common/base/fs/file_system.h"
#include "common/base/types/strong_int.h"
#include "conclave/v1/link_types.pb.h"

namespace conclave::broker {

// Replaces a file atomically and durably, and makes it readable only for the user of the process.
using SecretWriter =
    std::function<absl::Status(FileSystem&, const std::string& path, std::string_view bytes)>;
// The SecretWriter for real disks.
absl::Status WriteSecretFile(FileSystem&, const std::string& path, std::string_view bytes);

// Reads and writes the file `link-logins`. Each data directory of a broker has a copy of the file.
//
// Not thread-safe; use it on `executor`. The references must outlive it.
class LinkLoginFiles {
 public:
  using Logins = std::map<uint64_t, v1::LinkLogin>;
  struct Directory {
    FileSystem& fs;
    std::string path;
    // Runs the writes, which block.
    Executor& background;
  };

  LinkLoginFiles(std::vector<Directory> directories, SecretWriter write, Executor& executor)
      : directories_(std::move(directories)), write_(std::move(write)), executor_(executor) {}

  // Blocks, and returns the logins from the files of all data directories. Logs and skips a damaged
  // file.
  Logins Load() const;
  // Writes the file in each data directory. Succeeds as soon as one file is durable, so that a
  // hanging disk cannot block the caller.
  Future<absl::Status> Store(const Logins& logins) const;

 private:
  const std::vector<Directory> directories_;
  const SecretWriter write_;
  Executor& executor_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_LINK_LINK_LOGIN_FILES_H_
