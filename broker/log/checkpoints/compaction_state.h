#ifndef CONCLAVE_BROKER_LOG_CHECKPOINTS_COMPACTION_STATE_H_
#define CONCLAVE_BROKER_LOG_CHECKPOINTS_COMPACTION_STATE_H_

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/fs/file_system.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"

namespace conclave::log {

inline constexpr char kCompactionFile[] = "compaction";

// The tombstones that one pass of compaction has seen for the first time.
struct TombstoneRange {
  // The offset after the last of these tombstones.
  Offset end;
  // The time at which the pass finished. `delete.retention.ms` counts from here (KIP-534).
  WallTime compacted_at;

  friend bool operator==(const TombstoneRange&, const TombstoneRange&) = default;
};

// How far one log is compacted. See docs/decisions/0034-compaction.md.
struct CompactionState {
  // Compaction has begun for all records below this offset. They are committed and synced.
  Offset end;
  // Compaction has finished below this offset: no key has more than one record there.
  Offset clean_end;
  // This replica or its leader may have removed tombstones below this offset.
  Offset tombstones_removed_below;
  // The tombstones below `clean_end` that are still in the log, in the order of their offsets.
  std::vector<TombstoneRange> tombstones;

  friend bool operator==(const CompactionState&, const CompactionState&) = default;
};

// Appends `range` to `state.tombstones`. If the list gets too long, one range joins the next one,
// so that its tombstones stay a little longer than necessary.
void AddTombstoneRange(const TombstoneRange& range, CompactionState& state);

// Writes the file `compaction` atomically, and syncs the directory of the log.
absl::Status StoreCompactionState(FileSystem& fs, const std::string& directory,
                                  const CompactionState& state);
// Reads the file `compaction`. Returns NotFound if the log was never compacted, and STORAGE_ERROR
// if the file is damaged.
absl::StatusOr<CompactionState> ReadCompactionState(FileSystem& fs, const std::string& directory);

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_CHECKPOINTS_COMPACTION_STATE_H_
