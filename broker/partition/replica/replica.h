#ifndef CONCLAVE_BROKER_PARTITION_REPLICA_REPLICA_H_
#define CONCLAVE_BROKER_PARTITION_REPLICA_REPLICA_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/log/changes/file_change.h"
#include "broker/log/changes/log_sync.h"
#include "broker/log/partition_log.h"
#include "broker/log/segments/log_damage.h"
#include "broker/log/small_files/partition_file.h"
#include "broker/partition/disk/file_work_queue.h"
#include "broker/partition/disk/free_space.h"
#include "broker/partition/disk/set_aside_store.h"
#include "broker/partition/disk/write_failures.h"
#include "broker/partition/replica/partition_reader.h"
#include "broker/partition/replica/pending_truncation.h"
#include "broker/partition/replica/replica_callbacks.h"
#include "broker/partition/replica/replica_watchers.h"
#include "broker/partition/replica/sync_schedule.h"
#include "broker/partition/replica/topic_traffic.h"
#include "broker/partition/replica/waiting_appends.h"
#include "broker/replication/follower_replica.h"
#include "broker/replication/leader_replica.h"
#include "common/base/buffer/buffer.h"
#include "common/base/clock/clock.h"
#include "common/base/types/deletion_reason.h"
#include "common/base/types/ids.h"
#include "common/data/config/topic_config.h"
#include "common/data/metadata/partition.h"
#include "common/data/metadata/partition_tier.h"
#include "conclave/v1/replication.pb.h"

namespace conclave::broker {

// One partition on this broker: its log, and its role in replication. The metadata decides whether
// the replica is the leader, a follower, or has no role yet.
//
// Not thread-safe; use it on the shard's executor. Calls that change the replica have
// further effects, such as syncs, messages to other replicas and callbacks. ProcessPending() and
// ReplicaProcessor produce them later. Outside this folder, change a replica only through a
// ReplicaHandle, which arranges that.
class Replica : private replication::LeaderLog, private replication::FollowerLog {
 public:
  struct Options {
    BrokerId self;
    Duration replica_lag_time_max;
    // Distinguishes this object from earlier replicas of the same partition in this process.
    uint64_t incarnation = 0;
    // These three must outlive the replica.
    FreeSpace* space = nullptr;
    WriteFailures* write_failures = nullptr;
    SetAsideStore* set_aside = nullptr;
    std::shared_ptr<TopicTraffic> traffic = std::make_shared<TopicTraffic>();
    // Called during a read that finds the first damaged records.
    std::function<void(const Replica&)> on_damage;
    // Called during a read after which the log needs maintenance. Must add the replica to the
    // pending ones.
    std::function<void(const PartitionId&)> on_maintenance;
  };

  // `high_watermark` comes from the checkpoint; it is limited to the offsets of the log. `clock`
  // must outlive this object.
  Replica(log::PartitionIdentity identity, std::unique_ptr<log::PartitionLog> log,
          Offset high_watermark, Options options, const Clock& clock);
  ~Replica() override;

  PartitionId id() const { return {identity_.topic_id, identity_.partition}; }
  const log::PartitionIdentity& identity() const { return identity_; }
  uint64_t incarnation() const { return options_.incarnation; }
  // The current name of the topic, which may differ from the one in identity().
  const std::string& topic() const { return topic_; }
  // Gives the replica the new name of a topic that was deleted or undeleted, and the counters for
  // that name. Wakes the waiting readers, because they may have to fail now.
  void Rename(std::string topic, std::shared_ptr<TopicTraffic> traffic);
  // The name for log lines and messages, for example "topic-0".
  const std::string& name() const { return name_; }
  // Readers use reader() instead.
  log::PartitionLog& log() { return *log_; }
  const log::PartitionLog& log() const { return *log_; }
  Offset high_watermark() const;
  // All transactions below this offset have a committed marker (KIP-98).
  Offset last_stable_offset() const;
  // The offset at which a consumer's read ends.
  Offset ReadLimit(bool read_committed) const {
    return read_committed ? last_stable_offset() : high_watermark();
  }
  Offset tombstones_removed_below() const override;
  // True if a reassignment is adding this replica and it has not joined the ISR yet.
  bool is_being_added() const { return is_being_added_; }
  void SetBeingAdded(bool is_being_added) { is_being_added_ = is_being_added; }
  // Reports that `bytes` of batches were sent to a client.
  void CountSent(size_t bytes) const {
    options_.traffic->sent_bytes += bytes;
    sent_bytes_ += bytes;
  }
  // The bytes of batches that this object has appended as a leader, and has sent to clients.
  uint64_t appended_bytes() const { return appended_bytes_; }
  uint64_t sent_bytes() const { return sent_bytes_; }
  // True if this is a future replica; see v1::PartitionMove.
  bool is_future() const { return is_future_; }
  void SetFuture(bool is_future) { is_future_ = is_future; }
  // Sets whether the replica is in the ISR. A follower outside the ISR may have many records to
  // copy, so its syncs have low priority. They start at once, because the leader waits for them
  // before it sends more.
  void SetInIsr(bool is_in_isr) { is_in_isr_ = is_in_isr; }
  bool IsCatchingUp() const { return follower_ != nullptr && !is_in_isr_; }
  // Sets whether this replica may have acknowledged records that the leader lacks
  // (PartitionRecord.not_compared). If so, it copies records to the SetAsideStore before every
  // truncation. Otherwise it does so only if it truncates below its high watermark.
  void SetNotCompared(bool was_not_compared) { was_not_compared_ = was_not_compared; }

  // --- Reading ---

  PartitionReader reader() const { return PartitionReader(*log_, tier_); }

  // Like PartitionLog::FinishRead(), and remembers damage that `result` reports. BatchSource and
  // FileRead call this.
  bool FinishRead(const log::LogReader& reader, const absl::Status& result) const;
  // Describes the damaged records of the log to an operator; nullopt if none are known. Damage
  // disappears when the damaged records have been deleted or truncated. `with_advice` adds how to
  // repair the log by hand.
  std::optional<std::string> damage(bool with_advice = true) const;
  // Sets whether this follower must replace its damaged log by a full copy of the leader's log.
  void SetNeedsFullCopy(bool needs_full_copy) { needs_full_copy_ = needs_full_copy; }
  bool needs_full_copy() const override { return needs_full_copy_; }
  bool counts_unsynced() const override { return config_.acknowledge_unsynced; }

  // Returns true if this is a follower that consumers may read: it is in the ISR, and the leader
  // has confirmed its log on the present stream.
  bool IsReadableFollower() const {
    return follower_ != nullptr && follower_->agreed() && is_in_isr_;
  }
  // Reports that a consumer reads from this follower. The watchers are then notified when
  // IsReadableFollower() becomes false, or after NotifyReaders().
  void NoteReader() const { has_readers_ = true; }
  bool has_readers() const { return has_readers_; }
  void NotifyReaders() { has_changed_ = std::exchange(has_readers_, false) || has_changed_; }

  // Adds a watcher, which must exist until the watch is removed. A caller that only reads the
  // replica may do this, because watchers do not change it.
  uint64_t Watch(ReplicaWatcher* watcher) const { return watchers_.Add(watcher); }
  void Unwatch(uint64_t watch) const { watchers_.Remove(watch); }

  // --- Role ---

  // leader() returns nullptr if the replica is not the leader. follower() returns nullptr if it is
  // not a follower.
  replication::LeaderReplica* leader() { return leader_.get(); }
  const replication::LeaderReplica* leader() const { return leader_.get(); }
  replication::FollowerReplica* follower() { return follower_.get(); }
  const replication::FollowerReplica* follower() const { return follower_.get(); }
  // The broker that this follower replicates from; kNoBroker if it is not a follower.
  BrokerId following() const { return following_; }

  // True from a follower's decision to truncate or reset its log until that has ended. Meanwhile
  // the log still shows its old end. The replica must not report it, and must not get another role.
  bool is_truncating() const { return truncation_.has_value(); }

  // Lead() and Follow() end the previous role if the leader or the leader epoch is different;
  // EndRole() always ends it. Requests that wait in the previous role get an error. If the replica
  // already is the leader in this epoch, Lead() applies the new state.
  void Lead(const replication::PartitionState& state, int min_isr,
            const std::map<BrokerId, replication::LeaderReplica::BrokerInfo>& brokers);
  void Follow(BrokerId leader, LeaderEpoch epoch);
  void EndRole();
  // Ends all requests that wait at this leader with errors, and notifies the watchers. The replica
  // keeps its role. `why` explains why another broker may be the leader by now.
  void EndWaitingRequests(const std::string& why);

  void SetConfig(const TopicConfig& config);
  void SetLagTimeMax(Duration time);
  const TopicConfig& config() const { return config_; }

  // --- The tier (docs/decisions/0080-tiers-in-the-broker.md) ---

  // Call SetConfig() after this.
  void SetTier(PartitionTier tier);
  const PartitionTier& tier() const { return tier_; }
  // Returns false if the log lacks records of the tier, or has other ones. It must not lead then.
  bool ContinuesTier() const;
  // Begins to replace the log by an empty one at `offset`, because it does not continue the tier.
  // It first sets the records from `set_aside_from` on aside. The replica must have no role.
  void ResetForTier(Offset offset, std::optional<LeaderEpoch> epoch_before, Offset set_aside_from);
  // Appends batches of a backup, like a follower; see PrepareFollowerAppend(). The replica must
  // have no role.
  absl::Status AppendFromTier(const Buffer& batches) { return Append(batches); }
  // The greatest offset that RemoveRecords() has got in this leader epoch.
  Offset requested_start() const { return requested_start_; }
  // Returns the reason for RequestStart(). Clients cannot delete records of a linked partition.
  DeletionReason requested_reason() const {
    return is_linked() ? DeletionReason::kSourceDeleted : DeletionReason::kRequested;
  }
  // Returns true if records are about to leave the disk.
  bool IsLogStartMoving() const { return wanted_log_start_ > log_->log_start(); }
  // Lets a leader delete the records that the tier has given up. Its followers then do so, too.
  void FollowTierStart();
  // Gives up the oldest segment if it is uploaded, because the disk is short of space.
  void FreeUploadedSpace();
  // See v1::FollowerAck::kept_start_offset.
  std::optional<Offset> kept_start() const override;

  // --- Links (docs/decisions/0081-links.md) ---

  // Sets the name of the link that copies this partition; empty if there is none.
  void SetLink(std::string name) { link_ = std::move(name); }
  bool is_linked() const { return !link_.empty(); }
  // Returns POLICY_VIOLATION if a link copies the partition, so that clients must not change it.
  absl::Status CheckNotLinked() const;
  // Like Append(), for a batch from the source. Its base offset must be the log end offset.
  absl::Status AppendCopied(const Buffer& batch, const BatchHeader& header);
  // Like RemoveRecords(), but nobody waits for the result.
  void RequestStart(Offset start);
  // Returns true if the log has records from before `epoch` at `offset` or later.
  bool MustRewind(Offset offset, LeaderEpoch epoch) const;
  // Begins to set the records from `offset` on aside, and to truncate the log. The replica must
  // have no role. Does nothing during the first second after a failed attempt.
  void Rewind(Offset offset);

  // --- Requests to the leader ---
  //
  // The callbacks run in ProcessPending(), once each, unless they are cancelled.
  // Services do not append with these methods, but with AppendAndAwait().
  using Callback = ReplicaCallbacks::Callback;

  // Returns true if Append() may be called for this batch now. Returns false if the log must change
  // its files first, or if earlier appends wait for that.
  bool CanAppend(const BatchHeader& header, size_t bytes);
  // Call this if CanAppend() has returned false. Calls `append` with OK when it may call Append(),
  // or with the reason why the batch cannot be appended.
  void AppendLater(const BatchHeader& header, size_t bytes, Callback append);
  size_t waiting_bytes() const { return waiting_appends_.bytes(); }
  // Appends a batch. It must have passed CheckProduced(), which returned `header`. Returns
  // OUT_OF_RESOURCES if the disk has too little free space, except for a transaction marker.
  absl::StatusOr<log::AppendResult> Append(const Buffer& batch, const BatchHeader& header);

  // Calls `done` when the high watermark has reached `end`. Calls it with an error if the
  // leadership ends before that, or if the ISR falls below its minimum size; the records may still
  // be committed later.
  replication::AppendId AwaitCommit(Offset end, Callback done);
  void CancelWait(replication::AppendId append);

  // Calls `done` when the replica has verified that it was still the leader at some moment after
  // this call. No newer leader can then have committed records before this call. Calls `done` with
  // an error if the leadership cannot be verified.
  void ConfirmLeadership(Callback done);

  // Deletes the records below `before` (KIP-107). `before` must not exceed the last stable offset.
  // The log start moves as soon as these records are durable; consumers cannot read them after
  // that. Calls `done` when every replica in the ISR has deleted them, and the ISR has its minimum
  // size. Calls it with an error if the deletion fails, or if the leadership ends earlier; the
  // records may still be deleted then. CancelWait() does not stop the deletion.
  RemovalId RemoveRecords(Offset before, Callback done);
  void CancelWait(RemovalId removal) { callbacks_.Cancel(removal); }

  // Begins to delete committed records that the topic's retention settings do not keep. Only a
  // leader calls this; followers delete what their leader has deleted. If the tier limits
  // deletions, each replica calls it instead, and deletes only uploaded records from its own disk.
  void ApplyRetention();

  // --- Records from the leader ---

  // Returns how many bytes of the batches the follower may append now. If that is nullopt, the log
  // must change its files first; use AfterFileChange().
  std::optional<size_t> PrepareFollowerAppend(const replication::FollowerReplica::Data& data);
  // Calls `retry` after the next change of the files, with an error if appends needed that change.
  void AfterFileChange(Callback retry);

  // --- Changes of the files; for ReplicaChanges ---

  // Returns true if the replica needs a change of its files now, which belongs to this lane.
  bool NeedsFileChange(FileWorkQueue::Lane lane) const;
  // Returns true if the replica needs a change later, because the last one has failed.
  bool IsFileChangePostponed() const;
  // The replica must be in each lane only once. MarkQueued() returns false if it was marked
  // already.
  bool MarkQueued(FileWorkQueue::Lane lane) {
    return !std::exchange(is_queued_[static_cast<size_t>(lane)], true);
  }
  void ClearQueued(FileWorkQueue::Lane lane) { is_queued_[static_cast<size_t>(lane)] = false; }
  std::optional<log::FileChange> BeginFileChange(FileWorkQueue::Lane lane);
  // Reports the result of a change from BeginFileChange().
  void FileChangeFinished(log::FileChange::Kind kind, const char* what, const absl::Status& result);
  // Call this after any change of the files, whoever has begun it.
  void ResumeAppends() { waiting_appends_.RunReady(); }

  // --- Syncs (broker/log/README.md) ---

  // Returns true if the replica needs a sync and none is running. After a failed truncation it
  // needs one even if all data is synced. Records that are in the journal need a sync only after
  // RequestSegmentSync(), or before they can be deleted.
  bool NeedsSync() const;
  // Returns true if NeedsSync() and the sync may start now. With flush.policy=replicated, a sync
  // that nobody waits for starts only `flush.ms` after the last one.
  bool IsSyncDue() const;
  // If BeginSync() or FinishSync() returns an error, check log().failure(). If that is OK, the
  // replica tries again later. If not, the log cannot be used any more.
  absl::StatusOr<log::LogSync> BeginSync();
  absl::Status FinishSync(const log::LogSync& sync, const absl::Status& result);
  // Requests that the records are also synced in their segments, because the journal needs their
  // space, or because they must be compacted.
  void RequestSegmentSync() { is_segment_sync_requested_ = true; }
  // False again after such a sync has finished.
  bool is_segment_sync_requested() const { return is_segment_sync_requested_; }

  // --- Pending changes; for ReplicaProcessor ---

  // Marks the replica as changed. Returns false if it was marked already.
  bool MarkPending() { return !std::exchange(is_pending_, true); }
  // Removes the mark. Returns false if there was none.
  bool ClearPending() { return std::exchange(is_pending_, false); }
  // Runs the callbacks of completed requests, and notifies the watchers.
  void ProcessPending();

 private:
  // The log as LeaderReplica and FollowerReplica see it.
  replication::EpochEnd EndOfEpoch(LeaderEpoch epoch) const override;
  replication::LogPosition position() const override;
  LeaderEpoch last_epoch() const override { return log_->last_epoch(); }
  Offset log_start() const override { return reader().start(); }
  Offset local_start() const override { return log_->log_start(); }
  Offset uploaded_end() const override { return tier_.UploadedEnd(); }
  Offset first_batch() const override { return log_->first_batch(); }
  void BeginTruncation(Offset end) override;
  void BeginReset(Offset offset, const v1::RememberedProducers& producers,
                  std::optional<LeaderEpoch> epoch_before) override;
  void RemoveBefore(Offset offset) override;
  absl::Status ExpectRemovedTombstones(Offset offset) override {
    return log_->ExpectRemovedTombstones(offset);
  }
  absl::Status Append(const Buffer& batches) override;

  absl::StatusOr<log::AppendResult> AppendAsLeader(const Buffer& batch, const BatchHeader& header);
  bool PrepareLeaderAppend(const BatchHeader& header, size_t bytes);
  WallTime TakeAppendTime();
  void FailWaitingAppends(const absl::Status& why);
  void TruncationStepFinished(const absl::Status& result);
  void MaintenanceFailed(log::FileChange::Kind kind, const char* what, const absl::Status& why);
  // Returns true if the journal, the compactor or the log's maintenance waits for a sync of the
  // segments.
  bool IsSegmentSyncWanted() const {
    return is_segment_sync_requested_ || log_->AwaitsSegmentSync();
  }
  // Returns true if the next sync must not be delayed: requests, a truncation or a deletion of
  // records may wait for it.
  bool IsSyncUrgent() const;
  // Returns true if the next sync must include the segments: the journal is not enough for a
  // truncation or a deletion of records.
  bool MustSyncSegments() const;
  // Returns true if a power loss could remove records.
  bool HasUnsafeRecords() const { return log_->recoverable_offset() < log_->log_end(); }
  void SyncFailed(const absl::Status& why);
  void AfterAppend(const absl::Status& result);
  void ReportWrite(WriteFailures::Operation operation, const absl::Status& result);
  void CompleteCommits();
  // Completes the commits, leadership checks and deletions of records that have succeeded or failed
  // by now.
  void CompleteRequests();
  replication::FlushPolicy WantedFlushPolicy() const;
  void NoteDamage(const absl::Status& status) const;
  // Deletes the records below `offset` from this disk, as soon as they are durable.
  void DeleteBefore(Offset offset, DeletionReason reason);
  // Moves the log start towards `wanted_log_start_`, as far as the records below it are durable.
  void MoveLogStart();

  const log::PartitionIdentity identity_;
  std::string topic_;
  std::string name_;
  const std::unique_ptr<log::PartitionLog> log_;
  Options options_;
  const Clock& clock_;
  TopicConfig config_;
  PartitionTier tier_;
  std::string link_;

  // Mutable, because reads are const but can find damage.
  mutable std::optional<log::LogDamage> damage_;
  bool is_being_added_ = false;
  bool is_in_isr_ = false;
  bool was_not_compared_ = false;
  bool needs_full_copy_ = false;
  bool is_future_ = false;
  uint64_t appended_bytes_ = 0;
  // Mutable, because consumers have only const access.
  mutable uint64_t sent_bytes_ = 0;
  mutable bool has_readers_ = false;
  // Used only while the replica has no role.
  Offset high_watermark_;
  std::unique_ptr<replication::LeaderReplica> leader_;
  std::unique_ptr<replication::FollowerReplica> follower_;
  BrokerId following_ = kNoBroker;
  replication::FetchSession last_session_;
  SyncSchedule sync_schedule_;
  bool is_segment_sync_requested_ = false;
  // The log start that the leader has reported, or that a deletion of records has requested.
  Offset wanted_log_start_;
  DeletionReason log_start_reason_ = DeletionReason::kBelowLogStart;
  Offset requested_start_;

  std::optional<PendingTruncation> truncation_;
  // True if ResetForTier() has begun `truncation_`.
  bool resets_for_tier_ = false;
  // True if Rewind() has begun `truncation_`.
  bool is_rewinding_ = false;
  MonotonicTime next_rewind_at_;
  WaitingAppends waiting_appends_;
  // The time with which the next append was prepared. The log decides by it when to start a
  // segment.
  std::optional<WallTime> append_time_;
  // After a failure, maintenance waits until this time, unless appends need it.
  MonotonicTime next_maintenance_at_;
  MonotonicTime next_error_log_at_;
  std::array<bool, FileWorkQueue::kLanes> is_queued_ = {};

  ReplicaCallbacks callbacks_;
  mutable ReplicaWatchers watchers_;
  bool is_pending_ = false;
  // True if the watchers must be notified.
  bool has_changed_ = false;
  Offset notified_high_watermark_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_REPLICA_REPLICA_H_
