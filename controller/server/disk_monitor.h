#ifndef CONCLAVE_CONTROLLER_SERVER_DISK_MONITOR_H_
#define CONCLAVE_CONTROLLER_SERVER_DISK_MONITOR_H_

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/executor/executor.h"
#include "common/base/fs/file_system.h"
#include "common/base/types/time.h"

namespace conclave::controller {

// Watches the disk of a controller. A controller exits when it cannot write its log, so operators
// must learn of a full disk before that. If the disk hangs, the controller still answers
// heartbeats, so the other controllers do not notice it.
//
// Not thread-safe; use it on `executor`. It asks the file system on `background`. All references
// must outlive it. Destroy it after both executors have stopped.
class DiskMonitor {
 public:
  // With fewer free bytes, the disk counts as full. RocksDB may need this much for one new file.
  static constexpr uint64_t kMinFreeBytes = uint64_t{64} << 20;
  // The disk also counts as full if it has fewer free inodes than this number.
  static constexpr uint64_t kMinFreeInodes = 100;
  // If a write of the log has been running for this long, the disk counts as hanging.
  static constexpr Duration kMaxWriteTime = Duration::Seconds(5);

  DiskMonitor(FileSystem& fs, std::string directory, Executor& executor, Executor& background)
      : fs_(fs), directory_(std::move(directory)), executor_(executor), background_(background) {}

  // Starts to read the free space, unless that is running already. Call this about once a second.
  // `running_write` is how long the current write of the log has been running.
  void Refresh(Duration running_write);

  // Returns nullopt if the free space is not known.
  std::optional<uint64_t> free_bytes() const { return free_bytes_; }
  bool IsFull() const { return LacksInodes() || (free_bytes_ && *free_bytes_ < kMinFreeBytes); }
  bool Hangs() const { return running_write_ >= kMaxWriteTime; }
  // Returns an error if somebody has removed the files of the directory. The controller must then
  // end, because it would confirm changes that exist only in its open files.
  absl::Status CheckNotEmptied() const;
  // Describes the problem of the disk to an operator; empty if there is none. `last_snapshot` is
  // the result of the last attempt to write a snapshot.
  std::string Problem(const absl::Status& last_snapshot) const;

 private:
  bool LacksInodes() const { return inodes_.total > 0 && inodes_.free < kMinFreeInodes; }
  void OnRead(const absl::StatusOr<uint64_t>& free,
              const absl::StatusOr<FileSystem::Inodes>& inodes);

  FileSystem& fs_;
  const std::string directory_;
  Executor& executor_;
  Executor& background_;
  Duration running_write_;
  bool is_reading_ = false;
  bool had_identity_ = false;
  bool has_identity_ = false;
  bool lacks_log_ = false;
  std::optional<uint64_t> free_bytes_;
  FileSystem::Inodes inodes_;
  absl::Status read_error_;
};

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_SERVER_DISK_MONITOR_H_
