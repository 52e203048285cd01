#ifndef CONCLAVE_BROKER_LOG_PARTITION_LOG_H_
#define CONCLAVE_BROKER_LOG_PARTITION_LOG_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/journal/journal.h"
#include "broker/journal/recovered_journal.h"
#include "broker/log/changes/durability_tracker.h"
#include "broker/log/changes/file_change.h"
#include "broker/log/changes/log_config.h"
#include "broker/log/changes/log_files.h"
#include "broker/log/changes/log_loader.h"
#include "broker/log/changes/log_maintenance.h"
#include "broker/log/changes/log_sync.h"
#include "broker/log/changes/log_truncation.h"
#include "broker/log/changes/segment_budget.h"
#include "broker/log/checkpoints/compaction_state.h"
#include "broker/log/derived/derived_log_state.h"
#include "broker/log/derived/epoch_cache.h"
#include "broker/log/derived/producer_state.h"
#include "broker/log/derived/transaction_index.h"
#include "broker/log/log_reader.h"
#include "broker/log/log_tail_cache.h"
#include "broker/log/segments/closed_segment.h"
#include "broker/log/segments/log_damage.h"
#include "broker/log/segments/segment.h"
#include "common/base/buffer/buffer.h"
#include "common/base/fs/file_system.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/metadata/partition.h"
#include "common/data/record/batch_check.h"
#include "common/data/record/batch_header.h"

namespace conclave::log {

struct AppendResult {
  // The offset of the first appended record, and the offset after the last one.
  Offset base_offset;
  Offset next_offset;
  // True if the log already had the batch at these offsets. Nothing was appended.
  bool duplicate = false;
};

// The log of one partition: a sequence of segments, and the state that is derived from their
// batches (leader epochs and producers).
//
// Threads: use the log from one thread at a time. Work that waits for the disk has three steps: a
// Begin...() method returns a LogReader, a LogSync or a FileChange, which runs on any thread, and
// whose result is applied on the thread of the log. Methods that wait for the disk themselves say
// so.
//
// Offsets: log_start <= synced <= recoverable <= log_end. The log may start in the middle of a
// segment, or even of a batch. Records below the log start are not read any more, except for the
// rest of that batch. The log does not know the high watermark; callers pass it where it matters.
//
// Errors: STORAGE_ERROR if the disk fails, and a DamageError (see log_damage.h) if stored records
// cannot be read. If an append fails, no record of it is left in the segment, and the caller may
// retry when there is disk space. After a failed sync, the log refuses all appends, truncations and
// syncs, unless the error was OUT_OF_RESOURCES.
class PartitionLog {
 public:
  struct OpenOptions {
    LogConfig config;
    // The recovery point of this log from the file `recovery-points`; 0 for a new log.
    Offset recovery_point;
    // The high watermark of this log from the file `high-watermarks`. The segments and the journal
    // together had all records below it durably.
    Offset committed;
    // True if the previous process has closed this log, or if CreateFiles() has just created it.
    bool clean_stop = false;
    // The next four fields control the recovery of the log; LoadOptions explains them.
    bool no_torn_writes = false;
    std::string quarantine_directory;
    std::optional<Offset> bucket_end;
    std::function<void(const RecoveryProgress&)> progress;
    // Memory for the batches that this process appends as the leader; see LogTailCache. Must
    // outlive the log. nullptr: the log keeps no batches in memory.
    TailCacheBudget* tail_budget = nullptr;
    // Must outlive the log. nullptr: the log never postpones a roll.
    const SegmentBudget* segment_budget = nullptr;
    // The journal of the data directory, and the id of this log in the journal. nullptr: every sync
    // writes the segments.
    std::shared_ptr<journal::Journal> journal;
    PartitionId id;
    // The records of this log in the journal of the previous process; nullptr if there are none.
    // Open() appends those that the segments have lost, and syncs the segments. Must exist during
    // Open().
    const journal::RecoveredJournal::Log* journaled = nullptr;
  };

  // Creates the files of an empty log in a directory that has none. They are durable after the
  // directory has been synced. This is faster than Open() for many new logs, because a log that is
  // opened with clean_stop needs no sync of its own.
  static absl::Status CreateFiles(FileSystem& fs, const std::string& directory);

  // Opens the log in `directory`, or creates it. `fs` must outlive it.
  //
  // Returns a DamageError, and removes no records, if it finds damage below the recovery point.
  // With no_torn_writes, damage after the recovery point is an error, too; see LoadLog(). To accept
  // the loss, first remove the replica from the ISR. Then open the log again with clean_stop =
  // false, quarantine_directory set, and neither recovery_point nor committed above first_missing.
  // If the gap is not at the start of the log, the segments after it are moved to
  // quarantine_directory.
  static absl::StatusOr<std::unique_ptr<PartitionLog>> Open(FileSystem& fs, std::string directory,
                                                            OpenOptions options);

  const std::string& directory() const { return files_.directory; }
  // The log start and log end offsets. A truncation or a reset that a full disk has interrupted
  // counts as if it had completed.
  Offset log_start() const { return files_.log_start(); }
  Offset log_end() const { return files_.log_end(); }
  // The base offset of the batch that contains log_start(). It is log_start() if there is no such
  // batch or if its header cannot be read.
  Offset first_batch() const { return files_.unfinished_reset ? log_start() : files_.first_batch; }
  // The segments have all records below this offset durably. This value can be stored in
  // `recovery-points`.
  Offset synced_offset() const { return durability_.synced(); }
  // All records below this offset survive a crash or a power loss: they are in synced segments or
  // in the journal. They can be acknowledged.
  Offset recoverable_offset() const { return durability_.recoverable(); }
  // The leader epoch of the last record, even if retention has deleted that record. -1 if it is not
  // known.
  LeaderEpoch last_epoch() const;
  const EpochCache& epochs() const { return files_.derived->epochs(); }
  const ProducerState& producers() const { return files_.derived->producers(); }
  const TransactionIndex& transactions() const { return files_.derived->transactions(); }
  // A restart rebuilds the producers and the transactions from the batches after this offset.
  Offset producers_stored_through() const { return files_.derived->stored_through(); }
  // Removes the expired producers that have no open transaction, and returns their number.
  size_t ExpireProducers(const ProducerState::Expiry& expiry) {
    return files_.derived->ExpireProducers(expiry);
  }
  // Reports the high watermark, so that the transaction index can forget old markers.
  void MarkCommitted(Offset high_watermark) { files_.derived->MarkCommitted(high_watermark); }
  uint64_t size_bytes() const;
  // Returns the size of the segments that begin at `offset` or later.
  uint64_t BytesOfSegmentsFrom(Offset offset) const;
  // Estimates the size of the records from `offset` on. It assumes that all records of one segment
  // have the same size.
  uint64_t EstimateBytesFrom(Offset offset) const;
  // Returns the end of the oldest segment that has records at or after log_start().
  Offset EndOfOldestSegment() const;
  size_t segment_count() const { return files_.segments.size(); }
  // The base offset of the oldest segment.
  Offset oldest_segment() const { return files_.segments.front()->base_offset(); }
  // The base offset of the newest segment.
  Offset newest_segment() const { return files_.segments.back()->base_offset(); }
  // The number of times that all records were removed since the log was opened; see BeginReset().
  uint64_t resets() const { return files_.resets; }
  // The number of bytes that recovery has removed when the log was opened.
  uint64_t recovered_bytes_cut() const { return bytes_cut_; }
  // Damaged records that an earlier process has found and that this process could not read either
  // when it opened the log.
  const std::optional<LogDamage>& known_damage() const { return known_damage_; }
  // True while the stored high watermark may be from before a truncation or a reset of the log, and
  // thus beyond its end.
  bool truncation_announced() const { return files_.truncation_announced; }
  // The error of a failed sync or a failed reset, after which the log accepts no more changes. OK
  // if there was none.
  const absl::Status& failure() const { return durability_.failure(); }

  const LogConfig& config() const { return files_.config; }
  void SetConfig(const LogConfig& config) { files_.config = config; }

  // --- Append ---

  // Checks the sequence numbers of a batch (KIP-98). Call this before checking the minimum ISR,
  // because a duplicate must be acknowledged whatever the ISR is.
  SequenceCheck Classify(const BatchHeader& header) const { return producers().Classify(header); }

  // PrepareLeaderAppend() and PrepareFollowerAppend() check that an append with the same `now` will
  // not block on a FileChange, such as a roll. If it would, they request that change and return
  // false or nullopt. Finish the change, and try again. Never append while such a change is
  // running.
  bool PrepareLeaderAppend(const BatchHeader& header, size_t bytes, WallTime now);
  // Returns how many bytes of whole batches can be appended from the start of `run`, the leader's
  // batches. See ExpectRemovedTombstones() for `tombstones_removed_below`.
  std::optional<size_t> PrepareFollowerAppend(const Buffer& run, Offset tombstones_removed_below,
                                              WallTime now);

  // Appends a batch as the leader in `epoch`. The batch must have passed CheckProduced(), which
  // returned `header`. This sets the base offset and the leader epoch; everything else is stored as
  // it was sent. Returns a DamageError if the log has records of a later epoch, and the error
  // of Classify() if the sequence numbers are wrong. For a duplicate, returns the offsets of the
  // stored batch.
  absl::StatusOr<AppendResult> AppendAsLeader(const Buffer& batch, const BatchHeader& header,
                                              LeaderEpoch epoch, WallTime now);

  // Appends batches that were received from the leader. They must have passed CheckBatchRun(),
  // which returned `batches`. The first batch must begin at log_end(), each must follow the
  // previous one, and leader epochs must not decrease. Otherwise this returns CORRUPT_MESSAGE and
  // appends nothing. If the disk fails after some batches, log_end() shows how many were appended.
  absl::Status AppendAsFollower(const Buffer& run, std::span<const PlacedBatch> batches,
                                WallTime now);

  // --- Read ---

  // Reads whole batches, starting with the one that contains `from`. Returns only batches below
  // `limit`, which is the high watermark for consumers and the log end offset for followers.
  // Returns at most `max_bytes`, but at least one batch. The result is empty if the first batch
  // does not end at or below `limit`. The CRCs have been checked. Returns OFFSET_OUT_OF_RANGE if
  // `from` is not within [log_start, log_end], and NOT_READY during a truncation. Waits for the
  // disk.
  absl::StatusOr<LogRead> Read(Offset from, size_t max_bytes, Offset limit) const;

  // Returns the first record below `limit` whose timestamp is at least `timestamp_ms`; nullopt if
  // there is none. See SegmentView::FindTimestamp() for records that cannot be read. Waits for the
  // disk.
  absl::StatusOr<std::optional<TimestampedOffset>> FindTimestamp(int64_t timestamp_ms,
                                                                 Offset limit) const;

  // The following methods split Read() and FindTimestamp() into steps. Only the LogReader waits for
  // the disk.
  //
  // Reads batches like Read(), but only from memory. Returns nullopt if the records must be read
  // from the files.
  absl::StatusOr<std::optional<LogRead>> ReadFromMemory(Offset from, size_t max_bytes,
                                                        Offset limit) const;
  // Return a reader for LogReader::Read() or LogReader::FindTimestamp(), which must be called with
  // the same argument.
  absl::StatusOr<LogReader> BeginRead(Offset from, size_t max_bytes, Offset limit) const;
  absl::StatusOr<LogReader> BeginFindTimestamp(int64_t timestamp_ms, Offset limit) const;
  // Returns true if the result of the reader is still right. Returns false if the log was
  // truncated, or if the records were deleted or compacted meanwhile. The caller must then discard
  // the result, even if it is an error, and may read again. If the reader has found a wrong
  // index, this requests its repair.
  bool FinishRead(const LogReader& reader) const;

  // Returns the greatest leader epoch in the log that is not greater than `epoch`, and its end
  // offset (KIP-101, KIP-279). If there is none, returns epoch -1 and the start of the first epoch,
  // or the log end if no epoch is known.
  EpochEnd EndOfEpoch(LeaderEpoch epoch) const;

  // --- Changes of the files ---
  //
  // The Begin...() methods require that no other FileChange of this log is unfinished.

  // Removes all records at `offset` and later. If `offset` is in the middle of a batch, the whole
  // batch is removed. Does nothing if the log ends at or before `offset`. If `offset` is below the
  // log start or among compacted records, the log becomes empty and starts at 0. This can happen
  // only after an unclean election, when even committed records differ from the leader's.
  //
  // The getters describe the old log until the change is finished. synced_offset() then decreases
  // to the new log end if it was greater. A follower must not acknowledge its new position before
  // the next sync; NeedsSync() is true until then.
  FileChange BeginTruncation(Offset offset);

  // Removes all records. The log then starts and ends at `offset`, durably. A follower does this if
  // its log ends before the leader's log starts. `producers` is the leader's state of producers
  // whose batches the leader's log no longer has. `epoch_before` is the leader epoch of the record
  // before `offset`. The log remembers it unless a crash or a full disk interrupts the reset.
  FileChange BeginReset(Offset offset, ProducerState::Producers producers,
                        std::optional<LeaderEpoch> epoch_before = std::nullopt);

  // True while a truncation or a reset is unfinished.
  bool is_truncating() const { return running_ == FileChange::Kind::kTruncation; }
  // True if a full disk has interrupted a truncation, a reset or a replacement of segments. The
  // next maintenance continues it. Until then, the log takes no records and no other changes.
  bool IsInterrupted() const { return files_.IsInterrupted(); }

  // --- Maintenance ---
  //
  // These methods only request changes, which BeginMaintenance() then returns one by one. If a
  // change fails, the log does not try it again by itself.

  // Moves the log start to `offset`, or to synced_offset() if that is less. Never moves it
  // backwards. Segments that lie completely below it are deleted; if that includes the newest one,
  // a new segment is started first.
  void RemoveBefore(Offset offset);
  // Returns the log start offset that the retention settings require; see segment_ages.h.
  Offset RetentionStart(WallTime now, Offset high_watermark) const;
  // Starts a new segment if the newest one has reached the age `segment.ms`, and returns true then.
  // Call this regularly, so that it also happens in partitions without new records.
  bool RollIfAged(WallTime now);
  // Starts a new segment, unless the newest one is empty.
  void Roll() { maintenance_.RequestRoll(); }
  // Stores the leader epochs and the producers, if a new segment was started since the last time.
  // The next start then has less to read.
  void Checkpoint();
  // Call this after the recovery point has been stored durably. Removes the marker file of earlier
  // truncations, which is no longer needed.
  void RecoveryPointStored(Offset recovery_point);
  // Stores that a read has found damage at offset `at`, so that the next process checks it when it
  // opens the log.
  void RememberDamage(Offset at);
  // Releases disk space that was reserved for future records.
  void ReleaseReserved();
  // Releases the reserved disk space if nothing was appended since the previous call.
  void ReleaseReservedIfIdle();

  // Returns true if BeginMaintenance() may return a change.
  bool NeedsMaintenance() const {
    return failure().ok() && (IsInterrupted() || maintenance_.IsDue());
  }
  // Returns true if a requested maintenance change moves the log start.
  bool IsLogStartDue() const { return maintenance_.IsLogStartDue(); }
  // Returns true if a change waits until the records are synced in their segments.
  bool AwaitsSegmentSync() const { return maintenance_.AwaitsSync(); }
  std::optional<FileChange> BeginMaintenance();
  // Returns the next maintenance change that appends wait for, such as a roll; nullopt if there is
  // none.
  std::optional<FileChange> BeginForAppends();
  // Makes all requested changes, and the syncs that they need. Waits for the disk.
  absl::Status MaintainNow();

  // --- Compaction; CompactionPass does the work ---

  const CompactionState& compaction() const { return files_.compaction; }
  // Tombstones below this offset may be missing. If this offset moves past a reader's position, the
  // reader may miss the deletion of keys. The offset exceeds the log end while a follower copies a
  // compacted log.
  Offset tombstones_removed_below() const {
    return std::max(compaction().tombstones_removed_below, storing_removed_below_);
  }
  // Stores that the next appended batches may lack tombstones below `offset`, because the leader
  // has removed them. Waits for the disk unless PrepareFollowerAppend() has succeeded.
  absl::Status ExpectRemovedTombstones(Offset offset);
  // Returns the synced segments that end at or below `limit`, except for the newest segment.
  std::vector<ClosedSegment> ClosedSegments(Offset limit, WallTime now) const;

  // The following changes fail while IsInterrupted().
  //
  // Stores the compaction state durably.
  FileChange BeginCompactionStore(const CompactionState& state);
  // Creates a temporary segment for compaction in `*created`, and discards any earlier temporary
  // segment. The caller fills and syncs the new segment on any thread.
  FileChange BeginReplacementCreation(Offset base,
                                      std::shared_ptr<std::unique_ptr<Segment>> created);
  // Replaces the segments that have the offsets of `replacement`. They must lie below
  // compaction().end. If the disk is full, the log refuses reads of these offsets until it could
  // finish the replacement. Other disk errors may set failure().
  FileChange BeginReplacement(std::unique_ptr<Segment> replacement);
  // Deletes the files of the temporary segment of an abandoned compaction.
  FileChange BeginReplacementDiscard();

  // --- Durability ---

  // Returns true if the segments or the directory have changes that have not been synced, or if a
  // truncation or reset is not finished. The journal may have these changes.
  bool NeedsSync() const {
    return durability_.NeedsSync() || files_.unfinished_cut || files_.unfinished_reset;
  }
  bool SyncInFlight() const { return durability_.SyncInFlight(); }

  // Returns a sync that covers all changes so far. SyncInFlight() must be false, because only one
  // sync may run at a time. No truncation may be running. Waits for the disk if IsInterrupted().
  absl::StatusOr<LogSync> BeginSync();

  // Reports the result of a sync. Increases recoverable_offset() to the offset that it covers, and
  // after LogSync::Run() also synced_offset(). If the log was truncated while the sync was
  // running, the files must be synced again. If the sync has failed, this returns the error, and
  // the log refuses all further changes. After OUT_OF_RESOURCES, however, another sync may succeed.
  absl::Status FinishSync(const LogSync& sync, const absl::Status& result);

  // Runs a complete sync on this thread.
  absl::Status SyncNow();
  // Returns the work that must be done before the directory is moved away. It may run on any
  // thread, after the last FileChange, and does not need this object. With `must_sync`, it makes
  // all records durable in their segments, because the journal will not have them any more.
  FileChange::Work PrepareRemoval(bool must_sync);

  // Writes the indexes, the leader epochs and the producers, and syncs everything. Call it during a
  // clean shutdown. No sync or change may be running. Afterwards only getters may be called.
  absl::Status Close();
  // Returns true if Close() has to sync, because the log has changed since a clean stop.
  bool CloseNeedsSync() const { return durability_.has_changed() || NeedsSync(); }
  // These methods close the log in two steps that do not sync, so that many logs can share their
  // syncs. BeginClose() returns the changed files. Call File::WriteBack() for each, then
  // FileSystem::SyncAll(), then FinishClose(), and then SyncAll() again. After an error, the log is
  // not closed cleanly, and the next step must not be called.
  absl::StatusOr<std::vector<std::shared_ptr<File>>> BeginClose();
  absl::Status FinishClose();

 private:
  PartitionLog(FileSystem& fs, std::string directory, const OpenOptions& options);

  absl::Status Load(const OpenOptions& options);
  // Appends the journaled records that the segments do not have, and makes the log durable without
  // the journal.
  absl::Status ApplyJournal(const journal::RecoveredJournal::Log& journaled, bool accepts_loss);
  // Deletes the file with saved journal records after they have been appended to the log. If an
  // offset gap kept some records from being appended, moves the file to `quarantine_directory`
  // instead.
  absl::Status RemoveAppliedRecords(const journal::RecoveredJournal::Log& kept,
                                    const std::string& quarantine_directory);
  void FindKnownDamage();
  Segment& active() const { return files_.active(); }

  bool HoldsAppends() const {
    return running_ && running_ != FileChange::Kind::kOther &&
           running_ != FileChange::Kind::kLogStart;
  }
  // Returns true if the newest segment can grow by `bytes`, which are the batches from `first`
  // through `header`.
  bool HasRoomFor(const BatchHeader& first, const BatchHeader& header, size_t bytes,
                  WallTime now) const;
  // Requests a roll if the batch needs a new segment. Returns true in that case.
  bool RequestRollFor(const BatchHeader& header, size_t bytes, WallTime now);
  // Runs the file changes that must precede an append, such as a roll. Waits for the disk.
  absl::Status PrepareAppendNow();
  absl::Status AppendToActive(const Buffer& bytes, std::span<const BatchHeader> headers,
                              WallTime now);
  absl::Status CheckFollows(std::span<const PlacedBatch> batches) const;
  // Returns OK if the log may be changed. First completes an interrupted file change, which blocks
  // on disk I/O.
  absl::Status CheckWritable();
  absl::Status CheckReadable(Offset from) const;

  // Marks `change` as running until it is finished.
  FileChange Track(FileChange change);
  FileChange BeginCut(absl::AnyInvocable<absl::Status(LogTruncation&)> work);
  FileChange BeginSwap(Offset base, Offset end);
  FileChange ContinueInterrupted();
  // Returns nullopt if the log can be compacted now. Otherwise returns a FileChange that fails with
  // the reason.
  std::optional<FileChange> RefuseCompaction() const;
  // Writes the indexes of a changed log and marks everything that Close() has to sync.
  absl::Status FlushForClose();

  LogFiles files_;
  LogTailCache tail_;
  DurabilityTracker durability_;
  // The pending maintenance work. It is mutable because const reads can request the repair of an
  // index.
  mutable LogMaintenance maintenance_;
  // The kind of the unfinished change, if there is one.
  std::optional<FileChange::Kind> running_;
  // True while the running FileChange replaces segments.
  bool is_replacing_ = false;
  // The new value of tombstones_removed_below() while compaction is writing it to disk; otherwise
  // 0.
  Offset storing_removed_below_;
  uint64_t bytes_cut_ = 0;
  std::optional<LogDamage> known_damage_;
  // The log end offset at the last call of ReleaseReservedIfIdle().
  Offset end_at_last_release_;
  // The number of truncations and resets that have begun, even if they have failed.
  uint64_t truncations_ = 0;
};

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_PARTITION_LOG_H_
