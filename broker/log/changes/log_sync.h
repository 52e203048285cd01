#ifndef CONCLAVE_BROKER_LOG_CHANGES_LOG_SYNC_H_
#define CONCLAVE_BROKER_LOG_CHANGES_LOG_SYNC_H_

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/journal/journal.h"
#include "broker/log/changes/unsynced_tail_buffer.h"
#include "common/base/executor/mutex.h"
#include "common/base/fs/file_system.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/metadata/partition.h"

namespace conclave::log {

// A position between two batches of a log.
struct LogPosition {
  Offset offset;
  // The base offset of the segment, and the position in its file.
  Offset segment;
  uint64_t byte = 0;
};

// The log end, shared with a queued sync so that the sync also covers later appends. Thread-safe.
class LogEndDuringSync {
 public:
  explicit LogEndDuringSync(const LogPosition& end) : end_(end) {}

  void Set(const LogPosition& end) {
    const MutexLock lock(mutex_);
    end_ = end;
  }
  LogPosition Get() const {
    const MutexLock lock(mutex_);
    return end_;
  }

 private:
  mutable Mutex mutex_;
  LogPosition end_ ABSL_GUARDED_BY(mutex_);
};

// One sync of a partition's log. PartitionLog::BeginSync() creates it on the thread of the log.
// RunInJournal() or Run() executes it on any thread, and PartitionLog::FinishSync() reports the
// result on the thread of the log. The sync shares ownership of the files, so the log may append,
// truncate or delete segments in the meantime.
class LogSync {
 public:
  // If a log has more bytes of new records than this, it skips the journal and syncs its segments.
  // Writing the records to the journal, too, would take longer than that sync.
  static constexpr uint64_t kMaxJournaledBytes = 64 << 10;

  // Writes the new records of several logs to the journal of their data directory, and syncs them
  // together. Skips logs whose segments must be synced, or that have more than `max_bytes` of new
  // records; is_in_journal() is false for them, and they need Run(). Returns the result for the
  // logs that were not skipped.
  static absl::Status RunInJournal(std::span<LogSync* const> syncs,
                                   uint64_t max_bytes = kMaxJournaledBytes);

  // Syncs all files, and then the directory if it has new names. Blocks. Call this only once. After
  // an error, nothing may be assumed to be durable, and a retry would prove nothing. The exception
  // is OUT_OF_RESOURCES, which means that no file descriptor was free; another sync may succeed
  // then.
  absl::Status Run();
  // Tells the disk to start writing. Call this before Run() if other syncs run first. Makes nothing
  // durable.
  void BeginWriteback() const;

  // A low-priority sync, for which nobody waits. Run() then takes longer but lets others use the
  // disk in between.
  bool low_priority() const { return low_priority_; }
  void set_low_priority(bool low_priority) { low_priority_ = low_priority; }
  // When the disk finished the sync. A busy shard learns of that later.
  MonotonicTime finished_at() const { return finished_at_; }
  void set_finished_at(MonotonicTime time) { finished_at_ = time; }
  // True if RunInJournal() may be used: the caller needs durable records, but not synced segment
  // files. False by default.
  bool may_use_journal() const { return may_use_journal_; }
  void set_may_use_journal(bool may_use_journal) { may_use_journal_ = may_use_journal; }
  // True if the new records are in the journal, and the segments still need a sync.
  bool is_in_journal() const { return is_in_journal_; }

  // The log end offset that the sync covers. Before the sync runs, this is the log end at the time
  // of BeginSync(). Afterwards it includes everything that was appended before the sync began.
  Offset covers() const { return covers_.offset; }
  // Returns the size of the records that the sync has made durable, or 0 if it is not known.
  uint64_t new_bytes() const { return newest_ == nullptr ? 0 : covers_.byte - new_from_; }
  size_t files() const { return files_.size(); }

 private:
  friend class DurabilityTracker;

  LogSync(FileSystem& fs, std::string directory) : fs_(&fs), directory_(std::move(directory)) {}

  // Writes the new records of the first `syncs` to the journal, as many as fit into one write.
  // Returns the number of handled syncs; 0 if the journal has no space.
  static absl::StatusOr<size_t> RunSomeInJournal(std::span<LogSync* const> syncs,
                                                 uint64_t max_bytes);
  // Returns the new records if they can be written to the journal.
  std::optional<journal::Journal::Records> TakeNewRecords(uint64_t max_bytes);

  FileSystem* fs_;
  std::string directory_;
  bool low_priority_ = false;
  MonotonicTime finished_at_;
  bool sync_directory_ = false;
  std::vector<std::shared_ptr<File>> files_;
  LogPosition covers_;
  // The log end after appends since BeginSync(). nullptr if the sync does not include the newest
  // segment.
  std::shared_ptr<const LogEndDuringSync> appended_;
  // The number of truncations and resets of the log when this was created.
  uint64_t generation_ = 0;
  // The base offsets of the segments whose files this syncs, and whether it includes their index
  // files.
  std::vector<std::pair<Offset, bool>> segments_;

  // The journal for the new records; nullptr if the log has none, or if its new records cannot be
  // written to the journal.
  std::shared_ptr<journal::Journal> journal_;
  PartitionId log_;
  // The file with the new records, and the position of the first one.
  std::shared_ptr<File> newest_;
  uint64_t new_from_ = 0;
  // This copy in memory usually has the new records, so that the file need not be read.
  std::shared_ptr<UnsyncedTailBuffer> unsynced_;
  // Becomes true if the log is truncated. The journal then skips the records of this sync.
  std::shared_ptr<const std::atomic<bool>> is_void_;
  bool may_use_journal_ = false;
  bool is_in_journal_ = false;
};

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_CHANGES_LOG_SYNC_H_
