#ifndef CONCLAVE_BROKER_LOG_CHANGES_LOG_LOADER_H_
#define CONCLAVE_BROKER_LOG_CHANGES_LOG_LOADER_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/log/checkpoints/compaction_state.h"
#include "broker/log/derived/derived_log_state.h"
#include "broker/log/derived/producer_state.h"
#include "broker/log/segments/segment.h"
#include "common/base/fs/file_system.h"
#include "common/base/types/ids.h"

namespace conclave::log {

// The name of the marker file for a truncation below the recovery point; see docs/formats-log.md.
inline constexpr char kTruncatedToFile[] = "truncated-to";
// The name of the marker file for a reset, which removes all records and starts the log at another
// offset.
inline constexpr char kLogResetFile[] = "log-reset";
// This file contains the log start offset. It exists if records have been deleted from the start of
// the log; without it, the log starts at 0.
inline constexpr char kLogStartFile[] = "log-start";

struct RecoveryProgress {
  std::string directory;
  // The number of bytes that have been scanned, and that must be scanned in total. Only segments
  // after the recovery point are scanned.
  uint64_t bytes_done = 0;
  uint64_t bytes_total = 0;
};

struct LoadOptions {
  // All records below this offset were durable. Damage there is reported, and nothing is removed.
  Offset recovery_point;
  // True if the previous process has closed this log. Otherwise everything after the recovery point
  // is scanned.
  bool clean_stop = false;
  // True if the machine has not restarted since the previous process opened or created this log.
  // Then everything that the process wrote is there, except for the end of its very last write. All
  // other incomplete batches are damaged, even after the recovery point.
  bool no_torn_writes = false;
  // If this is set, the log is opened although records are missing. It then starts at the first
  // existing segment, and ends at the first damage or gap after `recovery_point`. Everything after
  // that is moved to this directory, which is created if necessary. Damage below `recovery_point`
  // is still an error, so lower it to the first missing offset. If this is empty, all damage is an
  // error.
  std::string quarantine_directory;
  // The end of the partition's records in the bucket, if it has any. If missing segments leave a
  // gap after this offset, all later segments go to `quarantine_directory`. A partition cannot have
  // a gap, so keeping these segments would mean discarding all records in the bucket.
  std::optional<Offset> bucket_end;
  int64_t index_interval_bytes = 4096;
  // Returns true if the caller can append all records from this offset on again, with at least this
  // many bytes. Invalid bytes at the end of the log are then removed instead of reported. May be
  // empty.
  std::function<bool(Offset from, uint64_t bytes)> can_restore;
  // Called regularly on the calling thread. May be empty.
  std::function<void(const RecoveryProgress&)> progress;
};

struct LoadedLog {
  // The segments of the log, at least one. Each begins at the end of the previous one.
  std::vector<std::unique_ptr<Segment>> segments;
  std::unique_ptr<DerivedLogState> derived;
  CompactionState compaction;
  // The log start offset. It lies in the first segment, unless the deletion of segments was
  // interrupted.
  Offset start;
  // All records below this offset are durable.
  Offset durable;
  // The number of bytes after the recovery point that were removed, because they or bytes before
  // them were not valid batches.
  uint64_t bytes_cut = 0;
};

// Opens the segments of a directory, which is created if necessary. Returns a DamageError if it
// finds invalid records below the recovery point, or if segments there are missing or overlap.
// Damaged marker files, such as `log-start`, a missing first segment, and records that the disk
// cannot read are a DamageError, too.
//
// Other invalid records after the recovery point are removed, together with everything behind them.
// With `no_torn_writes`, they are a DamageError, except for the end of the last write.
absl::StatusOr<LoadedLog> LoadLog(FileSystem& fs, const std::string& directory,
                                  const LoadOptions& options);

// Writes the marker file for a truncation. If the broker crashes, the next start lowers the
// recovery point to `offset`.
absl::Status AnnounceTruncation(FileSystem& fs, const std::string& directory, Offset offset);
// Writes the marker file for a reset. If the broker crashes, the next start completes the reset.
// `producers` is the state of producers whose batches the log will not have.
absl::Status AnnounceReset(FileSystem& fs, const std::string& directory, Offset offset,
                           const ProducerState::Producers& producers);
// Stores the log start offset durably; segments may still contain earlier records. Call this before
// deleting segments. The next start can then distinguish segments that retention has deleted from
// segments that are missing.
absl::Status StoreLogStart(FileSystem& fs, const std::string& directory, Offset offset);
// Completes a reset: deletes all segments, the newest first, and creates an empty one. Then stores
// the new log start and removes the marker file.
absl::StatusOr<std::unique_ptr<Segment>> ApplyReset(FileSystem& fs, const std::string& directory,
                                                    Offset offset, int64_t index_interval_bytes,
                                                    const ProducerState::Producers& producers);

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_CHANGES_LOG_LOADER_H_
