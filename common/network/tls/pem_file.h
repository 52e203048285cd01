#ifndef CONCLAVE_COMMON_NETWORK_TLS_PEM_FILE_H_
#define CONCLAVE_COMMON_NETWORK_TLS_PEM_FILE_H_

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace conclave {

// Returns the contents of a regular file of at most 4 MiB, or INVALID_CONFIG.
absl::StatusOr<std::string> ReadPemFile(const std::string& path);

struct NewFile {
  std::string path;
  std::string contents;
  // A new secret file gets the mode 0600, other new files 0644.
  bool is_secret = false;
};

enum class ExistingFile { kRefuse, kReplace };

// Writes all files under temporary names, makes them durable, and then gives them their names in
// the given order. A reader thus never sees a part of a file. A replaced file keeps its owner and
// its mode. Missing directories are created. Returns STORAGE_ERROR.
absl::Status WritePemFiles(const std::vector<NewFile>& files, ExistingFile existing);

bool FileExists(const std::string& path);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_TLS_PEM_FILE_H_
