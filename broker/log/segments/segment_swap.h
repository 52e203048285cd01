#ifndef CONCLAVE_BROKER_LOG_SEGMENTS_SEGMENT_SWAP_H_
#define CONCLAVE_BROKER_LOG_SEGMENTS_SEGMENT_SWAP_H_

#include <string>

#include "absl/status/status.h"
#include "common/base/fs/file_system.h"
#include "common/base/types/ids.h"

// Functions that replace consecutive segments of a log by one compacted segment. After a crash at
// any step, the log has either all of the old segments or only the new one. They block on disk I/O
// and return the errors of FileSystem.
namespace conclave::log {

// The files of a compacted segment have this additional suffix while they are written.
inline constexpr char kCleanedSuffix[] = ".cleaned";

// Marks the compacted segment at `base` as complete, by giving it the name BASE.log.swap-END. Its
// files must be synced. It replaces all segments with offsets in [base, end).
absl::Status CommitSwap(FileSystem& fs, const std::string& directory, Offset base, Offset end);

// Deletes the segments that committed swaps replace, and gives the new files their final names. May
// be repeated after an error or a crash. Sync the directory before you replace or delete the new
// segments, because a crash could repeat the swap until then.
absl::Status FinishSwaps(FileSystem& fs, const std::string& directory);

// Deletes all files of compacted segments that do not have their final names. Never call this after
// FinishSwaps() has failed, because the old segments may be gone.
absl::Status DiscardSwaps(FileSystem& fs, const std::string& directory);

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_SEGMENTS_SEGMENT_SWAP_H_
