#ifndef CONCLAVE_COMMON_BASE_FS_FILE_SYSTEM_H_
#define CONCLAVE_COMMON_BASE_FS_FILE_SYSTEM_H_

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/buffer/buffer.h"
#include "common/base/types/time.h"

// The interface to the disk. Production code uses PosixFileSystem, simulations use SimFileSystem.
// Every call blocks until it is done. Call slow operations on a thread of their own.
//
// An error names the operation, the path and the reason that the operating system gave. It is a
// NotFoundError if the path does not exist. Its code is OUT_OF_RESOURCES if the disk is full or the
// limit of open files is reached, and STORAGE_ERROR otherwise. A sync that has failed is always a
// STORAGE_ERROR. Paths are absolute or relative to the working directory, with "/" as separator.
namespace conclave {

// An open file. Most files are written only at their end. size(), LastWritten(), the reads, Sync()
// and the three methods for writeback may be called from any thread. Call all others from one
// thread at a time.
//
// After the file was renamed or removed, only Sync() and the destructor are certain to work. Other
// calls can return a STORAGE_ERROR.
class File {
 public:
  // Closes the file without syncing it.
  virtual ~File() = default;

  virtual const std::string& path() const = 0;
  virtual uint64_t size() const = 0;

  // Appends bytes to the file; they are durable only after Sync(). If this fails, it truncates the
  // file to its previous size. If that fails, too, the error says so, and the file must not be used
  // any more.
  virtual absl::Status Append(const Buffer& bytes) = 0;

  // A hint that about `bytes` bytes will be appended. The file system may reserve disk space for
  // them, which makes the appends cheaper. This changes neither the size nor the contents of the
  // file. Errors are ignored; the appends will report them. Reserved space that is not used stays
  // reserved, even after the process has ended, until ReleaseReserved(), Truncate() or the removal
  // of the file.
  virtual void Reserve(uint64_t /*bytes*/) {}
  // Releases the disk space that Reserve() has reserved, unless it is very little. Does not change
  // LastWritten().
  virtual void ReleaseReserved() {}

  // Reads up to `length` bytes at `offset`. Returns fewer bytes only at the end of the file.
  virtual absl::StatusOr<std::string> ReadAt(uint64_t offset, size_t length) const = 0;

  // Reads up to `length` bytes at `offset`. It is faster than ReadAt() for large reads, because it
  // does not initialize the memory first.
  virtual absl::StatusOr<Slice> ReadSlice(uint64_t offset, size_t length) const;

  // Shortens the file to `size` bytes. The change is durable only after Sync().
  virtual absl::Status Truncate(uint64_t size) = 0;

  // Replaces the bytes that begin at `offset`. The range must lie within the file. The change is
  // durable only after Sync(). Until then, a crash can leave any mixture of old and new bytes.
  // Never truncate a file that is used in this way: SimFileSystem cannot simulate that.
  virtual absl::Status Overwrite(uint64_t offset, const Buffer& bytes) = 0;

  // Does Overwrite() and then Sync(). If the range consists of whole blocks of 4 KiB, the bytes may
  // bypass the page cache, which needs less processor time. No other call for this file may run
  // meanwhile. After OUT_OF_RESOURCES the file can still be used.
  virtual absl::Status OverwriteAndSync(uint64_t offset, std::string bytes);

  // Writes the bytes from offset `from` to the end of the file again, unchanged, so that the next
  // Sync() certainly writes them to disk. Needed after an earlier process has ended, because its
  // last sync may have failed. If Linux cannot write a page to disk, it keeps the page in memory:
  // reads still return the data, but later syncs skip it. A crash during this call does not damage
  // data that was durable. Does not change LastWritten().
  virtual absl::Status Rewrite(uint64_t from) = 0;

  // Makes all changes durable that were made to the file before the call. After an error, any
  // change since the last successful Sync() may be lost. A later success does not prove that the
  // data of the failed call was written. The caller must therefore stop using the file; the next
  // process can repair it with Rewrite().
  virtual absl::Status Sync() = 0;

  // A hint that Sync() will be called soon, so that the operating system can begin to write. Makes
  // nothing durable. Errors are ignored; Sync() will report them.
  virtual void BeginWriteback() {}

  // Writes new data to disk in small pieces, so that other users of the disk wait only for
  // milliseconds. Call it before a Sync() for which nobody is waiting. Blocks. Makes nothing
  // durable. An error has the same meaning as an error of Sync().
  virtual absl::Status WriteBackInPieces() { return absl::OkStatus(); }

  // Writes all new data to disk and waits for it. The data is durable only after a following
  // FileSystem::SyncAll(). An error has the same meaning as an error of Sync().
  virtual absl::Status WriteBack() = 0;

  // Returns the time of the last write, by the wall clock of the machine. The clock may have been
  // wrong, and a copy of the file may have another time. After a power loss, it may be an older
  // time.
  virtual absl::StatusOr<WallTime> LastWritten() const = 0;
};

// A lock that keeps other processes from using a directory. It is held for as long as this object
// exists. The operating system releases it when the process ends, even after a crash.
class FileLock {
 public:
  virtual ~FileLock() = default;
};

struct DirectoryEntry {
  std::string name;
  bool is_directory = false;
  uint64_t size = 0;
};

// Thread-safe.
class FileSystem {
 public:
  virtual ~FileSystem() = default;

  enum class OpenMode {
    kReadOnly,
    // Opens an existing file for reading and writing.
    kExisting,
    // Opens a file for reading and writing, and creates it if necessary. The name of a new file is
    // durable only after SyncDirectory().
    kCreate,
    // Creates a new file. Returns an error if it already exists.
    kCreateNew,
    // Creates a new file like kCreateNew, which the caller closes again at once. Such a file may
    // use one of the spare file descriptors, which long-lived files must not use.
    kCreateBriefly,
  };
  virtual absl::StatusOr<std::unique_ptr<File>> Open(const std::string& path, OpenMode mode) = 0;

  // Creates one directory in an existing parent directory. Succeeds if it already exists.
  virtual absl::Status CreateDirectory(const std::string& path) = 0;

  // Makes all changes of names in the directory durable: files that were created, renamed or
  // removed before the call. OUT_OF_RESOURCES means that the directory could not be opened, so no
  // sync was attempted.
  virtual absl::Status SyncDirectory(const std::string& path) = 0;

  // Makes everything durable that was written to the disk of the directory `path` before the call:
  // the contents of files, and the names in all directories. For thousands of files, this is much
  // faster than a sync for each. It also waits for the data that other programs have written to
  // this disk, and may return an error that concerns only their files.
  //
  // Call File::WriteBack() on every changed file before. Only that call reports reliably that the
  // data of the file could not be written. After an error, nothing may be assumed to be durable.
  virtual absl::Status SyncAll(const std::string& path) = 0;
  // Returns true if the disk of the directory `path` can make all its files durable with one
  // SyncAll(). Otherwise the files and directories must be synced one by one.
  virtual bool SupportsSyncAll(const std::string& path) = 0;

  // Renames a file or a directory, and replaces `to` atomically. After a crash, `to` is either the
  // old or the new one. The change is durable after SyncDirectory().
  virtual absl::Status Rename(const std::string& from, const std::string& to) = 0;

  // Returns NotFoundError if the file does not exist.
  virtual absl::Status RemoveFile(const std::string& path) = 0;
  // Removes an empty directory.
  virtual absl::Status RemoveDirectory(const std::string& path) = 0;

  virtual absl::StatusOr<bool> Exists(const std::string& path) = 0;

  // Returns the number of bytes that can still be written to the disk that holds the directory
  // `path`.
  virtual absl::StatusOr<uint64_t> FreeBytes(const std::string& path) = 0;

  // Each file and directory needs one inode. `total` is 0 if the disk has no limit for them.
  struct Inodes {
    uint64_t total = 0;
    uint64_t free = 0;
  };
  // Returns the inodes of the disk that holds the directory `path`.
  virtual absl::StatusOr<Inodes> CountInodes(const std::string& /*path*/) { return Inodes{}; }

  // Returns an id that changes with every boot of the machine. As long as it is the same,
  // everything that earlier processes have written is still there, synced or not. Empty: unknown.
  virtual std::string BootId() = 0;

  // Returns the entries sorted by name, without "." and "..".
  virtual absl::StatusOr<std::vector<DirectoryEntry>> List(const std::string& path) = 0;

  // Locks the file at `path`, and creates it if necessary. Returns an error at once if it is
  // already locked, by another process or by this one.
  virtual absl::StatusOr<std::unique_ptr<FileLock>> Lock(const std::string& path) = 0;
};

// Returns the contents of a file. Returns an error if it is larger than `limit_bytes`, which
// protects against damaged or foreign files.
absl::StatusOr<std::string> ReadWholeFile(FileSystem& fs, const std::string& path,
                                          uint64_t limit_bytes);

// The suffix of temporary files, which WriteFileAtomically() renames when they are complete.
inline constexpr char kTemporarySuffix[] = ".new";

// Writes `bytes` to the temporary file of `path`, but does not sync it. After it was synced, rename
// it to `path` with UseTemporaryFile().
absl::StatusOr<std::unique_ptr<File>> WriteTemporaryFile(FileSystem& fs, const std::string& path,
                                                         std::string_view bytes);
// Renames the temporary file of `path` to `path`. This is durable after SyncDirectory().
absl::Status UseTemporaryFile(FileSystem& fs, const std::string& path);

// Writes a whole file atomically and durably: after a crash, it has either its old or its new
// contents. This creates a temporary file, syncs it, renames it, and syncs the directory.
absl::Status WriteFileAtomically(FileSystem& fs, const std::string& path, std::string_view bytes);

// Creates a directory and all missing directories above it, durably.
absl::Status CreateDirectories(FileSystem& fs, const std::string& path);

// Joins "a/b" and "c" to "a/b/c".
std::string JoinPath(const std::string& directory, const std::string& name);
// Returns the directory of a path: "a/b" for "a/b/c", "." for "c", "/" for "/c".
std::string ParentPath(const std::string& path);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_FS_FILE_SYSTEM_H_
