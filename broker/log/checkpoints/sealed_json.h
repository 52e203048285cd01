#ifndef CONCLAVE_BROKER_LOG_CHECKPOINTS_SEALED_JSON_H_
#define CONCLAVE_BROKER_LOG_CHECKPOINTS_SEALED_JSON_H_

#include <nlohmann/json.hpp>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/fs/file_system.h"

// The format of the small files in a data directory: a JSON object with the additional fields
// "version" and "crc32c". The checksum is written as eight hex digits. It covers the compact form
// of the object with sorted keys and without the checksum itself. The files are always written as a
// whole.
namespace conclave::log {

inline constexpr uint64_t kMaxSealedJsonBytes = 256 << 20;

// Returns `object` as text, with the version and the checksum added. `object` must be a JSON
// object.
std::string SealJson(int version, nlohmann::json object);

// Adds the version and the checksum and writes the file atomically. `object` must be a JSON object.
absl::Status WriteSealedJson(FileSystem& fs, const std::string& path, int version,
                             nlohmann::json object);

// Reads a JSON file and verifies its checksum. Returns NotFound if there is no file, STORAGE_ERROR
// with a description if it is damaged, and UNSUPPORTED_VERSION if it has another version.
absl::StatusOr<nlohmann::json> ReadSealedJson(FileSystem& fs, const std::string& path, int version);

// Returns the STORAGE_ERROR for a file with a correct checksum but invalid content. `what`
// describes the problem.
absl::Status BadSealedJson(const std::string& path, const std::string& what);

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_CHECKPOINTS_SEALED_JSON_H_
