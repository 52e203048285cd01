#ifndef CONCLAVE_COMMON_BASE_FS_DESCRIPTOR_CACHE_H_
#define CONCLAVE_COMMON_BASE_FS_DESCRIPTOR_CACHE_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <limits>
#include <list>
#include <memory>
#include <string>
#include <thread>
#include <unordered_map>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/status/statusor.h"
#include "common/base/executor/cond_var.h"
#include "common/base/executor/mutex.h"
#include "common/base/fs/reopenable_file.h"
#include "common/base/process/file_descriptor.h"

namespace conclave {

// Limits the number of descriptors that long-lived files keep open, so that a process can use more
// files than it may have open. When there are too many, the cache closes the one that was not used
// for the longest time, approximately. The next use opens the file again by its path.
//
// Files with unsynced changes need a sync before they can be closed. The cache's background thread
// syncs them. Meanwhile the cache closes files that need no sync. A caller waits for a sync only if
// all unused files need one and the limit has been reached. Thread-safe.
class DescriptorCache {
 public:
  // `limit` is the maximum number of open files. The cache exceeds it only while more files are in
  // use at the same time, or while several threads open files.
  explicit DescriptorCache(size_t limit);
  ~DescriptorCache();

  // Opens a file like open(2), which also describes `flags`. If the process has no free descriptor,
  // this closes other files and tries again. After an error, the result is -1 and errno is set.
  FileDescriptor Open(const std::string& path, int flags);

  // Closes files until the limit allows one more open file. Call this before a file is opened for
  // Add().
  void MakeRoom();
  // Adds an open file. From now on, the cache may close its descriptor.
  void Add(std::shared_ptr<ReopenableFile> file);
  // The owner of a file must release it with this call, even if the file was not added. If the file
  // is large and has been deleted, the thread of the cache closes it, because the kernel then frees
  // its blocks and may wait for the disk.
  void Release(std::shared_ptr<ReopenableFile> file, uint64_t size);

  // Returns a lease of the file's descriptor. Opens the file if it is closed. Returns a
  // STORAGE_ERROR if the path does not exist any more or leads to another file, and
  // OUT_OF_RESOURCES if no descriptor is free.
  absl::StatusOr<DescriptorLease> Use(const std::shared_ptr<ReopenableFile>& file);

 private:
  using Files = std::list<std::shared_ptr<ReopenableFile>>;

  absl::StatusOr<DescriptorLease> Reopen(const std::shared_ptr<ReopenableFile>& file);
  size_t OpenFiles();
  // Closes the least recently used file that needs no sync. Passes files that need a sync to the
  // background thread. Returns false if there is no file to close among the `max_checks` oldest
  // ones.
  bool CloseOne(size_t max_checks = std::numeric_limits<size_t>::max());
  // Syncs and closes one file from the queue `unsynced_`. Returns false if there is no such file.
  bool SyncAndCloseOne();
  // Closes the file if it is still open and nobody uses it.
  void CloseIfUnused(const ReopenableFile& file);
  void RunSyncs();

  void AddLocked(std::shared_ptr<ReopenableFile> file) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void RemoveLocked(Files::iterator position) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void WakeThread() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void RequestSync(const std::shared_ptr<ReopenableFile>& file)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  const size_t limit_;
  // The number of open files at which the cache begins to close files. It is below `limit_`, so
  // that the thread has time to sync files before callers must wait for a sync.
  const size_t target_;

  Mutex mutex_;
  // The open files, approximately in the order of their last use, the latest first. A use does not
  // move a file. CloseOne() searches from the back, and moves the files that it keeps to the front.
  Files open_ ABSL_GUARDED_BY(mutex_);
  std::unordered_map<const ReopenableFile*, Files::iterator> positions_ ABSL_GUARDED_BY(mutex_);
  // The files that must be synced so that they can be closed.
  std::deque<std::shared_ptr<ReopenableFile>> unsynced_ ABSL_GUARDED_BY(mutex_);
  // The deleted files that the background thread must close.
  std::vector<std::shared_ptr<ReopenableFile>> deleted_ ABSL_GUARDED_BY(mutex_);
  CondVar sync_requested_;
  bool stopping_ ABSL_GUARDED_BY(mutex_) = false;
  // The background thread that syncs and closes files. It starts when it is first needed.
  std::thread thread_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_FS_DESCRIPTOR_CACHE_H_
