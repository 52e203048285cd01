#ifndef CONCLAVE_RAFT_STORAGE_ROCKSDB_LOG_STORAGE_H_
#define CONCLAVE_RAFT_STORAGE_ROCKSDB_LOG_STORAGE_H_

#include <functional>
#include <memory>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/metrics/duration_histogram.h"
#include "raft/core/bootstrap.h"
#include "raft/storage/log_storage.h"

namespace rocksdb {
class Env;
}

namespace conclave::raft {

// Stores the Raft log in a RocksDB directory; docs/formats.md describes the keys. Each Append is
// one write batch and one sync of RocksDB's write-ahead log (WAL).
//
// Opening a damaged database fails; nothing is repaired by truncation. The only exception is an
// incomplete record at the very end of the WAL. A crash during a write leaves such a record, and
// its contents were never acknowledged.
//
// Some damage looks exactly like such an incomplete record. It is not detected, and acknowledged
// batches are lost:
// - A damaged length in the header of the last WAL record, if the record then seems to reach beyond
//   the end of the file. (A batch of more than 32 KiB has several records.) Damage to any other
//   byte of the record is detected by its checksum.
// - Zeros from the start of a record to the end of the file. A file system may show zeros after a
//   crash if it had extended the file but not yet written the data.
// - A newest WAL file that is missing, or that was truncated at any byte.
//
// All of this damage reaches the end of the file. Any damage before the last complete record is
// detected, even where RocksDB itself would silently drop the records after it (see tail_check.h).
class RocksDbLogStorage : public LogStorage {
 public:
  // Create() builds the database in `path` + kTemporarySuffix and renames it when it is complete.
  // After a crash this directory may remain; the next Create() removes it.
  static constexpr char kTemporarySuffix[] = ".new";

  // Creates a database that contains `initial`. The parent directory must exist. After a crash the
  // database is either complete or does not exist. If `path` already has a database with exactly
  // this state, Create changes nothing and returns OK. If it has any other data, Create changes
  // nothing and returns FailedPrecondition. `env` is for tests; null means the operating system's
  // file system.
  static absl::Status Create(const std::string& path, const RecoveredState& initial,
                             rocksdb::Env* env = nullptr);

  // Opens a database that Create() made. Returns STORAGE_ERROR with the path and the damage if the
  // database is damaged.
  static absl::StatusOr<std::unique_ptr<RocksDbLogStorage>> Open(const std::string& path,
                                                                 rocksdb::Env* env = nullptr);
  // Opens the database for inspection, without writing to the disk. If a node is using the database
  // at the same time, the latest entries may be missing. Append must not be called.
  static absl::StatusOr<std::unique_ptr<RocksDbLogStorage>> OpenReadOnly(
      const std::string& path, rocksdb::Env* env = nullptr);

  ~RocksDbLogStorage() override;

  // Returns the complete contents of the database. Must be called once, before Append. Returns an
  // error if a value is damaged or an entry is missing, including the first one after those that
  // were removed. The result has no snapshot.
  absl::StatusOr<RecoveredState> Load();

  absl::Status Append(const std::vector<Write>& writes) override;
  // How long the calls of Append() have taken. Thread-safe.
  const DurationHistogram& sync_durations() const { return sync_durations_; }

 private:
  class Impl;
  explicit RocksDbLogStorage(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
  DurationHistogram sync_durations_;
};

}  // namespace conclave::raft

#endif  // CONCLAVE_RAFT_STORAGE_ROCKSDB_LOG_STORAGE_H_
