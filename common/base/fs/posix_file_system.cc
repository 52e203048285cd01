#include "common/base/fs/posix_file_system.h"

#include <dirent.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/magic.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/statvfs.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <optional>
#include <span>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/fs/descriptor_cache.h"
#include "common/base/fs/direct_writer.h"
#include "common/base/fs/posix_error.h"
#include "common/base/fs/reopenable_file.h"
#include "common/base/process/file_descriptor.h"
#include "common/base/process/open_files.h"

namespace conclave {
namespace {

// ReleaseReserved() does nothing if less than this much space is reserved.
constexpr uint64_t kMuchReserved = 256 << 10;
// The number of bytes that Rewrite() reads and writes at once. They fit into the processor's cache.
constexpr uint64_t kRewriteBytes = 256 << 10;
// The number of bytes that WriteBackInPieces() writes at once. A disk needs only milliseconds for
// them.
constexpr uint64_t kWriteBackBytes = 512 << 10;

class PosixFile : public File {
 public:
  PosixFile(std::shared_ptr<DescriptorCache> descriptors, std::shared_ptr<ReopenableFile> file,
            std::shared_ptr<DurationHistogram> sync_durations, uint64_t size, double min_free_share)
      : descriptors_(std::move(descriptors)),
        file_(std::move(file)),
        sync_durations_(std::move(sync_durations)),
        min_free_share_(min_free_share),
        size_(size) {}
  ~PosixFile() override { descriptors_->Release(std::move(file_), size_); }

  const std::string& path() const override { return file_->path(); }
  uint64_t size() const override { return size_; }

  absl::Status Append(const Buffer& bytes) override {
    ASSIGN_OR_RETURN(const auto lease, BeginChange());
    if (WasRemoved(lease.fd())) return IoError("append to", path(), ENOENT);
    std::vector<iovec> parts;
    parts.reserve(bytes.slices().size());
    for (const Slice& slice : bytes.slices()) {
      parts.push_back({const_cast<char*>(slice.data()), slice.size()});
    }
    const uint64_t start = size_;
    uint64_t at = start;
    for (size_t next = 0; next < parts.size();) {
      const int count = static_cast<int>(std::min<size_t>(parts.size() - next, IOV_MAX));
      const ssize_t written = pwritev(lease.fd(), &parts[next], count, static_cast<off_t>(at));
      if (written < 0) {
        if (errno == EINTR) continue;
        return UndoAppend(lease.fd(), start, errno);
      }
      at += static_cast<uint64_t>(written);
      next = Advance(parts, next, static_cast<size_t>(written));
    }
    size_ = at;
    return absl::OkStatus();
  }

  void Reserve(uint64_t bytes) override {
    const auto lease = descriptors_->Use(file_);
    // Reserve no space on a disk that is almost full, because others may need it sooner.
    struct statvfs disk;
    if (!lease.ok() || fstatvfs(lease->fd(), &disk) != 0) return;
    const auto min_free_blocks =
        static_cast<uint64_t>(static_cast<double>(disk.f_blocks) * min_free_share_);
    if (disk.f_bavail * disk.f_frsize < min_free_blocks * disk.f_frsize + bytes) return;
    fallocate(lease->fd(), FALLOC_FL_KEEP_SIZE, static_cast<off_t>(uint64_t{size_}),
              static_cast<off_t>(bytes));
  }

  void ReleaseReserved() override {
    const auto lease = descriptors_->Use(file_);
    struct stat info;
    const uint64_t size = size_;
    if (!lease.ok() || fstat(lease->fd(), &info) != 0) return;
    // A few blocks more than the size needs are no reserved space: the file system counts blocks
    // with its own metadata, too.
    if (static_cast<uint64_t>(info.st_blocks) * 512 < size + kMuchReserved) return;
    // Truncating the file to its current size releases the reserved space. It also changes the time
    // of the last write, which is restored here.
    if (ftruncate(lease->fd(), static_cast<off_t>(size)) == 0) {
      SetLastWritten(lease->fd(), info.st_mtim);
    }
  }

  absl::StatusOr<std::string> ReadAt(uint64_t offset, size_t length) const override {
    std::string bytes(length, '\0');
    ASSIGN_OR_RETURN(const size_t read, ReadInto(offset, bytes));
    bytes.resize(read);
    return bytes;
  }

  absl::StatusOr<Slice> ReadSlice(uint64_t offset, size_t length) const override {
    const std::shared_ptr<char[]> memory(new char[length]);
    ASSIGN_OR_RETURN(const size_t read, ReadInto(offset, {memory.get(), length}));
    return Slice(memory, memory.get(), read);
  }

  absl::Status Truncate(uint64_t size) override {
    ASSIGN_OR_RETURN(const auto lease, BeginChange());
    if (ftruncate(lease.fd(), static_cast<off_t>(size)) != 0) {
      return IoError("truncate", path(), errno);
    }
    size_ = size;
    return absl::OkStatus();
  }

  absl::Status Overwrite(uint64_t offset, const Buffer& bytes) override {
    ASSIGN_OR_RETURN(const auto lease, BeginChange());
    for (const Slice& slice : bytes.slices()) {
      RETURN_IF_ERROR(WriteOver(lease.fd(), offset, slice.view(), "overwrite"));
      offset += slice.size();
    }
    return absl::OkStatus();
  }

  absl::Status OverwriteAndSync(uint64_t offset, std::string bytes) override {
    const auto start = std::chrono::steady_clock::now();
    {
      ASSIGN_OR_RETURN(const auto lease, BeginChange());
      ASSIGN_OR_RETURN(const bool is_written, direct_.Write(lease.fd(), offset, bytes, path()));
      if (!is_written) RETURN_IF_ERROR(WriteOver(lease.fd(), offset, bytes, "overwrite"));
    }
    // A disk without a volatile cache does all its work during a direct write, so the time of the
    // write counts as a part of the sync.
    return SyncSince(start);
  }

  absl::Status Rewrite(uint64_t from) override {
    // This counts as a change even if nothing is left to rewrite: an earlier process may have
    // truncated the file without a sync.
    ASSIGN_OR_RETURN(const auto lease, BeginChange());
    struct stat info;
    if (fstat(lease.fd(), &info) != 0) return IoError("stat", path(), errno);
    for (uint64_t at = from; at < size_;) {
      ASSIGN_OR_RETURN(const auto bytes, ReadAt(at, std::min<uint64_t>(size_ - at, kRewriteBytes)));
      // Another process has truncated the file.
      if (bytes.empty()) return IoError("rewrite", path(), EIO);
      RETURN_IF_ERROR(WriteOver(lease.fd(), at, bytes, "rewrite"));
      at += bytes.size();
    }
    SetLastWritten(lease.fd(), info.st_mtim);
    return absl::OkStatus();
  }

  // The next four functions do not open the file if it is closed. It has no unsynced changes then,
  // unless a sync has failed.
  absl::Status Sync() override { return SyncSince(std::chrono::steady_clock::now()); }

  void BeginWriteback() override {
    if (const auto lease = UseIfOpen()) file_->BeginWriteback();
  }

  absl::Status WriteBackInPieces() override {
    const auto lease = UseIfOpen();
    if (!lease) return file_->sync_error();
    const uint64_t size = size_;
    // Leave the last, incomplete piece to Sync(). It is small, and more data may be appended to it.
    for (uint64_t at = synced_end_; at + kWriteBackBytes <= size; at += kWriteBackBytes) {
      RETURN_IF_ERROR(file_->WriteBack(at, kWriteBackBytes));
    }
    return absl::OkStatus();
  }

  absl::Status WriteBack() override {
    const auto lease = UseIfOpen();
    return lease ? file_->WriteBack(0, 0) : file_->sync_error();
  }

  absl::StatusOr<WallTime> LastWritten() const override {
    ASSIGN_OR_RETURN(const auto lease, descriptors_->Use(file_));
    struct stat info;
    if (fstat(lease.fd(), &info) != 0) return IoError("stat", path(), errno);
    return WallTime::FromUnixMillis(int64_t{info.st_mtim.tv_sec} * 1000 +
                                    info.st_mtim.tv_nsec / 1'000'000);
  }

 private:
  // Returns a lease for an operation that may change the file. Returns an error if a sync has
  // failed, because earlier changes may be lost.
  absl::StatusOr<DescriptorLease> BeginChange() {
    RETURN_IF_ERROR(file_->sync_error());
    auto lease = descriptors_->Use(file_);
    if (lease.ok()) lease->set_changes_file();
    return lease;
  }

  // Linux accepts writes to a file without a name, and discards them when the process ends. Some
  // file systems report no links for any file, so the path decides.
  bool WasRemoved(int fd) const {
    // Unlike fstat(), this call does not ask for the times of the file. After such a question,
    // Linux 6.13 and later update the inode at the next write.
    struct statx opened;
    if (statx(fd, "", AT_EMPTY_PATH, STATX_NLINK | STATX_INO, &opened) != 0) return false;
    struct stat named;
    return opened.stx_nlink == 0 &&
           (stat(path().c_str(), &named) != 0 || named.st_ino != opened.stx_ino);
  }

  absl::Status SyncSince(std::chrono::steady_clock::time_point start) {
    const uint64_t size = size_;
    const auto lease = UseIfOpen();
    if (!lease) return file_->sync_error();
    RETURN_IF_ERROR(file_->Sync());
    const std::chrono::nanoseconds taken = std::chrono::steady_clock::now() - start;
    sync_durations_->Add(Duration::Nanoseconds(taken.count()));
    synced_end_ = size;
    return absl::OkStatus();
  }

  // Returns the number of bytes read.
  absl::StatusOr<size_t> ReadInto(uint64_t offset, std::span<char> bytes) const {
    ASSIGN_OR_RETURN(const auto lease, descriptors_->Use(file_));
    size_t have = 0;
    while (have < bytes.size()) {
      const ssize_t n = pread(lease.fd(), bytes.data() + have, bytes.size() - have,
                              static_cast<off_t>(offset + have));
      if (n < 0) {
        if (errno == EINTR) continue;
        return IoError("read", path(), errno);
      }
      if (n == 0) break;
      have += static_cast<size_t>(n);
    }
    return have;
  }

  std::optional<DescriptorLease> UseIfOpen() {
    if (!file_->TryBeginUse()) return std::nullopt;
    return DescriptorLease(*file_);
  }

  // Skips the parts that the last `written` bytes have covered. Returns the index of the first part
  // with unwritten bytes.
  static size_t Advance(std::vector<iovec>& parts, size_t next, size_t written) {
    while (next < parts.size() && written >= parts[next].iov_len) {
      written -= parts[next].iov_len;
      ++next;
    }
    if (next < parts.size()) {
      parts[next].iov_base = static_cast<char*>(parts[next].iov_base) + written;
      parts[next].iov_len -= written;
    }
    return next;
  }

  static void SetLastWritten(int fd, const timespec& when) {
    const timespec times[2] = {{0, UTIME_OMIT}, when};
    futimens(fd, times);
  }

  // `operation` is only used in the error.
  absl::Status WriteOver(int fd, uint64_t at, std::string_view bytes, const char* operation) const {
    while (!bytes.empty()) {
      const ssize_t written = pwrite(fd, bytes.data(), bytes.size(), static_cast<off_t>(at));
      if (written < 0) {
        if (errno == EINTR) continue;
        return IoError(operation, path(), errno);
      }
      at += static_cast<uint64_t>(written);
      bytes.remove_prefix(static_cast<size_t>(written));
    }
    return absl::OkStatus();
  }

  absl::Status UndoAppend(int fd, uint64_t start, int error) const {
    const absl::Status failed = IoError("append to", path(), error);
    if (ftruncate(fd, static_cast<off_t>(start)) == 0) return failed;
    const int truncate_error = errno;
    return MakeError(v1::STORAGE_ERROR, std::string(failed.message()),
                     "; and the file could not be truncated to ", start,
                     " bytes: ", std::strerror(truncate_error));
  }

  const std::shared_ptr<DescriptorCache> descriptors_;
  std::shared_ptr<ReopenableFile> file_;
  const std::shared_ptr<DurationHistogram> sync_durations_;
  const double min_free_share_;
  DirectWriter direct_;
  std::atomic<uint64_t> size_;
  // The position after the last synced byte. After a truncation, this may be greater than the size
  // of the file, which does no harm.
  std::atomic<uint64_t> synced_end_ = 0;
};

class PosixLock : public FileLock {
 public:
  explicit PosixLock(FileDescriptor fd) : fd_(std::move(fd)) {}

 private:
  const FileDescriptor fd_;
};

int Flags(FileSystem::OpenMode mode) {
  switch (mode) {
    case FileSystem::OpenMode::kReadOnly:
      return O_RDONLY;
    case FileSystem::OpenMode::kExisting:
      return O_RDWR;
    case FileSystem::OpenMode::kCreate:
      return O_RDWR | O_CREAT;
    case FileSystem::OpenMode::kCreateNew:
    case FileSystem::OpenMode::kCreateBriefly:
      return O_RDWR | O_CREAT | O_EXCL;
  }
  return O_RDONLY;
}

// Reads a small file of the kernel, which reports no size.
absl::StatusOr<std::string> ReadFrom(const char* path) {
  const FileDescriptor fd(open(path, O_RDONLY | O_CLOEXEC));
  if (fd.get() < 0) return IoError("open", path, errno);
  char text[256];
  const ssize_t size = read(fd.get(), text, sizeof(text));
  if (size < 0) return IoError("read", path, errno);
  return std::string(text, static_cast<size_t>(size));
}

bool IsLongLived(FileSystem::OpenMode mode) {
  return mode == FileSystem::OpenMode::kExisting || mode == FileSystem::OpenMode::kCreate ||
         mode == FileSystem::OpenMode::kCreateNew;
}

}  // namespace

PosixFileSystem::PosixFileSystem() : PosixFileSystem(MaxLogDescriptors()) {}

PosixFileSystem::PosixFileSystem(size_t max_descriptors)
    : descriptors_(std::make_shared<DescriptorCache>(max_descriptors)) {}

std::shared_ptr<PosixFileSystem> PosixFileSystem::ForOneOf(size_t disks) const {
  auto fs = std::make_shared<PosixFileSystem>(std::max<size_t>(MaxLogDescriptors() / disks, 8));
  fs->sync_durations_ = sync_durations_;
  return fs;
}

absl::StatusOr<std::unique_ptr<File>> PosixFileSystem::Open(const std::string& path,
                                                            OpenMode mode) {
  if ((Flags(mode) & O_CREAT) != 0) RETURN_IF_ERROR(CheckTie());
  if (IsLongLived(mode)) descriptors_->MakeRoom();
  // O_NONBLOCK prevents waiting for the other end if the path is a named pipe. The flag has no
  // effect on files.
  FileDescriptor fd = descriptors_->Open(path, Flags(mode) | O_NONBLOCK);
  if (fd.get() < 0) return IoError("open", path, errno);
  ASSIGN_OR_RETURN(const auto info, ReadFileInfo(fd.get(), path));
  if (!info.is_regular) {
    return MakeError(v1::STORAGE_ERROR, "open ", path, ": it is not a regular file");
  }
  auto file = std::make_shared<ReopenableFile>(path, std::move(fd), info.identity);
  if (IsLongLived(mode)) descriptors_->Add(file);
  return std::make_unique<PosixFile>(descriptors_, std::move(file), sync_durations_, info.size,
                                     min_free_share_);
}

absl::Status PosixFileSystem::CreateDirectory(const std::string& path) {
  RETURN_IF_ERROR(CheckTie());
  if (mkdir(path.c_str(), 0755) == 0) return absl::OkStatus();
  const int error = errno;
  struct stat info;
  if (error == EEXIST && stat(path.c_str(), &info) == 0 && S_ISDIR(info.st_mode)) {
    return absl::OkStatus();
  }
  return IoError("make directory", path, error);
}

absl::Status PosixFileSystem::SyncDirectory(const std::string& path) {
  const FileDescriptor fd = descriptors_->Open(path, O_RDONLY | O_DIRECTORY);
  if (fd.get() < 0) return IoError("open directory", path, errno);
  if (fsync(fd.get()) != 0) return SyncError("sync directory", path, errno);
  return absl::OkStatus();
}

absl::Status PosixFileSystem::SyncAll(const std::string& path) {
  const FileDescriptor fd = descriptors_->Open(path, O_RDONLY | O_DIRECTORY);
  if (fd.get() < 0) return IoError("open directory", path, errno);
  if (syncfs(fd.get()) != 0) return SyncError("sync the disk of", path, errno);
  return absl::OkStatus();
}

// On some file systems, such as most of FUSE, syncfs() returns success without doing anything. On
// ext4 and XFS, it writes everything, commits the journal and flushes the disk.
bool PosixFileSystem::SupportsSyncAll(const std::string& path) {
  struct statfs info;
  if (statfs(path.c_str(), &info) != 0) return false;
  return info.f_type == EXT4_SUPER_MAGIC || info.f_type == XFS_SUPER_MAGIC;
}

absl::Status PosixFileSystem::Rename(const std::string& from, const std::string& to) {
  if (rename(from.c_str(), to.c_str()) == 0) return absl::OkStatus();
  const int error = errno;
  return IoError("rename", absl::StrCat(from, " to ", to), error);
}

absl::Status PosixFileSystem::RemoveFile(const std::string& path) {
  if (unlink(path.c_str()) == 0) return absl::OkStatus();
  return IoError("remove", path, errno);
}

absl::Status PosixFileSystem::RemoveDirectory(const std::string& path) {
  if (rmdir(path.c_str()) == 0) return absl::OkStatus();
  return IoError("remove directory", path, errno);
}

absl::StatusOr<bool> PosixFileSystem::Exists(const std::string& path) {
  struct stat info;
  if (stat(path.c_str(), &info) == 0) return true;
  if (errno == ENOENT || errno == ENOTDIR) return false;
  return IoError("stat", path, errno);
}

absl::StatusOr<uint64_t> PosixFileSystem::FreeBytes(const std::string& path) {
  RETURN_IF_ERROR(CheckTie());
  struct statvfs info;
  if (statvfs(path.c_str(), &info) != 0) return IoError("statvfs", path, errno);
  return uint64_t{info.f_bavail} * info.f_frsize;
}

absl::StatusOr<FileSystem::Inodes> PosixFileSystem::CountInodes(const std::string& path) {
  struct statvfs info;
  if (statvfs(path.c_str(), &info) != 0) return IoError("statvfs", path, errno);
  return Inodes{.total = info.f_files, .free = info.f_favail};
}

std::string PosixFileSystem::BootId() {
  auto text = ReadFrom("/proc/sys/kernel/random/boot_id");
  if (!text.ok()) return "";
  text->erase(text->find_last_not_of('\n') + 1);
  return *text + boot_id_suffix_;
}

absl::Status PosixFileSystem::CheckTie() const {
  if (tied_path_.empty()) return absl::OkStatus();
  struct stat now = {};
  if (stat(tied_path_.c_str(), &now) != 0 && errno != ENOENT)
    return IoError("stat", tied_path_, errno);
  if (now.st_dev == tied_device_ && now.st_ino == tied_inode_) return absl::OkStatus();
  return MakeError(v1::STORAGE_ERROR, tied_path_ +
                                          " was unmounted, moved or deleted while it was in use. "
                                          "Bring it back, and restart the broker");
}

void PosixFileSystem::TieTo(const std::string& directory) {
  if (struct stat now = {}; stat(directory.c_str(), &now) == 0) {
    tied_path_ = directory;
    tied_device_ = now.st_dev;
    tied_inode_ = now.st_ino;
  }
  struct statx info = {};
  const bool is_known = statx(AT_FDCWD, directory.c_str(), 0, STATX_BTIME, &info) == 0 &&
                        (info.stx_mask & STATX_BTIME) != 0;
  boot_id_suffix_ =
      is_known ? absl::StrCat("/", info.stx_btime.tv_sec, ".", info.stx_btime.tv_nsec) : "";
}

absl::StatusOr<std::vector<DirectoryEntry>> PosixFileSystem::List(const std::string& path) {
  struct Closer {
    void operator()(DIR* open) const { closedir(open); }
  };
  const std::unique_ptr<DIR, Closer> directory(opendir(path.c_str()));
  if (directory == nullptr) return IoError("list", path, errno);
  std::vector<DirectoryEntry> entries;
  for (;;) {
    errno = 0;
    const dirent* entry = readdir(directory.get());
    if (entry == nullptr) {
      if (errno != 0) return IoError("list", path, errno);
      break;
    }
    const std::string name = entry->d_name;
    if (name == "." || name == "..") continue;
    struct stat info;
    const std::string inner = JoinPath(path, name);
    // If a symbolic link is broken, return the link itself. It cannot be opened.
    if (stat(inner.c_str(), &info) != 0 && lstat(inner.c_str(), &info) != 0) {
      if (errno == ENOENT) continue;  // The file has been removed in the meantime.
      return IoError("stat", inner, errno);
    }
    entries.push_back({name, S_ISDIR(info.st_mode), static_cast<uint64_t>(info.st_size)});
  }
  std::sort(entries.begin(), entries.end(),
            [](const auto& a, const auto& b) { return a.name < b.name; });
  return entries;
}

absl::StatusOr<std::unique_ptr<FileLock>> PosixFileSystem::Lock(const std::string& path) {
  FileDescriptor fd = descriptors_->Open(path, O_RDWR | O_CREAT);
  if (fd.get() < 0) return IoError("open lock file", path, errno);
  // Locks of flock belong to the open file, so two locks in the same process exclude each other,
  // too.
  if (flock(fd.get(), LOCK_EX | LOCK_NB) != 0) {
    if (errno == EWOULDBLOCK) {
      return WithCause(
          MakeError(v1::STORAGE_ERROR, path,
                    " is locked: another process uses this directory; stop it first (fuser ", path,
                    " names it)"),
          v1::Error::LOCKED_BY_ANOTHER_PROCESS);
    }
    return IoError("lock", path, errno);
  }
  return std::make_unique<PosixLock>(std::move(fd));
}

}  // namespace conclave
