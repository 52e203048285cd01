#ifndef CONCLAVE_TOOLS_CLI_BUNDLE_TAR_ARCHIVE_H_
#define CONCLAVE_TOOLS_CLI_BUNDLE_TAR_ARCHIVE_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "absl/status/status.h"

namespace conclave::tools {

// Builds a tar archive in memory, in the format ustar of POSIX. All files are in one top directory,
// and only their owner may read them.
class TarArchive {
 public:
  // `time` is the modification time of all files, in seconds since 1970.
  TarArchive(std::string directory, int64_t time) : directory_(std::move(directory)), time_(time) {}

  // Adds a file. Fails if its path below the top directory has more than 100 bytes.
  absl::Status Add(const std::string& path, std::string_view contents);

  // Returns the archive without compression.
  std::string Bytes() const;
  // Writes the archive with gzip to a new file that only its owner may read. Fails if the file
  // exists. Removes the file if it could not be written completely.
  absl::Status WriteCompressed(const std::string& path) const;

 private:
  const std::string directory_;
  const int64_t time_;
  std::string entries_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_BUNDLE_TAR_ARCHIVE_H_
