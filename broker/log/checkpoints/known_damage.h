#ifndef CONCLAVE_BROKER_LOG_CHECKPOINTS_KNOWN_DAMAGE_H_
#define CONCLAVE_BROKER_LOG_CHECKPOINTS_KNOWN_DAMAGE_H_

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/fs/file_system.h"
#include "common/base/types/ids.h"

namespace conclave::log {

// The name of the file with the offsets at which a read or a start has found damage. The next start
// checks the log at these offsets. It would otherwise miss the damage, because it does not scan
// closed segments. It also needs the offsets to distinguish this damage from the effects of a later
// power loss.
inline constexpr char kKnownDamageFile[] = "known-damage";

// Replaces the stored list of offsets at which the log is corrupt. With an empty list, the file is
// deleted. The change is durable when this returns.
absl::Status StoreKnownDamage(FileSystem& fs, const std::string& directory,
                              const std::vector<Offset>& at);

// Reads the offsets at which the log is known to be corrupt. Returns an empty list if there is no
// file. Returns an error if the file cannot be read.
absl::StatusOr<std::vector<Offset>> ReadKnownDamage(FileSystem& fs, const std::string& directory);

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_CHECKPOINTS_KNOWN_DAMAGE_H_
