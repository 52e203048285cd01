#include "common/base/fs/reopenable_file.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>

#include "common/base/fs/posix_error.h"

namespace conclave {

absl::StatusOr<FileInfo> ReadFileInfo(int fd, const std::string& path) {
  struct statx info;
  if (statx(fd, "", AT_EMPTY_PATH, STATX_BASIC_STATS | STATX_BTIME, &info) != 0) {
    return IoError("stat", path, errno);
  }
  FileInfo result;
  result.identity = {info.stx_dev_major, info.stx_dev_minor, info.stx_ino, 0, 0};
  if ((info.stx_mask & STATX_BTIME) != 0) {
    result.identity.created_s = info.stx_btime.tv_sec;
    result.identity.created_ns = info.stx_btime.tv_nsec;
  }
  result.size = info.stx_size;
  result.is_regular = S_ISREG(info.stx_mode);
  return result;
}

bool ReopenableFile::TryBeginUse() {
  uint64_t state = state_.load(std::memory_order_relaxed);
  do {
    if ((state & kClosed) != 0) return false;
  } while (!state_.compare_exchange_weak(state, state + kOneUse + 1, std::memory_order_acquire,
                                         std::memory_order_relaxed));
  return true;
}

void ReopenableFile::EndUse(bool changed) {
  if (changed) changes_.fetch_add(1, std::memory_order_release);
  state_.fetch_sub(1, std::memory_order_release);
}

absl::Status ReopenableFile::Sync() {
  const MutexLock lock(sync_mutex_);
  if (has_sync_error_) return sync_error_;
  // A change is counted after it was made, so this sync covers all changes that are counted now.
  const uint64_t changes = changes_.load(std::memory_order_acquire);
  if (fdatasync(fd()) != 0) return RememberSyncError("sync", errno);
  synced_changes_.store(changes, std::memory_order_release);
  return absl::OkStatus();
}

absl::Status ReopenableFile::WriteBack(uint64_t offset, uint64_t length) {
  const MutexLock lock(sync_mutex_);
  if (has_sync_error_) return sync_error_;
  if (sync_file_range(
          fd(), static_cast<off_t>(offset), static_cast<off_t>(length),
          SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER) != 0) {
    return RememberSyncError("write back", errno);
  }
  return absl::OkStatus();
}

void ReopenableFile::BeginWriteback() {
  if (sync_file_range(fd(), 0, 0, SYNC_FILE_RANGE_WRITE) == 0) return;
  // Linux may report this error only once, so the next sync must return it.
  const int error = errno;
  const MutexLock lock(sync_mutex_);
  if (!has_sync_error_) RememberSyncError("write back", error).IgnoreError();
}

absl::Status ReopenableFile::RememberSyncError(const char* operation, int error) {
  sync_error_ = SyncError(operation, path_, error);
  has_sync_error_.store(true, std::memory_order_release);
  return sync_error_;
}

absl::Status ReopenableFile::sync_error() const {
  return has_sync_error_.load(std::memory_order_acquire) ? sync_error_ : absl::OkStatus();
}

bool ReopenableFile::NeedsSync() const {
  return changes_.load(std::memory_order_acquire) !=
             synced_changes_.load(std::memory_order_acquire) &&
         !has_sync_error_.load(std::memory_order_acquire);
}

bool ReopenableFile::TakeWasUsed() {
  const uint64_t uses = state_.load(std::memory_order_relaxed) / kOneUse;
  return std::exchange(uses_seen_, uses) != uses;
}

bool ReopenableFile::TryClose(FileDescriptor& fd) {
  uint64_t state = state_.load(std::memory_order_acquire);
  if ((state & (kClosed | kUsers)) != 0 || NeedsSync()) return false;
  if (!state_.compare_exchange_strong(state, state | kClosed, std::memory_order_acq_rel)) {
    return false;
  }
  fd = std::move(fd_);
  return true;
}

void ReopenableFile::ReopenAndBeginUse(FileDescriptor fd) {
  fd_ = std::move(fd);
  const uint64_t state = (state_.load(std::memory_order_relaxed) & ~kClosed) + kOneUse + 1;
  uses_seen_ = state / kOneUse;
  state_.store(state, std::memory_order_release);
}

}  // namespace conclave
