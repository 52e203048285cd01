#ifndef CONCLAVE_BROKER_LOG_CHECKPOINTS_CLEAN_STOP_H_
#define CONCLAVE_BROKER_LOG_CHECKPOINTS_CLEAN_STOP_H_

#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/fs/file_system.h"
#include "common/base/types/ids.h"

namespace conclave::log {

inline constexpr char kCleanStopFile[] = "clean-stop";

// The clean-stop marker of a data directory shows that all its logs were closed. It contains the
// broker epoch of the process that has stopped. The controller accepts the stop as clean only if
// that is the latest epoch of the broker (KIP-966).

// Writes the marker. Call this last, after all logs have been closed and the recovery points have
// been written.
absl::Status WriteCleanStop(FileSystem& fs, const std::string& data_directory, BrokerEpoch epoch);

// Returns the broker epoch in the marker; nullopt if there is no marker or if it is damaged.
std::optional<BrokerEpoch> ReadCleanStop(FileSystem& fs, const std::string& data_directory);

// Deletes the marker durably, so that a later crash does not look like a clean stop. Call this
// before the first log is opened.
absl::Status RemoveCleanStop(FileSystem& fs, const std::string& data_directory);

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_CHECKPOINTS_CLEAN_STOP_H_
