#ifndef CONCLAVE_COMMON_BASE_FS_SIM_FILE_SYSTEM_H_
#define CONCLAVE_COMMON_BASE_FS_SIM_FILE_SYSTEM_H_

#include <cstdint>
#include <limits>
#include <memory>
#include <string>

#include "common/base/clock/clock.h"
#include "common/base/fs/file_system.h"
#include "common/base/random/random.h"

namespace conclave {

// A simulated disk for tests, with files in memory. It knows which data would survive a power loss.
// Its behavior depends only on the calls and on the random numbers that it is given. Calls take no
// time; to simulate a slow sync, make the call later.
//
// All paths are relative to a root directory, which exists from the start. Injected faults return
// the same errors as PosixFileSystem.
class SimFileSystem : public FileSystem {
 public:
  struct Options {
    // Appends that exceed this total size fail with "No space left on device".
    uint64_t capacity_bytes = std::numeric_limits<uint64_t>::max();
    // The probability that a file has zeros in place of the unsynced bytes that it loses in a
    // crash. This happens on real file systems that store the new length of a file before its data.
    double zero_tails = 0;
    // The wall clock for LastWritten(). It must outlive this object. nullptr: the clock always
    // shows 1970.
    const Clock* clock = nullptr;
  };

  SimFileSystem();
  explicit SimFileSystem(Options options);
  ~SimFileSystem() override;

  absl::StatusOr<std::unique_ptr<File>> Open(const std::string& path, OpenMode mode) override;
  absl::Status CreateDirectory(const std::string& path) override;
  absl::Status SyncDirectory(const std::string& path) override;
  absl::Status SyncAll(const std::string& path) override;
  bool SupportsSyncAll(const std::string&) override { return true; }
  absl::Status Rename(const std::string& from, const std::string& to) override;
  absl::Status RemoveFile(const std::string& path) override;
  absl::Status RemoveDirectory(const std::string& path) override;
  absl::StatusOr<bool> Exists(const std::string& path) override;
  absl::StatusOr<uint64_t> FreeBytes(const std::string& path) override;
  std::string BootId() override;
  absl::StatusOr<std::vector<DirectoryEntry>> List(const std::string& path) override;
  absl::StatusOr<std::unique_ptr<FileLock>> Lock(const std::string& path) override;

  // Simulates a power loss. Synced data survives. Of the bytes that were appended to a file since
  // its last sync, a random number survives, from the beginning. Of the sectors that were
  // overwritten, a random selection survives. An unsynced truncation may or may not survive.
  // Unsynced changes of names survive in random combinations, but changes of the same name or file
  // keep their order. Open files become unusable, and all locks are released. Planned failures
  // (FailSync, FailAppend, StopAfter) are cancelled. Unreadable bytes and the limits of the
  // capacity and of open files stay.
  void Crash(Random& random);

  // Simulates the end of the process. All written data is kept. Open files become unusable, all
  // locks are released, and planned failures are cancelled.
  void KillProcess();

  // Injects a failure into the `nth` sync or write-back from now (1 is the next one). Syncs of
  // files, of directories and of the whole disk count. File contents that it should have synced do
  // not become durable, even if later syncs succeed, until they are written again. Linux behaves
  // the same way, because it marks pages that it could not write as clean. Names become durable
  // with the next successful sync.
  void FailSync(int nth);
  // Makes the `nth` append from now on fail without changing the file.
  void FailAppend(int nth);
  // Makes every append to a file whose name ends with `suffix` fail, also after a crash, while
  // syncs succeed. An empty `suffix` ends that.
  void FailAppendsTo(std::string suffix);
  void SetCapacity(uint64_t bytes);
  // Limits the number of files that are open at the same time, like the descriptor limit of a
  // process.
  void SetOpenFilesMax(size_t files);
  size_t open_files() const;
  // Changes bits of one byte on the disk. The file must exist and be longer than `offset`.
  void FlipBits(const std::string& path, uint64_t offset, uint8_t flipped_bits = 1);
  // Makes every read that includes this byte fail, as if a sector of the disk were defective. This
  // ends when the byte is truncated. The file must exist and be longer than `offset`.
  void MakeUnreadable(const std::string& path, uint64_t offset);

  // Stops the machine after `operations` more changes (writes, truncations, syncs, write-backs,
  // changes of names). After that every call fails until Crash() or KillProcess(). Tests use it to
  // crash at each step of an operation.
  void StopAfter(uint64_t operations);
  // Returns the number of writes, syncs and other modifying operations so far, as StopAfter()
  // counts them.
  uint64_t operations() const;
  // Returns the total size of all files in bytes.
  uint64_t used_bytes() const;
  // Returns how many bytes at the beginning of a file would certainly survive a crash. Returns 0 if
  // the name of the file might not survive.
  uint64_t DurableSize(const std::string& path) const;
  // Reads up to `length` bytes at `offset`, but only data that would certainly survive a crash.
  // Where the file was overwritten without a sync, returns the old bytes.
  std::string ReadDurable(const std::string& path, uint64_t offset, size_t length) const;

 private:
  class Disk;
  class SimFile;
  class SimLock;

  // The state of the simulated disk. It is shared with open files and locks, which may outlive this
  // object.
  const std::shared_ptr<Disk> disk_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_FS_SIM_FILE_SYSTEM_H_
