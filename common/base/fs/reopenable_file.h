#ifndef CONCLAVE_COMMON_BASE_FS_REOPENABLE_FILE_H_
#define CONCLAVE_COMMON_BASE_FS_REOPENABLE_FILE_H_

#include <atomic>
#include <cstdint>
#include <string>
#include <utility>

#include "absl/base/thread_annotations.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/executor/mutex.h"
#include "common/base/process/file_descriptor.h"

namespace conclave {

// What the operating system knows about an open file.
struct FileInfo {
  // Identifies a file, to detect that another file has replaced it at the same path. The time of
  // creation is needed because a file system may give the inode number of a deleted file to a new
  // one.
  struct Identity {
    uint32_t device_major = 0;
    uint32_t device_minor = 0;
    uint64_t inode = 0;
    int64_t created_s = 0;
    uint32_t created_ns = 0;
    bool operator==(const Identity&) const = default;
  };
  Identity identity;
  uint64_t size = 0;
  bool is_regular = false;
};

// Returns the identity, size and type of the open file `fd`. `path` is only used in the error.
absl::StatusOr<FileInfo> ReadFileInfo(int fd, const std::string& path);

// The descriptor of a file that is in use for a long time. DescriptorCache may close the descriptor
// while nobody uses it, and open it again later. A file with unsynced changes is never closed,
// because Linux may not report a write error if the file was closed before. Thread-safe, except for
// the functions that only DescriptorCache may call.
class ReopenableFile {
 public:
  ReopenableFile(std::string path, FileDescriptor fd, const FileInfo::Identity& identity)
      : path_(std::move(path)), identity_(identity), fd_(std::move(fd)) {}

  const std::string& path() const { return path_; }
  const FileInfo::Identity& identity() const { return identity_; }

  // Keeps the descriptor open until EndUse(). Returns false if the descriptor is closed.
  bool TryBeginUse();
  // Ends the use that TryBeginUse() began. `changed` is true if the caller may have modified the
  // file.
  void EndUse(bool changed);
  // Returns the file descriptor. Call this only between TryBeginUse() and EndUse().
  int fd() const { return fd_.get(); }

  // These functions write to disk. Call them only between TryBeginUse() and EndUse(). After one of
  // them has failed, all later calls return the same error.
  absl::Status Sync();
  // Writes the range to disk and waits. A length of 0 means up to the end of the file.
  absl::Status WriteBack(uint64_t offset, uint64_t length);
  // Starts to write the whole file, and does not wait.
  void BeginWriteback();

  // Returns the error of the first Sync() or WriteBack() that has failed. Some of the earlier
  // changes may be lost then, so the file must not be changed any more.
  absl::Status sync_error() const;
  // Returns true if the file has changes that no successful sync has covered. Returns false after a
  // failed sync, because a retry could report success without writing the data.
  bool NeedsSync() const;

  // The functions below are for DescriptorCache, which calls them under its lock.

  // Returns true if the file was used since the previous call.
  bool TakeWasUsed();
  // Closes the file unless it is in use or needs a sync. The caller gets the descriptor in `fd`, so
  // that it can close it after it has released its lock.
  bool TryClose(FileDescriptor& fd);
  // Opens the closed file with a new descriptor, and begins a use of it.
  void ReopenAndBeginUse(FileDescriptor fd);

 private:
  absl::Status RememberSyncError(const char* operation, int error)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(sync_mutex_);

  // The bit fields of `state_`: the number of current users, the number of all uses until now, and
  // whether the descriptor is closed. TryClose() closes the file only if all of them are unchanged
  // since it checked for unsynced changes.
  static constexpr uint64_t kUsers = 0xffff;
  static constexpr uint64_t kOneUse = uint64_t{1} << 16;
  static constexpr uint64_t kClosed = uint64_t{1} << 63;

  const std::string path_;
  const FileInfo::Identity identity_;
  std::atomic<uint64_t> state_ = 0;
  FileDescriptor fd_;
  uint64_t uses_seen_ = 0;

  // The number of changes, and how many of them the last successful sync covered.
  std::atomic<uint64_t> changes_ = 0;
  std::atomic<uint64_t> synced_changes_ = 0;

  // Linux reports a write error to only one of several syncs that run at the same time. The lock
  // serializes the syncs, so that all callers see the error.
  Mutex sync_mutex_;
  std::atomic<bool> has_sync_error_ = false;
  // The error of the first failed sync. It is written once, before `has_sync_error_` becomes true,
  // so sync_error() can read it without the lock.
  absl::Status sync_error_;
};

// Keeps the descriptor of a file open while this object exists.
class DescriptorLease {
 public:
  // The caller must have called TryBeginUse() or ReopenAndBeginUse(). The destructor calls
  // EndUse().
  explicit DescriptorLease(ReopenableFile& file) : file_(&file) {}
  DescriptorLease(DescriptorLease&& other) noexcept
      : file_(std::exchange(other.file_, nullptr)), changes_file_(other.changes_file_) {}
  DescriptorLease(const DescriptorLease&) = delete;
  DescriptorLease& operator=(const DescriptorLease&) = delete;
  ~DescriptorLease() {
    if (file_ != nullptr) file_->EndUse(changes_file_);
  }

  int fd() const { return file_->fd(); }
  // Marks the file as needing a sync. Call this before modifying the file.
  void set_changes_file() { changes_file_ = true; }

 private:
  ReopenableFile* file_;
  bool changes_file_ = false;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_FS_REOPENABLE_FILE_H_
