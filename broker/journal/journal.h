#ifndef CONCLAVE_BROKER_JOURNAL_JOURNAL_H_
#define CONCLAVE_BROKER_JOURNAL_JOURNAL_H_

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/journal/journal_file_index.h"
#include "broker/journal/journal_format.h"
#include "common/base/executor/mutex.h"
#include "common/base/fs/file_system.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"
#include "common/data/metadata/shard_scope.h"

namespace conclave::journal {

// The journal of a data directory. It makes new records of many logs durable with one sync: the
// records are written to the segments of their logs and to the journal, and only the journal is
// synced. The segments are synced later, when the journal needs the space again. After a power
// loss, the next process appends the records that the segments have lost; see RecoveredJournal.
//
// The journal consists of a few files that are filled with zeros in advance and then overwritten in
// turn, because a sync is faster if the size of the file does not change. Write() returns false
// while there is no space, and the caller syncs the segments instead.
//
// Thread-safe. After the disk has failed, Write() and Truncate() always return that error.
class Journal {
 public:
  struct Options {
    // The size limits for one journal file. A file grows with the number of logs that it has
    // records of. A minimum of 0 switches the journal off.
    uint64_t min_file_bytes = uint64_t{1} << 20;
    uint64_t max_file_bytes = uint64_t{128} << 20;
  };

  // `fs` must outlive this object.
  Journal(FileSystem& fs, std::string directory, Options options)
      : fs_(fs), directory_(std::move(directory)), options_(options) {}

  // Deletes the files of earlier processes. Call this after all their records have been applied and
  // synced. Until then, Write() returns false.
  absl::Status Start();

  struct Records {
    PartitionId log;
    // The offset after the last record.
    Offset end;
    // Consecutive batches. The journal or the synced segments must have all records before them.
    std::string batches;
    // If this is true, the journal skips these records. The log sets it before it calls Truncate().
    std::shared_ptr<const std::atomic<bool>> is_void;
  };
  // Writes and syncs records. Returns false if there is no space; nothing is written then.
  absl::StatusOr<bool> Write(std::vector<Records> records);

  // Stores durably that the log now ends at `end`. The next process will not apply earlier records
  // at `end` or later. Call this before the segments of the log are changed. Does nothing if the
  // journal has no such records.
  absl::Status Truncate(const PartitionId& log, Offset end);

  // Reports that the segments of the log have all records below `end` durably, or that the log is
  // not needed any more.
  void SegmentsSynced(const PartitionId& log, Offset end);

  // Returns the next log of the shard whose segments must be synced, so that a file of the journal
  // can be overwritten. The calls spread the syncs over the time in which the current file fills.
  // Returns nullopt if no other log is due now.
  std::optional<PartitionId> NextLogToSync(const ShardScope& shard = {});

  // Returns true if AddFile() should run soon.
  bool NeedsFile() const;
  // Returns true if the journal needs more file space. Only one caller gets true, and must then
  // call AddFile().
  bool ClaimNewFile();
  // Creates another file, or lengthens one that is not in use. Takes up to a second, so call it on
  // an I/O thread, and only once at a time.
  absl::Status AddFile();

 private:
  struct JournalFile {
    std::unique_ptr<File> file;
    int number = 0;
    uint64_t size = 0;
    // The file position of the next write (JournalGroup).
    uint64_t position = kJournalBlockBytes;
    // The sequence numbers of the first and the last write (JournalGroup) in this file; 0 if the
    // file has no writes.
    uint64_t first_sequence = 0;
    uint64_t last_sequence = 0;
    // The total size of the writes in this file.
    uint64_t used_bytes = 0;
    // True if the next write is the first one since the file was reused.
    bool is_reused = false;
    // True while AddFile() lengthens the file, and while UseNextFile() prepares its use.
    bool is_taken = false;
    JournalFileIndex contents;
  };

  // Replaces the file `key` durably. Recovery then ignores everything that was written to the
  // journal with another key.
  absl::Status StoreKey(JournalKey key, const JournalFileSizes& sizes = {});
  // Stores the size of a journal file in the file named `key`, so that recovery can detect a
  // truncated file. Call this before the new space is used.
  absl::Status ListFile(int number, uint64_t size);
  absl::Status RemoveOldFiles();

  absl::StatusOr<bool> WriteGroup(v1::JournalGroup& group,
                                  const std::vector<v1::JournalOffset>& ends)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(write_mutex_);
  absl::StatusOr<bool> WriteToActive(const v1::JournalGroup& group,
                                     const std::vector<v1::JournalOffset>& ends)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(write_mutex_);
  void FillIn(v1::JournalGroup& group) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(write_mutex_);
  absl::StatusOr<bool> UseNextFile(uint64_t bytes) ABSL_EXCLUSIVE_LOCKS_REQUIRED(write_mutex_);

  absl::StatusOr<std::unique_ptr<JournalFile>> CreateFile(uint64_t size);
  absl::Status Add(std::unique_ptr<JournalFile> file);
  void UpdateMaxBytes();

  uint64_t FirstNeeded() const ABSL_EXCLUSIVE_LOCKS_REQUIRED(write_mutex_, mutex_);
  bool CanReuse(const JournalFile& file) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  JournalFile* FindUsableFile() const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  uint64_t WantedFileBytes() const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  FileSystem& fs_;
  const std::string directory_;
  const Options options_;

  // True from ClaimNewFile() until the end of AddFile().
  std::atomic<bool> is_adding_file_ = false;

  // Held while a JournalGroup is written and synced.
  Mutex write_mutex_;
  // The random number that is part of every checksum in this journal. Written under both
  // `write_mutex_` and `mutex_`, and read under either. No annotation can express that.
  JournalKey key_ = 0;
  uint64_t next_sequence_ ABSL_GUARDED_BY(write_mutex_) = 1;
  // The sequence number of the oldest write that recovery needs, as stored in the last
  // JournalGroup.
  uint64_t stored_first_needed_ ABSL_GUARDED_BY(write_mutex_) = 0;
  // The log end offsets and the truncations in the last write to the journal.
  v1::JournalGroup previous_ ABSL_GUARDED_BY(write_mutex_);
  absl::Status failure_ ABSL_GUARDED_BY(write_mutex_);

  // Held while ListFile() writes.
  Mutex list_mutex_;
  JournalFileSizes listed_ ABSL_GUARDED_BY(list_mutex_);

  // Held only for a short time. Protects `files_` and the state of each JournalFile, but not the
  // contents on disk.
  mutable Mutex mutex_;
  bool is_started_ ABSL_GUARDED_BY(mutex_) = false;
  std::vector<std::unique_ptr<JournalFile>> files_ ABSL_GUARDED_BY(mutex_);
  // The file that receives new writes; nullptr at first. Like `key_`, it is written under
  // both mutexes and read under either, so it has no annotation.
  JournalFile* active_ = nullptr;
  int last_file_number_ ABSL_GUARDED_BY(mutex_) = 0;
  // The greatest size of a file. Depends on the free space of the disk.
  uint64_t max_bytes_ ABSL_GUARDED_BY(mutex_) = options_.max_file_bytes;
};

}  // namespace conclave::journal

#endif  // CONCLAVE_BROKER_JOURNAL_JOURNAL_H_
