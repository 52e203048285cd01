#include "broker/partition/replica/replica.h"

#include <glog/logging.h>

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "broker/log/log_damage.h"
#include "broker/partition/replica/remembered_producers.h"
#include "common/error/error.h"
#include "common/error/status_macros.h"
#include "common/record/batch_check.h"

namespace conclave::broker {

using replication::FollowerReplica;
using replication::LeaderReplica;

Replica::Replica(log::PartitionIdentity identity, std::unique_ptr<log::PartitionLog> log,
                 Offset high_watermark, Options options, const Clock& clock)
    : identity_(std::move(identity)),
      name_(log::PartitionDirectoryName(identity_.topic, identity_.partition)),
      log_(std::move(log)),
      options_(std::move(options)),
      clock_(clock),
      damage_(log_->known_damage()),
      // The stored high watermark may be older than the latest deletion of records. Only committed
      // records are deleted, so the high watermark is at least the log start. With a lower one,
      // followers could not delete these records either. Compacted records are committed, too.
      high_watermark_(std::max(
          {std::min(high_watermark, log_->log_end()), log_->log_start(), log_->compaction().end})),
      // Fetch sessions get greater numbers than those of earlier incarnations, which the leader may
      // still know.
      last_session_(static_cast<int64_t>(options_.incarnation << 32)),
      watchers_(options_.incarnation << 32),
      notified_high_watermark_(high_watermark_) {}

Replica::~Replica() = default;

Offset Replica::high_watermark() const {
  if (leader_ != nullptr) return leader_->high_watermark();
  if (follower_ != nullptr) return follower_->high_watermark();
  return high_watermark_;
}

Offset Replica::tombstones_removed_below() const {
  return std::min(log_->tombstones_removed_below(), log_->log_end());
}

void Replica::SetConfig(const TopicConfig& config) {
  config_ = config;
  // The newest segment is never compacted, so it must end within max.compaction.lag.ms (KIP-354).
  Duration segment_age = config.segment_age;
  if (config.compaction && config.compaction->max_lag) {
    segment_age = std::min(segment_age, *config.compaction->max_lag);
  }
  log_->SetConfig({.segment_bytes = config.segment_bytes,
                   .segment_age = segment_age,
                   .index_interval_bytes = config.index_interval_bytes,
                   .retention_age = config.retention_age,
                   .retention_bytes = config.retention_bytes});
}

replication::FlushPolicy Replica::WantedFlushPolicy() const {
  return config_.acknowledge_unsynced ? replication::FlushPolicy::kReplicated
                                      : replication::FlushPolicy::kFsync;
}

// --- Role

void Replica::Lead(const replication::PartitionState& state, int min_isr,
                   const std::map<BrokerId, LeaderReplica::BrokerInfo>& brokers) {
  const MonotonicTime now = clock_.Now();
  if (leader_ != nullptr && leader_->leader_epoch() == state.leader_epoch) {
    leader_->MetadataChanged(state, min_isr, now);
    leader_->SetFlushPolicy(WantedFlushPolicy());
    return;
  }
  EndRole();
  LeaderReplica::Start start;
  start.state = state;
  start.min_isr = min_isr;
  start.flush_policy = WantedFlushPolicy();
  start.log = position();
  start.high_watermark = high_watermark_;
  const replication::LeaderLog& log = *this;
  leader_ = std::make_unique<LeaderReplica>(
      LeaderReplica::Config{options_.self, options_.replica_lag_time_max}, std::move(start), log,
      now);
  leader_->SetBrokers(brokers, now);
  LOG(INFO) << name_ << ": this broker is the leader now; leader epoch " << state.leader_epoch
            << ", log end offset " << log_->log_end() << ", high watermark " << high_watermark_;
}

void Replica::Follow(BrokerId leader, LeaderEpoch epoch) {
  if (follower_ != nullptr && following_ == leader && follower_->leader_epoch() == epoch) return;
  EndRole();
  replication::FollowerLog& log = *this;
  follower_ = std::make_unique<FollowerReplica>(epoch, last_session_, high_watermark_, log);
  following_ = leader;
}

void Replica::EndRole() {
  high_watermark_ = std::min(high_watermark(), log_->log_end());
  if (leader_ != nullptr) {
    // Do this before Resign(), which forgets a proposed ISR. The controller may have accepted the
    // proposal and elected one of its members, so requests succeed only if these have confirmed
    // them, too.
    EndWaitingRequests("this broker is not the leader any more");
    leader_->Resign();
    leader_.reset();
    LOG(INFO) << name_ << ": this broker is not the leader any more";
  }
  wanted_log_start_ = Offset();
  if (follower_ != nullptr) {
    last_session_ = follower_->session();
    follower_.reset();
    following_ = kNoBroker;
  }
  has_changed_ = true;
}

void Replica::EndWaitingRequests(const std::string& why) {
  CompleteRequests();
  const std::string named = absl::StrCat(name_, ": ", why);
  leader_->FailWaitingAppends(
      MakeError(v1::LEADER_CHANGED_AFTER_APPEND,
                named + ". The records were not committed yet: they may be kept or lost. An "
                        "idempotent producer may send them again"));
  CompleteCommits();
  callbacks_.FailLeadershipChecks(MakeError(v1::NOT_LEADER_OR_FOLLOWER, named));
  callbacks_.FailRemovals(MakeError(v1::NETWORK_EXCEPTION,
                                    named + ". Not all in-sync replicas have deleted the records "
                                            "yet. Send the request to the new leader"));
  has_changed_ = true;
}

// --- Reading

absl::StatusOr<log::LogRead> Replica::Read(Offset from, size_t max_bytes, Offset limit) const {
  auto read = log_->Read(from, max_bytes, limit);
  if (!read.ok()) NoteDamage(read.status());
  return read;
}

absl::StatusOr<std::optional<log::TimestampedOffset>> Replica::FindTimestamp(int64_t timestamp_ms,
                                                                             Offset limit) const {
  auto found = log_->FindTimestamp(timestamp_ms, limit);
  if (!found.ok()) NoteDamage(found.status());
  return found;
}

std::optional<std::string> Replica::damage(bool with_advice) const {
  if (!damage_) return std::nullopt;
  // The end offset may come from a damaged batch header, so assume at least one damaged record.
  const Offset end = std::max(damage_->end_missing, damage_->first_missing + 1);
  if (log_->log_start() >= end || log_->log_end() <= damage_->first_missing) return std::nullopt;
  if (!with_advice) return log::DescribeDamage(*damage_);
  return absl::StrCat(log::DescribeDamage(*damage_), ". ", log::RepairAdvice(*damage_));
}

void Replica::NoteDamage(const absl::Status& status) const {
  const auto damage = log::DamageOf(status);
  if (!damage || this->damage()) return;
  damage_ = damage;
  LOG(ERROR) << name_ << ": " << Describe(status);
  if (absl::Status stored = log_->RememberDamage(damage->first_missing); !stored.ok()) {
    LOG(ERROR) << name_ << ": cannot store that records are damaged, so the next start of this "
               << "broker will not check them: " << Describe(stored);
  }
  options_.on_damage(*this);
}

// --- Requests to the leader

absl::StatusOr<log::AppendResult> Replica::Append(const Buffer& batch, const BatchHeader& header) {
  CHECK(leader_ != nullptr);
  options_.space->AboutToWrite(batch.size());
  if (const absl::Status& space = options_.space->Check(); !space.ok()) return space;
  auto appended = log_->AppendAsLeader(batch, header, leader_->leader_epoch(), clock_.WallNow());
  if (!appended.ok() || !appended->duplicate) AfterAppend(appended.status());
  if (appended.ok() && !appended->duplicate) {
    leader_->Appended(log_->log_end(), clock_.Now());
    options_.traffic->received_bytes += batch.size();
    options_.traffic->received_records += static_cast<uint64_t>(header.count);
  }
  return appended;
}

// After a failed write, a sync of the segments shows whether the disk still works. If that fails,
// too, the broker ends. While the journal has all earlier records, no sync would be due by itself.
void Replica::AfterAppend(const absl::Status& result) {
  if (ErrorCodeOf(result) == v1::STORAGE_ERROR) RequestSegmentSync();
  ReportWrite(WriteFailures::Operation::kAppend, result);
}

void Replica::ReportWrite(WriteFailures::Operation operation, const absl::Status& result) {
  options_.write_failures->Report(id(), name_, operation, result, clock_.Now());
}

replication::AppendId Replica::AwaitCommit(Offset end, Callback done) {
  CHECK(leader_ != nullptr);
  const replication::AppendId append = callbacks_.AddCommit(std::move(done));
  leader_->AwaitCommit(append, end);
  return append;
}

void Replica::CancelWait(replication::AppendId append) {
  callbacks_.Cancel(append);
  if (leader_ != nullptr) leader_->Forget(append);
}

void Replica::ConfirmLeadership(Callback done) {
  CHECK(leader_ != nullptr);
  callbacks_.AddLeadershipCheck(leader_->BeginRound(), std::move(done));
}

RemovalId Replica::RemoveRecords(Offset before, Callback done) {
  CHECK(leader_ != nullptr);
  CHECK_LE(before, high_watermark());
  const RemovalId removal = callbacks_.AddRemoval(before, std::move(done));
  const Offset previous = wanted_log_start_;
  if (absl::Status moved = RemoveBefore(before); !moved.ok()) {
    wanted_log_start_ = previous;
    callbacks_.FailRemoval(removal, std::move(moved));
  }
  return removal;
}

absl::StatusOr<bool> Replica::ApplyRetention() {
  CHECK(leader_ != nullptr);
  return log_->ApplyRetention(clock_.WallNow(), high_watermark());
}

void Replica::CompleteCommits() {
  for (LeaderReplica::Released& released : leader_->TakeReleased()) {
    callbacks_.CompleteCommit(released.append, std::move(released.status));
  }
}

void Replica::CompleteRequests() {
  CompleteCommits();
  // Below the minimum ISR, the replicas that must answer the check may be gone for a long time.
  if (!leader_->HasMinimumIsr() && callbacks_.HasLeadershipChecks()) {
    callbacks_.FailLeadershipChecks(MakeError(
        v1::NOT_ENOUGH_REPLICAS,
        absl::StrCat(name_,
                     " has fewer in-sync replicas than min.insync.replicas, so another broker may "
                     "have become its leader. Try again when 'conclave topic describe' shows "
                     "enough in-sync replicas")));
  }
  callbacks_.CompleteLeadershipChecks(leader_->ConfirmedRound());
  // Below the minimum ISR, a replica outside the ISR may become the leader. It may still have the
  // deleted records.
  if (callbacks_.HasRemovals() && leader_->CheckAppendToAll().ok()) {
    callbacks_.CompleteRemovals(leader_->LogStartOfIsr());
  }
}

void Replica::ProcessPending() {
  if (leader_ != nullptr) CompleteRequests();
  callbacks_.RunCompleted();
  if (high_watermark() != notified_high_watermark_) {
    notified_high_watermark_ = high_watermark();
    has_changed_ = true;
  }
  if (std::exchange(has_changed_, false)) watchers_.Notify(id());
}

// --- Syncs

bool Replica::NeedsSync() const {
  // A failed truncation may leave nothing to sync. The replica must still wait for a sync, because
  // its records do not count as durable until then.
  const bool needed = log_->NeedsSync() || !sync_schedule_.IsTruncationDurable();
  if (!needed || log_->SyncInFlight()) return false;
  const bool is_in_journal = log_->synced_offset() < log_->log_end() && !HasUnsafeRecords();
  return !is_in_journal || is_segment_sync_requested_ || MustSyncSegments();
}

bool Replica::IsSyncDue() const {
  const bool is_urgent = IsSyncUrgent() || IsCatchingUp() || is_segment_sync_requested_;
  return NeedsSync() && sync_schedule_.IsDue(is_urgent, config_.flush_age, clock_.Now());
}

bool Replica::IsSyncUrgent() const { return !config_.acknowledge_unsynced || MustSyncSegments(); }

bool Replica::MustSyncSegments() const {
  if (!sync_schedule_.IsTruncationDurable()) return true;
  // Records can be deleted only after they are durable.
  return std::min(wanted_log_start_, log_->log_end()) > log_->synced_offset();
}

absl::StatusOr<log::LogSync> Replica::BeginSync() {
  sync_schedule_.Started(clock_.Now());
  const bool is_urgent = IsSyncUrgent() && !IsCatchingUp();
  auto sync = log_->BeginSync();
  if (!sync.ok()) {
    SyncFailed(sync.status());
    return sync;
  }
  // If the journal has requested this sync, new records of the log wait for it. So the request is
  // no reason for a low priority.
  sync->set_low_priority(!is_urgent);
  sync->set_may_use_journal(is_urgent && !is_segment_sync_requested_ && !MustSyncSegments());
  return sync;
}

void Replica::SyncFailed(const absl::Status& why) {
  if (!log_->failure().ok()) return;
  sync_schedule_.Failed(clock_.Now());
  ReportWrite(WriteFailures::Operation::kSync, why);
}

absl::Status Replica::FinishSync(const log::LogSync& sync, const absl::Status& result) {
  const absl::Status finished = log_->FinishSync(sync, result);
  if (!sync.is_in_journal()) is_segment_sync_requested_ = false;
  if (!finished.ok()) {
    SyncFailed(finished);
    return finished;
  }
  sync_schedule_.Finished();
  ReportWrite(WriteFailures::Operation::kSync, finished);
  if (const absl::Status moved = MoveLogStart(); !moved.ok()) {
    LOG(ERROR) << name_ << ": cannot delete records; the log start offset is still "
               << log_->log_start() << ": " << Describe(moved);
  }
  if (leader_ != nullptr) leader_->Durable(position().durable, clock_.Now());
  return absl::OkStatus();
}

// --- The log, as LeaderReplica and FollowerReplica see it

replication::EpochEnd Replica::EndOfEpoch(LeaderEpoch epoch) const {
  const conclave::log::EpochEnd end = log_->EndOfEpoch(epoch);
  return {end.epoch, end.end};
}

replication::LogPosition Replica::position() const {
  const Offset durable =
      sync_schedule_.IsTruncationDurable() ? log_->recoverable_offset() : Offset(0);
  return {log_->log_end(), durable};
}

absl::Status Replica::SetAsideIfNeeded(Offset end) {
  const Offset first = std::max(end, log_->log_start());
  if (first >= log_->log_end() || (!was_not_compared_ && first >= high_watermark())) {
    return absl::OkStatus();
  }
  absl::Status copied = options_.set_aside->Copy(id(), *log_, first);
  // A damaged log is replaced as a whole.
  NoteDamage(copied);
  return copied;
}

absl::Status Replica::TruncateTo(Offset end) {
  RETURN_IF_ERROR(SetAsideIfNeeded(end));
  LOG(INFO) << name_ << ": truncates the log from offset " << log_->log_end() << " to " << end
            << ", because the leader has other records there";
  if (end < high_watermark()) {
    LOG(ERROR) << name_ << ": committed records from offset " << end << " to " << high_watermark()
               << " are lost, because the leader does not have them. Either the leader was elected "
                  "uncleanly, or its disk has lost records that it had acknowledged";
  }
  if (end < log_->log_end()) sync_schedule_.Truncated();
  wanted_log_start_ = std::min(wanted_log_start_, end);
  return AfterTruncation(log_->TruncateTo(end));
}

// If the log is already durable after a truncation or a reset, no sync follows that could report
// this. So this function does it.
absl::Status Replica::AfterTruncation(absl::Status truncated) {
  if (truncated.ok() && !log_->NeedsSync()) sync_schedule_.TruncationIsDurable();
  return truncated;
}

absl::Status Replica::ResetTo(Offset offset, const v1::RememberedProducers& producers) {
  LOG(WARNING)
      << name_ << ": deletes its log, which ends at offset " << log_->log_end()
      << ", and copies the leader's log, which starts at offset " << offset
      << ". Retention or compaction has removed records there that this replica has missed";
  damage_.reset();
  sync_schedule_.Truncated();
  return AfterTruncation(log_->ResetTo(offset, ProducersFromProto(producers)));
}

absl::Status Replica::RemoveBefore(Offset offset) {
  wanted_log_start_ = std::max(wanted_log_start_, offset);
  return MoveLogStart();
}

absl::Status Replica::MoveLogStart() {
  const Offset before = log_->log_start();
  // If the log already starts at `wanted_log_start_`, RemoveBefore() deletes segments that could
  // not be deleted during a sync.
  if (wanted_log_start_ == Offset() || wanted_log_start_ < before) return absl::OkStatus();
  RETURN_IF_ERROR(log_->RemoveBefore(wanted_log_start_));
  if (log_->log_start() != before) {
    LOG(INFO) << name_ << ": the log start offset moved from " << before << " to "
              << log_->log_start();
  }
  return absl::OkStatus();
}

absl::Status Replica::Append(const Buffer& batches) {
  options_.space->AboutToWrite(batches.size());
  const absl::Status& space =
      is_being_added_ ? options_.space->CheckForNewReplica() : options_.space->Check();
  if (!space.ok()) return space;
  ASSIGN_OR_RETURN(const auto checked, CheckBatchRun(batches));
  absl::Status appended = log_->AppendAsFollower(batches, checked, clock_.WallNow());
  AfterAppend(appended);
  return appended;
}

}  // namespace conclave::broker
