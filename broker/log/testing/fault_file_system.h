#ifndef CONCLAVE_BROKER_LOG_TESTING_FAULT_FILE_SYSTEM_H_
#define CONCLAVE_BROKER_LOG_TESTING_FAULT_FILE_SYSTEM_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/fs/file_system.h"
#include "common/base/random/random.h"
#include "common/base/types/time.h"

namespace conclave::log {

// A file system in memory that loses unsynced data in a crash. The seed decides which unsynced
// bytes and names survive: none, all, or a part, with zeros where space was allocated but not
// written. For single-threaded tests. Files that were opened before a crash must not be used after
// it.
class FaultFileSystem : public FileSystem {
 public:
  explicit FaultFileSystem(uint64_t seed) : random_(seed) {}

  // The number of writes, truncations, syncs and changes of names so far.
  uint64_t operations() const { return operations_; }
  // Makes all operations fail after `count` more, as if the process had died. The last write may be
  // partial.
  void DieAfter(uint64_t count) { die_at_ = operations_ + count; }
  // Simulates a power loss. Afterwards operations succeed again.
  void Crash();

  // While this is set, appends fail without changing anything.
  void SetDiskFull(bool full) { disk_full_ = full; }
  // After this number of appends, all others fail because the disk is full. nullopt: no limit.
  void SetAppendsLeft(std::optional<int> appends) { appends_left_ = appends; }
  // After this number of opened files and synced directories, no file descriptor is free. nullopt:
  // no limit.
  void SetOpensLeft(std::optional<int> opens) { opens_left_ = opens; }
  // Makes the next sync of a file fail.
  void FailNextSync() { fail_next_sync_ = true; }
  uint64_t syncs() const { return syncs_; }
  // Sets the time for all following writes.
  void SetWallTime(WallTime now) { wall_now_ = now; }

  // Changes the contents of a file directly and durably, to simulate damage.
  void Change(const std::string& path, const std::function<void(std::string&)>& change);
  std::string Contents(const std::string& path) const;
  void Erase(const std::string& path);
  std::vector<std::string> Paths() const;

  absl::StatusOr<std::unique_ptr<File>> Open(const std::string& path, OpenMode mode) override;
  absl::Status CreateDirectory(const std::string& path) override;
  absl::Status SyncDirectory(const std::string& path) override;
  absl::Status SyncAll(const std::string& path) override;
  bool SupportsSyncAll(const std::string&) override { return true; }
  absl::Status Rename(const std::string& from, const std::string& to) override;
  absl::Status RemoveFile(const std::string& path) override;
  absl::Status RemoveDirectory(const std::string& path) override;
  absl::StatusOr<bool> Exists(const std::string& path) override;
  absl::StatusOr<uint64_t> FreeBytes(const std::string&) override { return UINT64_MAX; }
  std::string BootId() override { return ""; }
  absl::StatusOr<std::vector<DirectoryEntry>> List(const std::string& path) override;
  absl::StatusOr<std::unique_ptr<FileLock>> Lock(const std::string& path) override;

 private:
  friend class FaultFile;

  struct Inode {
    std::string now;
    std::string synced;
    WallTime last_written;
    // True for a file whose bytes are replaced in place, such as the journal.
    bool is_overwritten = false;
  };
  using Names = std::map<std::string, std::shared_ptr<Inode>>;
  // A change of names that is not synced yet.
  struct Pending {
    std::string directory;
    std::function<void(Names&)> apply;
  };

  // Counts an operation. Returns an error if the process has died.
  absl::Status Operate(const std::string& path);
  absl::Status TakeDescriptor(const std::string& path);
  void ChangeNames(const std::string& path, std::function<void(Names&)> change);
  std::string Survivor(const Inode& inode);

  Random random_;
  Names names_;
  Names synced_names_;
  std::vector<Pending> pending_;
  std::set<std::string> directories_;
  uint64_t operations_ = 0;
  uint64_t syncs_ = 0;
  std::optional<uint64_t> die_at_;
  WallTime wall_now_;
  std::optional<int> opens_left_;
  std::optional<int> appends_left_;
  bool disk_full_ = false;
  bool fail_next_sync_ = false;
};

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_TESTING_FAULT_FILE_SYSTEM_H_
