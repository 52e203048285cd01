#include "common/base/fs/descriptor_cache.h"

#include <fcntl.h>
#include <pthread.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <iterator>
#include <utility>

#include "absl/status/status.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/fs/posix_error.h"
#include "common/base/process/open_files.h"

namespace conclave {
namespace {

// The maximum number of files that wait for a sync by the thread. More files would keep the disk
// busy for longer than necessary.
constexpr size_t kMaxUnsynced = 16;

// The number of files that CloseOne() checks before a file is opened, while the limit is not
// reached. Thousands of open files may all need a sync, so a complete search each time is too slow.
constexpr size_t kQuickSearch = 32;

constexpr uint64_t kLargeFileBytes = uint64_t{1} << 20;

bool IsOpenButDeleted(ReopenableFile& file) {
  if (!file.TryBeginUse()) return false;
  const DescriptorLease lease(file);
  struct stat info;
  return fstat(lease.fd(), &info) == 0 && info.st_nlink == 0;
}

absl::Status ReopenError(const std::string& path, int error) {
  if (error != ENOENT && error != ENOTDIR) return IoError("open", path, error);
  // This is no NotFoundError, because the caller expects that the file exists.
  return MakeError(v1::STORAGE_ERROR, "open ", path,
                   ": the file was deleted or moved while it was used");
}

}  // namespace

DescriptorCache::DescriptorCache(size_t limit) : limit_(limit), target_(limit - limit / 8) {}

DescriptorCache::~DescriptorCache() {
  {
    const MutexLock lock(mutex_);
    stopping_ = true;
  }
  sync_requested_.NotifyAll();
  if (thread_.joinable()) thread_.join();
}

FileDescriptor DescriptorCache::Open(const std::string& path, int flags) {
  for (;;) {
    FileDescriptor fd(open(path.c_str(), flags | O_CLOEXEC, 0644));
    if (fd.get() >= 0) {
      // If connections have left only few descriptors free, close another file in exchange for this
      // one.
      if (!LeavesDescriptors(fd.get(), kDescriptorsBesideConnections)) CloseOne();
      return fd;
    }
    const int error = errno;
    const bool retry = (error == EMFILE || error == ENFILE) && (CloseOne() || SyncAndCloseOne());
    errno = error;
    if (!retry) return fd;
  }
}

void DescriptorCache::MakeRoom() {
  while (OpenFiles() >= target_ && CloseOne(kQuickSearch)) {
  }
  while (OpenFiles() >= limit_ && (CloseOne() || SyncAndCloseOne())) {
  }
}

size_t DescriptorCache::OpenFiles() {
  const MutexLock lock(mutex_);
  return open_.size();
}

void DescriptorCache::Add(std::shared_ptr<ReopenableFile> file) {
  const MutexLock lock(mutex_);
  AddLocked(std::move(file));
}

void DescriptorCache::AddLocked(std::shared_ptr<ReopenableFile> file) {
  open_.push_front(std::move(file));
  positions_[open_.front().get()] = open_.begin();
}

void DescriptorCache::Release(std::shared_ptr<ReopenableFile> file, uint64_t size) {
  const bool is_slow_to_close = size >= kLargeFileBytes && IsOpenButDeleted(*file);
  const MutexLock lock(mutex_);
  std::erase(unsynced_, file);
  const auto found = positions_.find(file.get());
  if (found != positions_.end()) RemoveLocked(found->second);
  if (!is_slow_to_close) return;
  deleted_.push_back(std::move(file));
  WakeThread();
}

void DescriptorCache::RemoveLocked(Files::iterator position) {
  positions_.erase(position->get());
  open_.erase(position);
}

absl::StatusOr<DescriptorLease> DescriptorCache::Use(const std::shared_ptr<ReopenableFile>& file) {
  if (file->TryBeginUse()) return DescriptorLease(*file);
  return Reopen(file);
}

absl::StatusOr<DescriptorLease> DescriptorCache::Reopen(
    const std::shared_ptr<ReopenableFile>& file) {
  MakeRoom();
  FileDescriptor fd = Open(file->path(), O_RDWR | O_NONBLOCK);
  if (fd.get() < 0) return ReopenError(file->path(), errno);
  ASSIGN_OR_RETURN(const auto info, ReadFileInfo(fd.get(), file->path()));
  if (info.identity != file->identity()) {
    return MakeError(v1::STORAGE_ERROR, "open ", file->path(),
                     ": another file has replaced it while it was used");
  }
  const MutexLock lock(mutex_);
  // Another thread may have opened the file in the meantime.
  if (!file->TryBeginUse()) {
    file->ReopenAndBeginUse(std::move(fd));
    AddLocked(file);
  }
  return DescriptorLease(*file);
}

bool DescriptorCache::CloseOne(size_t max_checks) {
  FileDescriptor closed(-1);  // Closed after the lock has been released.
  const MutexLock lock(mutex_);
  // In the first round, every file may turn out to have been used since the last call. The second
  // round then finds a file, unless all are in use or need a sync.
  for (size_t left = std::min(2 * open_.size(), max_checks); left > 0; --left) {
    open_.splice(open_.begin(), open_, std::prev(open_.end()));
    const std::shared_ptr<ReopenableFile>& file = open_.front();
    if (file->TakeWasUsed()) continue;
    if (file->NeedsSync()) {
      RequestSync(file);
    } else if (file->TryClose(closed)) {
      RemoveLocked(open_.begin());
      return true;
    }
  }
  return false;
}

void DescriptorCache::RequestSync(const std::shared_ptr<ReopenableFile>& file) {
  if (unsynced_.size() >= kMaxUnsynced) return;
  if (std::find(unsynced_.begin(), unsynced_.end(), file) != unsynced_.end()) return;
  unsynced_.push_back(file);
  WakeThread();
}

void DescriptorCache::WakeThread() {
  if (!thread_.joinable()) thread_ = std::thread([this] { RunSyncs(); });
  sync_requested_.NotifyOne();
}

void DescriptorCache::RunSyncs() {
  pthread_setname_np(pthread_self(), "close files");
  for (;;) {
    std::vector<std::shared_ptr<ReopenableFile>> deleted;  // Closed without the lock.
    {
      const MutexLock lock(mutex_);
      while (!stopping_ && unsynced_.empty() && deleted_.empty()) sync_requested_.Wait(mutex_);
      if (stopping_) return;
      deleted.swap(deleted_);
    }
    SyncAndCloseOne();
  }
}

bool DescriptorCache::SyncAndCloseOne() {
  std::shared_ptr<ReopenableFile> file;
  {
    const MutexLock lock(mutex_);
    if (unsynced_.empty()) return false;
    file = std::move(unsynced_.front());
    unsynced_.pop_front();
  }
  if (file->TryBeginUse()) {
    const DescriptorLease lease(*file);
    // If this fails, `file` stores the error and returns it from every later sync and write.
    file->Sync().IgnoreError();
  }
  CloseIfUnused(*file);
  return true;
}

void DescriptorCache::CloseIfUnused(const ReopenableFile& file) {
  FileDescriptor closed(-1);  // Closed after the lock has been released.
  const MutexLock lock(mutex_);
  const auto found = positions_.find(&file);
  if (found == positions_.end()) return;
  const Files::iterator position = found->second;
  if ((*position)->TryClose(closed)) RemoveLocked(position);
}

}  // namespace conclave
