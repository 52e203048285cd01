#ifndef CONCLAVE_BROKER_LOG_CHECKPOINTS_BOOT_FILE_H_
#define CONCLAVE_BROKER_LOG_CHECKPOINTS_BOOT_FILE_H_

#include <optional>
#include <string>

#include "absl/status/status.h"
#include "common/base/fs/file_system.h"
#include "common/base/types/ids.h"

namespace conclave::log {

inline constexpr char kBootFile[] = "boot";

// The file `boot` in a data directory contains the id of the machine's boot (FileSystem::BootId)
// during which the logs there were last written, and the broker epoch of the process that has
// written them.

// Stores the id of the machine's current boot. Call this after all logs have been recovered and
// before anything is written to them. Recovery has then removed all batches that a power loss had
// cut short.
absl::Status WriteBoot(FileSystem& fs, const std::string& data_directory, BrokerEpoch epoch);

// Removes the file with the boot id, so that the next process does not rely on it. Needed after a
// failed sync, because the kernel may then return any data in place of the bytes that it could not
// write.
void ForgetBoot(FileSystem& fs, const std::string& data_directory);

// Returns the stored broker epoch if the logs were written during the current boot. In that case
// every batch is complete, except that a process may have ended during its last write. Returns
// nullopt if this is not certain, for example because the file is missing.
std::optional<BrokerEpoch> ReadEpochOfThisBoot(FileSystem& fs, const std::string& data_directory);

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_CHECKPOINTS_BOOT_FILE_H_
