#ifndef CONCLAVE_BROKER_LOG_CHANGES_DURABILITY_TRACKER_H_
#define CONCLAVE_BROKER_LOG_CHANGES_DURABILITY_TRACKER_H_

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "broker/journal/journal.h"
#include "broker/log/changes/log_sync.h"
#include "broker/log/changes/unsynced_tail_buffer.h"
#include "broker/log/segments/segment.h"
#include "common/base/buffer/buffer.h"
#include "common/base/fs/file_system.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"

namespace conclave::log {

// Knows which changes of a log a power loss could undo, and creates the syncs that prevent this.
// Not thread-safe.
class DurabilityTracker {
 public:
  using Segments = std::vector<std::unique_ptr<Segment>>;

  // `journal` may be nullptr. `log` identifies the log in the journal.
  DurabilityTracker(FileSystem& fs, std::string directory,
                    std::shared_ptr<journal::Journal> journal, const PartitionId& log)
      : fs_(fs), directory_(std::move(directory)), journal_(std::move(journal)), log_(log) {}
  DurabilityTracker(const DurabilityTracker&) = delete;
  DurabilityTracker& operator=(const DurabilityTracker&) = delete;
  // Stops a running sync from writing to the journal. Its stale records could otherwise end up in a
  // new log of the same partition.
  ~DurabilityTracker() {
    if (is_sync_void_ != nullptr) is_sync_void_->store(true);
  }

  const std::shared_ptr<journal::Journal>& journal() const { return journal_; }
  const PartitionId& log() const { return log_; }

  // All records below synced() are synced in their segments. After a crash, the log still has all
  // records below recoverable(), from the segments or from the journal.
  Offset synced() const { return synced_; }
  Offset recoverable() const { return recoverable_.offset; }

  // True if segments or the directory have changes for the next BeginSync(). The journal may
  // already have the new records.
  bool NeedsSync() const { return !dirty_.empty() || is_directory_dirty_; }
  bool SyncInFlight() const { return sync_in_flight_; }
  // False if no segment has needed a sync since Opened().
  bool has_changed() const { return has_changed_; }

  // Returns the files that need a sync.
  std::vector<std::shared_ptr<File>> ChangedFiles(const Segments& segments) const;

  // The error of a failed sync or a failed reset, after which the log accepts no more changes. OK
  // if there was none.
  const absl::Status& failure() const { return failure_; }
  void Fail(const absl::Status& failure) { failure_ = failure; }

  // --- Changes of the log

  // The log was opened. Its records below `synced` are durable.
  void Opened(Offset synced, const Segments& segments);
  // Marks a segment as changed, so that the next sync covers it. Call this before an append or a
  // truncation, because even a failed one may change the file. With `with_indexes`, the sync also
  // covers the index files.
  void SegmentChanged(Offset base, bool with_indexes);
  // Forgets the changes of segments that are not among the `remaining` ones.
  void SegmentsRemoved(const Segments& remaining);
  void DirectoryChanged() { is_directory_dirty_ = true; }
  // Reports that `batches` were appended to the newest segment.
  void Appended(const Segment& newest, const Buffer& batches);
  // Excludes later appends from the running sync. Call this when an append has failed or a new
  // segment was started.
  void EndOfRunningSync() { appended_.reset(); }
  // Keeps the running sync from advancing the durable offsets. Call this before a truncation or a
  // reset begins.
  void IgnoreRunningSync();
  // Reports a truncation, and lowers the durable offsets to at most `end`.
  void Truncated(Offset end);
  // Reports that a reset has replaced all segments by a new one that begins at `start`, and has
  // synced it.
  void Reset(Offset start);
  // Reports that all changes of the log are synced in its segments.
  void AllSynced(const Segments& segments);

  // --- Syncs

  // BeginSync() creates a sync for all changes so far, and FinishSync() applies its result; see
  // PartitionLog.
  LogSync BeginSync(const Segments& segments);
  absl::Status FinishSync(const LogSync& sync, const absl::Status& result,
                          const Segments& segments);

 private:
  static LogPosition EndOf(const Segment& newest) {
    return {newest.next_offset(), newest.base_offset(), newest.size_bytes()};
  }
  void SetSynced(const LogPosition& end);
  // Marks the files of `sync` as changed again, because they still need a sync: this one wrote only
  // to the journal, was not attempted, or was running when the log was truncated.
  void RestoreChanges(const LogSync& sync, const Segments& segments);

  FileSystem& fs_;
  const std::string directory_;
  const std::shared_ptr<journal::Journal> journal_;
  const PartitionId log_;

  Offset synced_;
  LogPosition recoverable_;
  // False if `recoverable_` has only a valid offset, but no valid segment and byte position.
  bool is_position_known_ = false;
  bool has_changed_ = false;
  // The base offsets of segments that need a sync, and whether their index files need it, too.
  std::map<Offset, bool> dirty_;
  bool is_directory_dirty_ = false;

  bool sync_in_flight_ = false;
  // The log end, shared with the pending sync. So the sync also covers appends between BeginSync()
  // and the start of its disk I/O. nullptr if the sync does not include the newest segment, or if
  // an append has failed or a new segment was started since.
  std::shared_ptr<LogEndDuringSync> appended_;
  // Set to true when the log is truncated during a sync. The journal then does not write the
  // records that the sync has read.
  std::shared_ptr<std::atomic<bool>> is_sync_void_;
  // Caches the unsynced records for the next write to the journal. It is filled only if the last
  // sync has used the journal.
  const std::shared_ptr<UnsyncedTailBuffer> unsynced_ =
      std::make_shared<UnsyncedTailBuffer>(LogSync::kMaxJournaledBytes);
  bool copies_records_ = false;
  // Increases with each truncation and each reset.
  uint64_t generation_ = 0;
  absl::Status failure_;
};

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_CHANGES_DURABILITY_TRACKER_H_
