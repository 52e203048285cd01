#ifndef CONCLAVE_COMMON_DATA_IDENTITY_STORED_LEVEL_H_
#define CONCLAVE_COMMON_DATA_IDENTITY_STORED_LEVEL_H_

#include <functional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/executor/executor.h"
#include "common/base/fs/file_system.h"
#include "common/data/feature/release.h"

namespace conclave {

inline constexpr char kLevelFileName[] = "feature.level";

// Returns the level in the file `feature.level` of a data directory; kFirstLevel if there is no
// such file. Returns UNSUPPORTED_VERSION if `release` does not support it, and STORAGE_ERROR if the
// file is damaged. Call this before anything in the directory is changed.
absl::StatusOr<FeatureLevel> ReadStoredLevel(FileSystem& fs, const std::string& directory,
                                             const Release& release);
// Replaces the file `feature.level` atomically and durably.
absl::Status WriteStoredLevel(FileSystem& fs, const std::string& directory, FeatureLevel level);

// The feature level that a program must support to open a data directory. A node stores it before
// the directory gets any data of that level.
//
// Not thread-safe; use it on `executor`. All references must outlive it. Destroy it after the
// executors have stopped.
class StoredLevel {
 public:
  // `worker` writes the feature level file. `on_change` is called on `executor` after each attempt
  // to write it.
  StoredLevel(FileSystem& fs, std::string directory, Executor& executor, Executor& worker,
              std::function<void()> on_change)
      : fs_(fs),
        directory_(std::move(directory)),
        executor_(executor),
        worker_(worker),
        on_change_(std::move(on_change)) {}

  // Reads the feature level from disk, and blocks meanwhile. Returns the errors of
  // ReadStoredLevel().
  absl::Status Load(const Release& release);
  // Starts to store `level`, unless it is stored already. Tries again every second until it works.
  void Raise(FeatureLevel level);

  // The feature level that is durably stored on disk.
  FeatureLevel level() const { return stored_; }
  // The result of the last attempt to write the level.
  const absl::Status& failure() const { return failure_; }

 private:
  void WriteIfNeeded();
  void OnWritten(FeatureLevel level, const absl::Status& result);

  FileSystem& fs_;
  const std::string directory_;
  Executor& executor_;
  Executor& worker_;
  const std::function<void()> on_change_;
  FeatureLevel stored_ = kFirstLevel;
  FeatureLevel wanted_ = kFirstLevel;
  bool is_writing_ = false;
  absl::Status failure_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_IDENTITY_STORED_LEVEL_H_
