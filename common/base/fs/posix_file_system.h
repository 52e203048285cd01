#ifndef CONCLAVE_COMMON_BASE_FS_POSIX_FILE_SYSTEM_H_
#define CONCLAVE_COMMON_BASE_FS_POSIX_FILE_SYSTEM_H_

#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include "common/base/fs/file_system.h"
#include "common/base/metrics/duration_histogram.h"

namespace conclave {

class DescriptorCache;

// The files of the operating system.
//
// Any number of long-lived files can be in use (all open modes except kReadOnly and
// kCreateBriefly). If they need too many descriptors, the least recently used files are closed, and
// opened again by their paths when they are needed.
class PosixFileSystem : public FileSystem {
 public:
  // Chooses a limit of open files that leaves enough descriptors for connections and other work.
  // Call RaiseOpenFilesLimit() before.
  PosixFileSystem();
  // Long-lived files keep at most `max_descriptors` descriptors open.
  explicit PosixFileSystem(size_t max_descriptors);

  // Returns a file system for one of the process's `disks` data directories. Each such file system
  // gets an equal share of the file descriptors, and shares no thread. Its syncs count in
  // sync_durations() of this object.
  std::shared_ptr<PosixFileSystem> ForOneOf(size_t disks) const;

  // Makes this the file system of one data directory. Call it before other threads use this object.
  //
  // BootId() then includes the creation time of `directory`, if the disk stores it. A copy of the
  // directory may lack earlier writes, so it gets another id, as after a reboot.
  //
  // If the path later leads to another directory, such as an empty mount point, FreeBytes() and the
  // creation of files and directories return STORAGE_ERROR.
  void TieTo(const std::string& directory);

  // File::Reserve() does nothing unless this fraction of the disk stays free. The default is an
  // eighth. It applies to files that are opened after this call.
  void SetMinFreeShare(double share) { min_free_share_ = share; }

  absl::StatusOr<std::unique_ptr<File>> Open(const std::string& path, OpenMode mode) override;
  absl::Status CreateDirectory(const std::string& path) override;
  absl::Status SyncDirectory(const std::string& path) override;
  absl::Status SyncAll(const std::string& path) override;
  bool SupportsSyncAll(const std::string& path) override;
  absl::Status Rename(const std::string& from, const std::string& to) override;
  absl::Status RemoveFile(const std::string& path) override;
  absl::Status RemoveDirectory(const std::string& path) override;
  absl::StatusOr<bool> Exists(const std::string& path) override;
  absl::StatusOr<uint64_t> FreeBytes(const std::string& path) override;
  absl::StatusOr<Inodes> CountInodes(const std::string& path) override;
  std::string BootId() override;
  absl::StatusOr<std::vector<DirectoryEntry>> List(const std::string& path) override;
  absl::StatusOr<std::unique_ptr<FileLock>> Lock(const std::string& path) override;

  // How long the syncs of files have taken.
  const DurationHistogram& sync_durations() const { return *sync_durations_; }

 private:
  absl::Status CheckTie() const;

  const std::shared_ptr<DescriptorCache> descriptors_;
  std::shared_ptr<DurationHistogram> sync_durations_ = std::make_shared<DurationHistogram>();
  double min_free_share_ = 0.125;
  std::string boot_id_suffix_;
  // The path, the device and the inode of the data directory that was passed to TieTo(). The path
  // is empty before that call.
  std::string tied_path_;
  uint64_t tied_device_ = 0;
  uint64_t tied_inode_ = 0;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_FS_POSIX_FILE_SYSTEM_H_
