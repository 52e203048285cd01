#ifndef CONCLAVE_BROKER_LOG_PARTITION_LOG_H_
#define CONCLAVE_BROKER_LOG_PARTITION_LOG_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/journal/journal.h"
#include "broker/journal/journaled_records.h"
#include "broker/log/closed_segment.h"
#include "broker/log/compaction_state.h"
#include "broker/log/derived_state.h"
#include "broker/log/epoch_cache.h"
#include "broker/log/log_damage.h"
#include "broker/log/log_durability.h"
#include "broker/log/log_loader.h"
#include "broker/log/log_sync.h"
#include "broker/log/log_tail.h"
#include "broker/log/producer_state.h"
#include "broker/log/segment.h"
#include "common/buffer/buffer.h"
#include "common/fs/file_system.h"
#include "common/metadata/partition.h"
#include "common/record/batch_check.h"
#include "common/record/batch_header.h"
#include "common/types/ids.h"
#include "common/types/time.h"

namespace conclave::log {

// The topic settings that a log needs: when to start a new segment, and how long to keep records.
// See common/config/topic_config.h.
struct LogConfig {
  int64_t segment_bytes = int64_t{1} << 30;
  Duration segment_age = Duration::Seconds(7 * 24 * 3600);
  int64_t index_interval_bytes = 4096;
  // The limits for the age and the size of the log. Absent: no limit.
  std::optional<Duration> retention_age;
  std::optional<int64_t> retention_bytes;
};

struct AppendResult {
  // The offset of the first appended record, and the offset after the last one.
  Offset base_offset;
  Offset next_offset;
  // True if the log already had the batch at these offsets. Nothing was appended.
  bool duplicate = false;
};

struct LogRead {
  // Whole batches; empty if there are none to return. The first batch may begin below the requested
  // offset.
  Buffer batches;
  // The offset at which the next read should continue.
  Offset next_offset;
};

// The log of one partition: a sequence of segments, and the state that is derived from their
// batches (leader epochs and producers).
//
// Threads: use the log from one thread at a time. Only a LogSync may run on another thread
// meanwhile. All other calls may block on disk I/O; truncation, reset, retention and Checkpoint()
// also sync.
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
    // See LoadOptions for these three fields.
    bool no_torn_writes = false;
    std::string quarantine_directory;
    std::function<void(const RecoveryProgress&)> progress;
    // Memory for the batches that this process appends as the leader; see LogTail. Must outlive the
    // log. nullptr: the log keeps no batches in memory.
    TailBudget* tail_budget = nullptr;
    // The journal of the data directory, and the id of this log in the journal. nullptr: every sync
    // writes the segments.
    std::shared_ptr<journal::Journal> journal;
    PartitionId id;
    // The records of this log in the journal of the previous process; nullptr if there are none.
    // Open() appends those that the segments have lost, and syncs the segments. Must exist during
    // Open().
    const journal::JournaledRecords::Log* journaled = nullptr;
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

  const std::string& directory() const { return directory_; }
  // The log start and log end offsets. They already include a truncation or a reset that could not
  // be finished because the disk was full.
  Offset log_start() const { return unfinished_reset_ ? unfinished_reset_->to : log_start_; }
  // Returns the base offset of the batch that contains log_start(). Returns log_start() if there is
  // no such batch or if its header cannot be read. May block on disk I/O.
  Offset first_batch() const;
  Offset log_end() const {
    if (unfinished_reset_) return unfinished_reset_->to;
    return unfinished_cut_.value_or(segments_.back()->next_offset());
  }
  // The segments have all records below this offset durably. After Checkpoint(), this value can be
  // stored in `recovery-points`.
  Offset synced_offset() const { return durability_.synced(); }
  // The next process has all records below this offset, even after a power loss: they are in synced
  // segments or in the journal. They can be acknowledged.
  Offset recoverable_offset() const { return durability_.recoverable(); }
  // The leader epoch of the last record, even if retention has deleted that record. -1 if it is not
  // known.
  LeaderEpoch last_epoch() const;
  const EpochCache& epochs() const { return derived_->epochs(); }
  const ProducerState& producers() const { return derived_->producers(); }
  uint64_t size_bytes() const;
  size_t segment_count() const { return segments_.size(); }
  // The base offset of the oldest segment.
  Offset oldest_segment() const { return segments_.front()->base_offset(); }
  // The base offset of the newest segment.
  Offset newest_segment() const { return segments_.back()->base_offset(); }
  // The number of times that all records were removed since the log was opened; see ResetTo().
  uint64_t resets() const { return resets_; }
  // The number of bytes that recovery has removed when the log was opened.
  uint64_t recovered_bytes_cut() const { return bytes_cut_; }
  // Damaged records that an earlier process has found and that this process could not read either
  // when it opened the log.
  const std::optional<LogDamage>& known_damage() const { return known_damage_; }
  // True while the stored high watermark may be from before a truncation or a reset of the log, and
  // thus beyond its end.
  bool truncation_announced() const { return truncation_announced_; }
  // Stores that a read has found damage at offset `at`, so that the next process checks it when it
  // opens the log.
  absl::Status RememberDamage(Offset at);
  // The error of a failed sync or a failed reset, after which the log accepts no more changes. OK
  // if there was none.
  const absl::Status& failure() const { return durability_.failure(); }

  const LogConfig& config() const { return config_; }
  void SetConfig(const LogConfig& config) { config_ = config; }

  // --- Append ---

  // Checks the sequence numbers of a batch (KIP-98). Call this before checking the minimum ISR,
  // because a duplicate must be acknowledged whatever the ISR is.
  Classification Classify(const BatchHeader& header) const { return producers().Classify(header); }

  // Appends a batch as the leader in `epoch`. The batch must have passed CheckProduced(), which
  // returned `header`. This sets the base offset and the leader epoch; everything else is stored as
  // it was sent. Returns FENCED_LEADER_EPOCH if the log has records of a later epoch, and the error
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
  // `from` is not within [log_start, log_end].
  absl::StatusOr<LogRead> Read(Offset from, size_t max_bytes, Offset limit) const;

  // Returns the first record below `limit` whose timestamp is at least `timestamp_ms`; nullopt if
  // there is none. See Segment::FindTimestamp() for records that cannot be read.
  absl::StatusOr<std::optional<TimestampedOffset>> FindTimestamp(int64_t timestamp_ms,
                                                                 Offset limit) const;

  // Returns the greatest leader epoch in the log that is not greater than `epoch`, and its end
  // offset (KIP-101, KIP-279). If there is none, returns epoch -1 and the start of the first epoch,
  // or the log end if no epoch is known.
  EpochEnd EndOfEpoch(LeaderEpoch epoch) const;

  // --- Truncate ---

  // Removes all records at `offset` and later. If `offset` is in the middle of a batch, the whole
  // batch is removed. Does nothing if the log ends at or before `offset`. If `offset` is below the
  // log start or among compacted records, the log becomes empty and starts at 0. This can happen
  // only after an unclean election, when even committed records differ from the leader's.
  //
  // synced_offset() decreases to the new log end if it was greater. A follower must not
  // acknowledge its new position before the truncation has been synced; NeedsSync() is true until
  // then.
  absl::Status TruncateTo(Offset offset);

  // Removes all records. The log then starts and ends at `offset`. A follower does this if its log
  // ends before the leader's log starts. `producers` is the leader's state of producers whose
  // batches the leader's log no longer has. The reset is durable when this returns. If the disk is
  // full, the log refuses all other changes until the reset could be finished.
  absl::Status ResetTo(Offset offset, const ProducerState::Producers& producers);

  // Moves the log start to `offset`, or to synced_offset() if that is less. Never moves it
  // backwards. The new log start is durable when this returns. Segments that lie completely below
  // it are deleted; if that includes the newest one, a new segment is started first. While a sync
  // is running, no segment is deleted; call this again later.
  absl::Status RemoveBefore(Offset offset);

  // Deletes the oldest segments if they are too old, or if the log is too large. Only segments that
  // end at or below `high_watermark` are deleted. If the newest segment must be deleted, a new one
  // is started first. Returns true if a segment was deleted. While a sync is running, nothing is
  // deleted.
  //
  // The age of a segment is the age of its greatest timestamp. If that timestamp is later than
  // `now`, or so small that it must be in seconds instead of milliseconds, the time of the last
  // write to the segment counts instead. Otherwise such a timestamp would keep the segment for
  // years, or delete it at once.
  absl::StatusOr<bool> ApplyRetention(WallTime now, Offset high_watermark);

  // Starts a new segment if the newest one has reached the age `segment.ms`. Call this regularly,
  // so that it also happens in partitions without new records.
  absl::Status RollIfAged(WallTime now);

  // --- Compaction; CompactionPass does the work ---

  const CompactionState& compaction() const { return compaction_; }
  // Tombstones below this offset may be missing. A reader that was below it before it increased may
  // miss the deletion of keys. It exceeds the log end while a follower copies a compacted log.
  Offset tombstones_removed_below() const { return compaction_.tombstones_removed_below; }
  // Stores that the next appended batches may lack tombstones below `offset`, because the leader
  // has removed them. Syncs if this changes tombstones_removed_below().
  absl::Status ExpectRemovedTombstones(Offset offset);
  // Stores the state durably.
  absl::Status StoreCompaction(const CompactionState& state);

  // Returns the synced segments that end at or below `limit`, except for the newest segment.
  std::vector<ClosedSegment> ClosedSegments(Offset limit, WallTime now) const;
  // Creates a temporary segment, which the caller fills and syncs on any thread.
  absl::StatusOr<std::unique_ptr<Segment>> CreateReplacement(Offset base);
  // Replaces the segments that have the offsets of `replacement`. They must lie below
  // compaction().end. If the disk is full, the log refuses changes, and reads of these offsets,
  // until it could finish the replacement. Other disk errors may set failure().
  absl::Status Replace(std::unique_ptr<Segment> replacement);
  // Deletes the files of a replacement that was not passed to Replace().
  absl::Status DiscardReplacement();

  // --- Durability ---

  // Returns true if the segments or the directory have changes that have not been synced, or if a
  // truncation or reset is not finished. The journal may have these changes.
  bool NeedsSync() const { return durability_.NeedsSync() || unfinished_cut_ || unfinished_reset_; }
  bool SyncInFlight() const { return durability_.SyncInFlight(); }

  // Returns a sync that covers all changes so far. SyncInFlight() must be false, because only one
  // sync may run at a time.
  absl::StatusOr<LogSync> BeginSync();

  // Reports the result of a sync. Increases recoverable_offset() to the offset that it covers, and
  // after LogSync::Run() also synced_offset(). If the log was truncated while the sync was
  // running, the files must be synced again. If the sync has failed, this returns the error, and
  // the log refuses all further changes. After OUT_OF_RESOURCES, however, another sync may succeed.
  absl::Status FinishSync(const LogSync& sync, const absl::Status& result);

  // Runs a complete sync on this thread.
  absl::Status SyncNow();
  // Makes all records durable in their segments, on this thread. Unlike SyncNow(), this may be
  // called during another sync. Call it before the log is moved away and kept, because the journal
  // will not have its records any more.
  absl::Status SyncBeforeRemoval() const;

  // Call this before storing synced_offset() as the recovery point. If a new segment was started
  // since the last write, writes the leader epochs and producer states to disk. This may include a
  // sync.
  absl::Status Checkpoint();
  // Call this after the recovery point has been stored durably. Removes the marker file of earlier
  // truncations, which is no longer needed.
  absl::Status RecoveryPointStored(Offset recovery_point);

  // Releases disk space that was reserved for future records.
  void ReleaseReserved() { active().ReleaseReserved(); }
  // Releases the reserved disk space if nothing was appended since the previous call.
  void ReleaseReservedIfIdle();

  // Writes the indexes, the leader epochs and the producers, and syncs everything. This is the
  // log's part of a clean stop. No sync may be running. Afterwards only getters may be called.
  absl::Status Close();
  // Returns true if Close() has to sync, because the log has changed since a clean stop.
  bool CloseNeedsSync() const { return durability_.has_changed() || NeedsSync(); }
  // The same as Close(), in two steps that do not sync, so that many logs can share their syncs.
  // BeginClose() returns the changed files. Call File::WriteBack() for each, then
  // FileSystem::SyncAll(), then FinishClose(), and then SyncAll() again. After an error, the log is
  // not closed cleanly, and the next step must not be called.
  absl::StatusOr<std::vector<std::shared_ptr<File>>> BeginClose();
  absl::Status FinishClose();

 private:
  PartitionLog(FileSystem& fs, std::string directory, const OpenOptions& options)
      : fs_(fs),
        directory_(std::move(directory)),
        config_(options.config),
        tail_(options.tail_budget),
        durability_(fs, directory_, options.journal, options.id) {}

  absl::Status Load(const OpenOptions& options);
  // Appends the journaled records that the segments do not have, and makes the log durable without
  // the journal.
  absl::Status ApplyJournal(const journal::JournaledRecords::Log& journaled, bool accepts_loss);
  // Removes kKeptRecordsFile after ApplyJournal() has appended its records. If a gap has prevented
  // this for some of them, moves the file to `quarantine_directory` instead.
  absl::Status RemoveAppliedRecords(const journal::JournaledRecords::Log& kept,
                                    const std::string& quarantine_directory);
  void FindKnownDamage();
  Segment& active() { return *segments_.back(); }
  size_t SegmentIndexOf(Offset offset) const;
  absl::Status RollFor(const BatchHeader& header, size_t bytes, WallTime now);
  bool IsActiveAged(WallTime now) const;
  absl::Status Roll();
  absl::Status AppendToActive(const Buffer& bytes, std::span<const BatchHeader> headers,
                              WallTime now);
  absl::Status CheckFollows(std::span<const PlacedBatch> batches) const;
  // Returns OK if the log may be changed. First finishes a truncation, a reset or a replacement of
  // segments that a disk error has interrupted.
  absl::Status CheckWritable();
  absl::Status FinishReplacement();
  // Returns OK unless an unfinished replacement may have deleted a segment at or after `from`.
  absl::Status CheckReadable(Offset from) const;
  void ForgetDamageFrom(Offset end);
  absl::Status Cut(Offset offset);
  absl::Status RemoveOldest(size_t count);
  bool IsTooOld(const Segment& segment, WallTime now) const;
  absl::Status ReplayProducers();
  absl::Status StoreDerived();
  // Writes the indexes of a changed log and marks everything that Close() has to sync.
  absl::Status FlushForClose();
  absl::Status SyncAndRequireAnother();

  FileSystem& fs_;
  const std::string directory_;
  LogConfig config_;
  std::vector<std::unique_ptr<Segment>> segments_;
  std::unique_ptr<DerivedState> derived_;
  LogTail tail_;
  LogDurability durability_;
  // The log start offset. Segments below it may still exist, because the log deletes no segment
  // while a sync is running.
  Offset log_start_;
  uint64_t bytes_cut_ = 0;
  std::vector<Offset> damaged_at_;
  std::optional<LogDamage> known_damage_;
  // True while the file `truncated-to` limits the recovery point of the next start.
  bool truncation_announced_ = false;
  // The log end offset at the last call of ReleaseReservedIfIdle().
  Offset end_at_last_release_;
  // The new log end of a truncation that has failed half way. It must be finished before any other
  // change.
  std::optional<Offset> unfinished_cut_;
  struct Reset {
    Offset to;
    ProducerState::Producers producers;
  };
  // A reset that was interrupted because the disk was full.
  std::optional<Reset> unfinished_reset_;
  uint64_t resets_ = 0;
  CompactionState compaction_;
  // The first offset and the end offset of segments whose replacement was interrupted.
  std::optional<std::pair<Offset, Offset>> unfinished_replacement_;
  bool replay_producers_ = false;
  // The time of the first append to the newest segment, if this process made it. Record timestamps
  // are used only if this is not set. Otherwise a producer that sends old data would start a new
  // segment with each batch.
  std::optional<WallTime> active_since_;
};

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_PARTITION_LOG_H_
