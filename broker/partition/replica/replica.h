#ifndef CONCLAVE_BROKER_PARTITION_REPLICA_REPLICA_H_
#define CONCLAVE_BROKER_PARTITION_REPLICA_REPLICA_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "broker/log/checkpoints/partition_file.h"
#include "broker/log/log_reader.h"
#include "broker/log/partition_log.h"
#include "broker/log/segments/log_damage.h"
#include "broker/partition/disk/write_failure_tracker.h"
#include "broker/partition/replica/delayed_requests.h"
#include "broker/partition/replica/file_change_planner.h"
#include "broker/partition/replica/log_appender.h"
#include "broker/partition/replica/log_trimmer.h"
#include "broker/partition/replica/partition_reader.h"
#include "broker/partition/replica/pending_truncation.h"
#include "broker/partition/replica/replica_context.h"
#include "broker/partition/replica/replica_metadata.h"
#include "broker/partition/replica/replica_watchers.h"
#include "broker/partition/replica/sync_scheduler.h"
#include "broker/partition/replica/topic_traffic.h"
#include "broker/replication/follower_replica.h"
#include "broker/replication/leader_replica.h"
#include "broker/replication/types.h"
#include "common/base/buffer/buffer.h"
#include "common/base/types/ids.h"
#include "common/data/config/topic_config.h"
#include "common/data/metadata/partition.h"
#include "conclave/internal/replication.pb.h"

namespace conclave::broker {

// Connects the log of one partition with its role in replication: the replica is the leader, a
// follower, or has no role. Its parts decide about appends, syncs, deletions and changes of files.
//
// Not thread-safe; use it on the shard's executor. Calls that change the replica or a part have
// further effects, such as syncs, messages to other replicas and callbacks. DirtyReplicaProcessor
// produces them later. Outside this folder, change a replica only through a ReplicaHandle, which
// arranges that.
class Replica final : private replication::LeaderLog, private replication::FollowerLog {
 public:
  // `high_watermark` comes from the checkpoint; it is limited to the offsets of the log. `context`
  // must outlive this object.
  Replica(log::PartitionIdentity identity, std::unique_ptr<log::PartitionLog> log,
          Offset high_watermark, uint64_t incarnation, const ReplicaContext& context);

  PartitionId id() const { return {identity_.topic_id, identity_.partition}; }
  const log::PartitionIdentity& identity() const { return identity_; }
  // Distinguishes this object from earlier replicas of the same partition in this process.
  uint64_t incarnation() const { return incarnation_; }
  // The name for log lines and messages, for example "topic-0".
  const std::string& name() const { return name_; }
  const ReplicaContext& context() const { return context_; }

  // Replaces the replica's metadata. If the topic's name has changed, as after a deletion, wakes
  // the waiting fetches so that they can fail.
  void SetMetadata(ReplicaMetadata metadata);
  const ReplicaMetadata& metadata() const { return metadata_; }
  const std::string& topic() const { return metadata_.topic; }
  const TopicConfig& config() const { return metadata_.config; }

  // --- Parts ---

  // To read records, use reader() instead of log().
  log::PartitionLog& log() { return *log_; }
  const log::PartitionLog& log() const { return *log_; }
  LogAppender& appender() { return appender_; }
  SyncScheduler& syncs() { return syncs_; }
  LogTrimmer& trimmer() { return trimmer_; }
  const LogTrimmer& trimmer() const { return trimmer_; }
  FileChangePlanner& file_changes() { return file_changes_; }
  DelayedRequests& requests() { return requests_; }
  // The watchers and the traffic counters may be modified even through a const Replica.
  ReplicaWatchers& watchers() const { return watchers_; }
  ReplicaTraffic& traffic() const { return traffic_; }

  // --- Reads and faults of the disk ---

  PartitionReader reader() const { return PartitionReader(*log_, metadata_.tier); }
  Offset high_watermark() const;
  // All transactions below this offset have a committed marker (KIP-98).
  Offset last_stable_offset() const;
  // The offset at which a consumer's read ends.
  Offset ReadLimit(bool read_committed) const {
    return read_committed ? last_stable_offset() : high_watermark();
  }
  // Returns true if the result of a finished disk read is still valid; see
  // PartitionLog::FinishRead(). If `result` reports damaged records, the replica remembers the
  // damage.
  bool FinishRead(const log::LogReader& reader, const absl::Status& result) const;
  // Describes the damaged records of the log to an operator; nullopt if none are known. Damage
  // disappears when the damaged records have been deleted or truncated. `with_advice` adds how to
  // repair the log by hand.
  std::optional<std::string> damage(bool with_advice = true) const;
  void ReportWrite(WriteFailureTracker::Operation operation, const absl::Status& result);

  // --- Role ---

  // Each of these returns nullptr if the replica does not have that role.
  replication::LeaderReplica* leader() { return leader_.get(); }
  const replication::LeaderReplica* leader() const { return leader_.get(); }
  replication::FollowerReplica* follower() { return follower_.get(); }
  const replication::FollowerReplica* follower() const { return follower_.get(); }
  // The broker that this follower replicates from; kNoBroker if it is not a follower.
  BrokerId following() const { return following_; }
  bool IsCatchingUp() const {
    return follower_ != nullptr && !metadata_.is_in_isr && !metadata_.is_demoted;
  }
  // Returns true if this is a follower that consumers may read: it is in the ISR, and the leader
  // has confirmed on the current stream that the two logs do not diverge.
  bool IsReadableFollower() const {
    return follower_ != nullptr && follower_->agreed() && metadata_.is_in_isr;
  }

  // Makes the replica the leader. Lead() and Follow() end the previous role if the leader or the
  // leader epoch is different; EndRole() always ends it. Requests that wait in the previous role
  // get an error. If the replica already is the leader in this epoch, Lead() applies the new state.
  void Lead(const replication::PartitionState& state, int min_isr,
            const std::map<BrokerId, replication::LeaderReplica::BrokerInfo>& brokers);
  // Makes the replica a follower of `leader`. With `needs_full_copy`, the follower replaces its
  // damaged log by the leader's. Returns true if anything has changed, so that the follower must
  // report its position again.
  bool Follow(BrokerId leader, LeaderEpoch epoch, bool needs_full_copy = false);
  void EndRole();

  // Begins to truncate or reset the log of a replica that is not the leader.
  void Truncate(PendingTruncation truncation);
  // Returns true during a truncation. The log then still shows its old end. The replica must not
  // report that end, and must not get another role.
  bool is_truncating() const { return truncation_.has_value(); }
  // Returns the pending truncation, or nullptr. FileChangePlanner runs it, and then calls
  // FinishTruncation().
  PendingTruncation* truncation() { return truncation_ ? &*truncation_ : nullptr; }
  void FinishTruncation(const absl::Status& result);

  // Marks the replica as damaged if `status` is a DamageError.
  void NoteDamage(const absl::Status& status) const;

  // --- Pending changes; for DirtyReplicaProcessor ---

  // Sets whether the replica waits for ProcessPending(). Returns true if that is a change.
  bool SetPending(bool is_pending) { return std::exchange(is_pending_, is_pending) != is_pending; }
  // Runs the callbacks of completed requests, and notifies the watchers.
  void ProcessPending();

 private:
  // These methods give LeaderReplica and FollowerReplica access to the log.
  replication::EpochEnd EndOfEpoch(LeaderEpoch epoch) const override;
  replication::LogPosition position() const override;
  LeaderEpoch last_epoch() const override { return log_->last_epoch(); }
  Offset log_start() const override { return reader().start(); }
  Offset local_start() const override { return log_->log_start(); }
  Offset uploaded_end() const override { return metadata_.tier.UploadedEnd(); }
  Offset first_batch() const override { return log_->first_batch(); }
  Offset tombstones_removed_below() const override { return reader().tombstones_removed_below(); }
  std::optional<Offset> kept_start() const override { return trimmer_.kept_start(); }
  bool needs_full_copy() const override { return needs_full_copy_; }
  bool counts_unsynced() const override {
    return config().acknowledge_unsynced || config().uses_sync_quorum;
  }
  void BeginTruncation(Offset end) override;
  void BeginReset(Offset offset, const v1::RememberedProducers& producers,
                  std::optional<LeaderEpoch> epoch_before) override;
  void RemoveBefore(Offset offset) override;
  absl::Status ExpectRemovedTombstones(Offset offset) override {
    return log_->ExpectRemovedTombstones(offset);
  }
  absl::Status Append(const Buffer& batches) override {
    return appender_.AppendAsFollower(batches);
  }

  const log::PartitionIdentity identity_;
  const uint64_t incarnation_;
  const ReplicaContext& context_;
  ReplicaMetadata metadata_;
  std::string name_;
  const std::unique_ptr<log::PartitionLog> log_;
  // The known damage of the log. It is mutable because const reads can find damage.
  mutable std::optional<log::LogDamage> damage_;

  // The high watermark while the replica is neither the leader nor a follower.
  Offset high_watermark_;
  Offset notified_high_watermark_ = high_watermark_;
  std::unique_ptr<replication::LeaderReplica> leader_;
  std::unique_ptr<replication::FollowerReplica> follower_;
  BrokerId following_ = kNoBroker;
  replication::FetchSession last_session_;
  bool needs_full_copy_ = false;
  std::optional<PendingTruncation> truncation_;
  bool is_pending_ = false;

  LogAppender appender_{*this};
  SyncScheduler syncs_{*this};
  LogTrimmer trimmer_{*this};
  FileChangePlanner file_changes_{*this};
  DelayedRequests requests_{*this};
  mutable ReplicaWatchers watchers_{incarnation_ << 32};
  mutable ReplicaTraffic traffic_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_REPLICA_REPLICA_H_
