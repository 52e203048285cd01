// A library that is preloaded into a process and writes a journal of everything that the process
// has synced. After the process was killed, tests/powerloss/power_loss.py removes all other data,
// which simulates a power loss.
//
// CONCLAVE_SYNC_JOURNAL is the path of the journal, on the same disk as the data. Lines:
//     F <inode> <size>            a file was synced; its first <size> bytes are durable
//     T <inode> <size>            a file is being truncated to <size>
//     D <inode> <name>/<inode>... a directory was synced; it has these entries
//     R <inode>                   a directory is being removed
//     O <inode> <offset> <length> <position>
//                                 bytes are being overwritten; the old ones are in the file
//                                 <journal>.old, at this position
//
// CONCLAVE_SYNC_DELAY_US makes every sync take at least this long, and lets only one sync run at a
// time. CONCLAVE_SYNC_LOCK is a file that all processes with the same slow disk share.
//
// Before a file is deleted or replaced, it gets another name beside the journal. Its removal may
// not be durable, and its inode number must not be used again.
//
// Data that is written through a mapping is not tracked. Its last contents count as durable. While
// a file is being synced, no other thread may overwrite it.
#include <dirent.h>
#include <dlfcn.h>
#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <memory>
#include <mutex>
#include <span>
#include <string>
#include <thread>

namespace {

template <class Function>
Function Next(const char* name) {
  void* const symbol = dlsym(RTLD_NEXT, name);
  if (symbol == nullptr) {
    std::fprintf(stderr, "sync_journal: libc has no %s\n", name);
    std::abort();
  }
  return reinterpret_cast<Function>(symbol);
}

const char* JournalPath() { return std::getenv("CONCLAVE_SYNC_JOURNAL"); }

int Journal() {
  static const int fd = [] {
    const char* const path = JournalPath();
    return path == nullptr ? -1 : open(path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0644);
  }();
  return fd;
}

// Writes the line with one system call, so that lines of several threads do not mix. The process
// ends if the journal cannot be written, because all results would be worthless.
void WriteLine(std::string line) {
  if (Journal() < 0) return;
  line += '\n';
  if (write(Journal(), line.data(), line.size()) != static_cast<ssize_t>(line.size())) {
    std::perror("sync_journal: the journal cannot be written");
    std::abort();
  }
}

std::string Number(uint64_t value) { return std::to_string(value); }

std::string Entries(int directory) {
  std::string entries;
  // Opens the directory again, because reading it must not move the position of the descriptor.
  const int fd = openat(directory, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  DIR* const stream = fd < 0 ? nullptr : fdopendir(fd);
  if (stream == nullptr) {
    std::perror("sync_journal: a directory cannot be listed");
    std::abort();
  }
  while (const dirent* entry = readdir(stream)) {
    if (std::strcmp(entry->d_name, ".") == 0 || std::strcmp(entry->d_name, "..") == 0) continue;
    entries += std::string(" ") + entry->d_name + "/" + Number(entry->d_ino);
  }
  closedir(stream);
  return entries;
}

// Reads the size before the sync begins. Only this data is certainly durable after the sync.
std::string DurableAfterSync(int fd) {
  struct stat found;
  if (fstat(fd, &found) != 0) return "";
  if (S_ISDIR(found.st_mode)) return "D " + Number(found.st_ino) + Entries(fd);
  if (!S_ISREG(found.st_mode)) return "";
  return "F " + Number(found.st_ino) + " " + Number(static_cast<uint64_t>(found.st_size));
}

// A disk that is slower than the real one.
class SlowDisk {
 public:
  SlowDisk() {
    static const char* const delay = std::getenv("CONCLAVE_SYNC_DELAY_US");
    static const char* const lock = std::getenv("CONCLAVE_SYNC_LOCK");
    if (delay == nullptr || lock == nullptr) return;
    // Each thread needs a descriptor of its own, because the lock belongs to it.
    thread_local const int fd = open(lock, O_RDWR | O_CREAT | O_CLOEXEC, 0644);
    fd_ = fd;
    flock(fd_, LOCK_EX);
    end_ = std::chrono::steady_clock::now() + std::chrono::microseconds(std::atol(delay));
  }
  ~SlowDisk() {
    if (fd_ < 0) return;
    std::this_thread::sleep_until(end_);
    flock(fd_, LOCK_UN);
  }

 private:
  int fd_ = -1;
  std::chrono::steady_clock::time_point end_;
};

int RunSync(int fd, int (*sync)(int)) {
  const SlowDisk disk;
  return sync(fd);
}

int Synced(int fd, int (*sync)(int)) {
  const std::string covered = JournalPath() == nullptr ? "" : DurableAfterSync(fd);
  const int result = RunSync(fd, sync);
  const int error = errno;
  if (result == 0 && !covered.empty()) WriteLine(covered);
  errno = error;
  return result;
}

void NoteCut(ino_t inode, off_t size) {
  WriteLine("T " + Number(inode) + " " + Number(static_cast<uint64_t>(size)));
}

void KeepInode(int directory, const char* path) {
  const char* const journal = JournalPath();
  struct stat found;
  if (journal == nullptr || fstatat(directory, path, &found, AT_SYMLINK_NOFOLLOW) != 0) return;
  if (!S_ISREG(found.st_mode)) return;
  const std::string kept = std::string(journal) + ".kept." + Number(found.st_ino);
  if (linkat(directory, path, AT_FDCWD, kept.c_str(), 0) == 0 || errno == EEXIST) return;
  // The file is on another disk, which is not tracked.
  if (errno == EXDEV) return;
  std::perror("sync_journal: a file cannot be kept");
  std::abort();
}

// Keeps the old bytes of a file that is overwritten.
void KeepOldBytes(int fd, size_t length, off_t offset) {
  static std::mutex mutex;
  const char* const journal = JournalPath();
  struct stat found;
  if (journal == nullptr || fstat(fd, &found) != 0 || !S_ISREG(found.st_mode)) return;
  if (offset >= found.st_size) return;
  // The memory is aligned, because the descriptor may have the flag O_DIRECT.
  constexpr size_t kAlignment = 4096;
  length = std::min(length, static_cast<size_t>(found.st_size - offset));
  const std::unique_ptr<char, decltype(&std::free)> memory(
      static_cast<char*>(std::aligned_alloc(kAlignment, (length / kAlignment + 1) * kAlignment)),
      &std::free);
  const std::span<char> old(memory.get(), length);
  const std::lock_guard lock(mutex);
  static const int kept = open((std::string(journal) + ".old").c_str(),
                               O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0644);
  const off_t position = lseek(kept, 0, SEEK_END);
  const auto size = static_cast<ssize_t>(old.size());
  if (pread(fd, old.data(), old.size(), offset) != size ||
      write(kept, old.data(), old.size()) != size) {
    std::perror("sync_journal: overwritten bytes cannot be kept");
    std::abort();
  }
  WriteLine("O " + Number(found.st_ino) + " " + Number(static_cast<uint64_t>(offset)) + " " +
            Number(old.size()) + " " + Number(static_cast<uint64_t>(position)));
}

void NoteRemoval(int directory, const char* path) {
  struct stat found;
  if (fstatat(directory, path, &found, AT_SYMLINK_NOFOLLOW) == 0 && S_ISDIR(found.st_mode)) {
    WriteLine("R " + Number(found.st_ino));
  }
}

}  // namespace

extern "C" {

int fsync(int fd) {
  static const auto next = Next<int (*)(int)>("fsync");
  return Synced(fd, next);
}

int fdatasync(int fd) {
  static const auto next = Next<int (*)(int)>("fdatasync");
  return Synced(fd, next);
}

ssize_t pwrite(int fd, const void* data, size_t length, off_t offset) {
  static const auto next = Next<ssize_t (*)(int, const void*, size_t, off_t)>("pwrite");
  KeepOldBytes(fd, length, offset);
  return next(fd, data, length, offset);
}

ssize_t pwrite64(int fd, const void* data, size_t length, off64_t offset) {
  return pwrite(fd, data, length, offset);
}

int syncfs(int fd) noexcept {
  static const auto next = Next<int (*)(int)>("syncfs");
  return RunSync(fd, next);
}

int ftruncate(int fd, off_t size) noexcept {
  static const auto next = Next<int (*)(int, off_t)>("ftruncate");
  struct stat found;
  if (fstat(fd, &found) == 0 && S_ISREG(found.st_mode)) NoteCut(found.st_ino, size);
  return next(fd, size);
}

int ftruncate64(int fd, off64_t size) noexcept { return ftruncate(fd, size); }

int truncate(const char* path, off_t size) noexcept {
  static const auto next = Next<int (*)(const char*, off_t)>("truncate");
  struct stat found;
  if (stat(path, &found) == 0 && S_ISREG(found.st_mode)) NoteCut(found.st_ino, size);
  return next(path, size);
}

int unlink(const char* path) noexcept {
  static const auto next = Next<int (*)(const char*)>("unlink");
  KeepInode(AT_FDCWD, path);
  return next(path);
}

int unlinkat(int directory, const char* path, int flags) noexcept {
  static const auto next = Next<int (*)(int, const char*, int)>("unlinkat");
  if ((flags & AT_REMOVEDIR) != 0) {
    NoteRemoval(directory, path);
  } else {
    KeepInode(directory, path);
  }
  return next(directory, path, flags);
}

int remove(const char* path) noexcept {
  static const auto next = Next<int (*)(const char*)>("remove");
  KeepInode(AT_FDCWD, path);
  NoteRemoval(AT_FDCWD, path);
  return next(path);
}

int rmdir(const char* path) noexcept {
  static const auto next = Next<int (*)(const char*)>("rmdir");
  NoteRemoval(AT_FDCWD, path);
  return next(path);
}

int rename(const char* from, const char* to) noexcept {
  static const auto next = Next<int (*)(const char*, const char*)>("rename");
  KeepInode(AT_FDCWD, to);
  return next(from, to);
}

int renameat(int from_directory, const char* from, int to_directory, const char* to) noexcept {
  static const auto next = Next<int (*)(int, const char*, int, const char*)>("renameat");
  KeepInode(to_directory, to);
  return next(from_directory, from, to_directory, to);
}

}  // extern "C"
