#include "broker/partition/replica/replica.h"

#include <glog/logging.h>

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "broker/log/segments/log_damage.h"
#include "broker/partition/replica/remembered_producers.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/metadata/link_state.h"
#include "common/data/metadata/topic_name.h"
#include "common/data/record/batch_check.h"
#include "glog/logging.h"

namespace conclave::broker {
namespace {

// Coordinators may use a full disk's reserve like compaction. They must be able to end a
// transaction, because its records can be deleted only after that.
bool MayUseReserve(const Replica& replica, const FreeSpace& space) {
  return IsInternalTopicName(replica.topic()) && space.HasRoomForCompaction();
}

}  // namespace

using replication::FollowerReplica;
using replication::LeaderReplica;

Replica::Replica(log::PartitionIdentity identity, std::unique_ptr<log::PartitionLog> log,
                 Offset high_watermark, Options options, const Clock& clock)
    : identity_(std::move(identity)),
      topic_(identity_.topic),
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

void Replica::Rename(std::string topic, std::shared_ptr<TopicTraffic> traffic) {
  topic_ = std::move(topic);
  name_ = log::PartitionDirectoryName(topic_, identity_.partition);
  options_.traffic = std::move(traffic);
  has_changed_ = true;
}

Offset Replica::high_watermark() const {
  if (leader_ != nullptr) return leader_->high_watermark();
  if (follower_ != nullptr) return follower_->high_watermark();
  return high_watermark_;
}

Offset Replica::last_stable_offset() const {
  const Offset committed = high_watermark();
  return std::min(committed,
                  std::max(log_->transactions().LastStableOffset(committed), log_->log_start()));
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
  const bool is_local = tier_.LimitsDeletion();
  log_->SetConfig(
      {.segment_bytes = config.segment_bytes,
       .segment_age = segment_age,
       .index_interval_bytes = config.index_interval_bytes,
       .retention_age = is_local ? config.local_retention_age : config.retention_age,
       .retention_bytes = is_local ? config.local_retention_bytes : config.retention_bytes});
}

// --- The tier

void Replica::SetTier(PartitionTier tier) {
  // If an operator switches tiering on again, the commit that gives up the tier may be under way.
  if (tier_.is_leaving && tier.pointer.generation() == tier_.pointer.generation())
    tier.is_leaving = true;
  tier_ = std::move(tier);
  FollowTierStart();
}

std::optional<Offset> Replica::kept_start() const {
  if (!tier_.is_leaving || is_truncating()) return std::nullopt;
  return std::max(log_->log_start(), wanted_log_start_);
}

bool Replica::ContinuesTier() const {
  return tier_.IsContinuedBy(log_->log_end(), reader().EpochOf(tier_.end() - 1));
}

void Replica::ResetForTier(Offset offset, std::optional<LeaderEpoch> epoch_before,
                           Offset set_aside_from) {
  CHECK(leader_ == nullptr && follower_ == nullptr && !is_truncating()) << name_;
  LOG(WARNING) << name_ << ": the log ends at offset " << log_->log_end()
               << " and does not continue the records in the bucket, which end at offset "
               << tier_.end() << ". The broker starts a new log at offset " << offset
               << " (reason: " << DeletionReason::kDiverged << ")";
  const Offset first = std::max(set_aside_from, log_->log_start());
  damage_.reset();
  sync_schedule_.Truncated();
  truncation_ = PendingTruncation::Reset(
      offset, {}, epoch_before, first < log_->log_end() ? std::optional(first) : std::nullopt);
  resets_for_tier_ = true;
}

void Replica::FollowTierStart() {
  if (leader_ == nullptr || tier_.is_outdated) return;
  const Offset start = std::min(tier_.start(), high_watermark());
  if (start > log_->log_start()) DeleteBefore(start, DeletionReason::kBelowLogStart);
  if (!tier_.LimitsDeletion() && requested_start_ > log_->log_start())
    DeleteBefore(requested_start_, requested_reason());
}

void Replica::FreeUploadedSpace() {
  constexpr uint64_t kMinBytesToRoll = uint64_t{1} << 20;
  if (!tier_.LimitsDeletion() || is_truncating()) return;
  const Offset end = log_->EndOfOldestSegment();
  if (end <= std::min(tier_.UploadedEnd(), high_watermark()))
    return DeleteBefore(end, DeletionReason::kUploaded);
  // A segment that keeps growing would never be uploaded as a whole.
  if (log_->segment_count() == 1 && log_->size_bytes() >= kMinBytesToRoll) log_->Roll();
}

replication::FlushPolicy Replica::WantedFlushPolicy() const {
  return config_.acknowledge_unsynced ? replication::FlushPolicy::kReplicated
                                      : replication::FlushPolicy::kFsync;
}

// --- Links

absl::Status Replica::CheckNotLinked() const {
  return is_linked() ? LinkedTopicError(topic_, link_) : absl::OkStatus();
}

absl::Status Replica::AppendCopied(const Buffer& batch, const BatchHeader& header) {
  CHECK(is_linked()) << name_;
  CHECK_EQ(header.base_offset, log_->log_end()) << name_;
  return AppendAsLeader(batch, header).status();
}

void Replica::RequestStart(Offset start) {
  CHECK(leader_ != nullptr);
  CHECK_LE(start, high_watermark());
  if (tier_.LimitsDeletion()) {
    requested_start_ = std::max(requested_start_, start);
  } else {
    DeleteBefore(start, requested_reason());
  }
}

bool Replica::MustRewind(Offset offset, LeaderEpoch epoch) const {
  // A log must continue the tier. The controller allows no rewind below the tier's end. Damaged
  // records cannot be set aside, so such a replica must first get a role and be repaired.
  return log_->log_end() > offset && !damage() && tier_.end() <= offset &&
         log_->last_epoch() >= LeaderEpoch(0) && log_->last_epoch() < epoch;
}

void Replica::Rewind(Offset offset) {
  CHECK(leader_ == nullptr && follower_ == nullptr && !is_truncating()) << name_;
  if (clock_.Now() < next_rewind_at_) return;
  LOG(WARNING) << name_ << ": sets the records from offset " << offset << " to " << log_->log_end()
               << " aside, so that the log agrees with the source of its link (reason: "
               << DeletionReason::kDiverged << ")";
  const Offset first = std::max(offset, log_->log_start());
  sync_schedule_.Truncated();
  truncation_ =
      PendingTruncation::Cut(offset, first < log_->log_end() ? std::optional(first) : std::nullopt);
  is_rewinding_ = true;
}

// --- Role

void Replica::Lead(const replication::PartitionState& state, int min_isr,
                   const std::map<BrokerId, LeaderReplica::BrokerInfo>& brokers) {
  CHECK(!is_truncating()) << name_;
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

void Replica::SetLagTimeMax(Duration time) {
  options_.replica_lag_time_max = time;
  if (leader_ != nullptr) leader_->SetLagTimeMax(time, clock_.Now());
}

void Replica::Follow(BrokerId leader, LeaderEpoch epoch) {
  CHECK(!is_truncating()) << name_;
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
  wanted_log_start_ = requested_start_ = Offset();
  if (follower_ != nullptr) {
    if (truncation_ && !truncation_->is_running()) truncation_.reset();
    FailWaitingAppends(MakeError(v1::NOT_LEADER_OR_FOLLOWER, name_ + " has another leader now"));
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
  FailWaitingAppends(MakeError(v1::NOT_LEADER_OR_FOLLOWER, named));
  callbacks_.FailLeadershipChecks(MakeError(v1::NOT_LEADER_OR_FOLLOWER, named));
  callbacks_.FailRemovals(MakeError(v1::NETWORK_EXCEPTION,
                                    named + ". Not all in-sync replicas have deleted the records "
                                            "yet. Send the request to the new leader"));
  has_changed_ = true;
}

// --- Reading

bool Replica::FinishRead(const log::LogReader& reader, const absl::Status& result) const {
  if (!log_->FinishRead(reader)) return false;
  if (!result.ok()) NoteDamage(result);
  if (log_->NeedsMaintenance()) options_.on_maintenance(id());
  return true;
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
  log_->RememberDamage(damage->first_missing);
  options_.on_damage(*this);
}

// --- Requests to the leader

bool Replica::PrepareLeaderAppend(const BatchHeader& header, size_t bytes) {
  append_time_ = clock_.WallNow();
  return log_->PrepareLeaderAppend(header, bytes, *append_time_);
}

WallTime Replica::TakeAppendTime() {
  return append_time_ ? *std::exchange(append_time_, std::nullopt) : clock_.WallNow();
}

bool Replica::CanAppend(const BatchHeader& header, size_t bytes) {
  return waiting_appends_.empty() && PrepareLeaderAppend(header, bytes);
}

void Replica::AppendLater(const BatchHeader& header, size_t bytes, Callback append) {
  waiting_appends_.Add(
      bytes, [this, header, bytes] { return PrepareLeaderAppend(header, bytes); },
      std::move(append));
}

void Replica::FailWaitingAppends(const absl::Status& why) {
  for (Callback& append : waiting_appends_.TakeAll())
    callbacks_.AddCompleted(std::move(append), why);
}

absl::StatusOr<log::AppendResult> Replica::Append(const Buffer& batch, const BatchHeader& header) {
  RETURN_IF_ERROR(CheckNotLinked());
  return AppendAsLeader(batch, header);
}

absl::StatusOr<log::AppendResult> Replica::AppendAsLeader(const Buffer& batch,
                                                          const BatchHeader& header) {
  CHECK(leader_ != nullptr);
  options_.space->AboutToWrite(batch.size());
  if (const absl::Status& space = options_.space->Check();
      !space.ok() && !header.is_control() && !MayUseReserve(*this, *options_.space)) {
    return space;
  }
  auto appended = log_->AppendAsLeader(batch, header, leader_->leader_epoch(), TakeAppendTime());
  if (!appended.ok() || !appended->duplicate) AfterAppend(appended.status());
  if (appended.ok() && !appended->duplicate) {
    leader_->Appended(log_->log_end(), clock_.Now());
    options_.traffic->received_bytes += batch.size();
    appended_bytes_ += batch.size();
    if (!header.is_control())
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
  RequestStart(before);
  return callbacks_.AddRemoval(before, std::move(done));
}

void Replica::ApplyRetention() {
  if (tier_.LimitsDeletion()) {
    const Offset uploaded = std::min(tier_.UploadedEnd(), high_watermark());
    return DeleteBefore(log_->RetentionStart(clock_.WallNow(), uploaded),
                        DeletionReason::kUploaded);
  }
  CHECK(leader_ != nullptr);
  // The log start of a linked partition follows that of the source.
  if (is_linked()) return;
  // An open transaction may have filled the disks, so that its marker cannot be replicated.
  // Retention must not wait for it then.
  const bool accepts_records = options_.space->Check().ok() && leader_->CheckAppendToAll().ok();
  DeleteBefore(log_->RetentionStart(clock_.WallNow(),
                                    accepts_records ? last_stable_offset() : high_watermark()),
               DeletionReason::kRetention);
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
    log_->MarkCommitted(notified_high_watermark_);
    has_changed_ = true;
  }
  if (!IsReadableFollower()) NotifyReaders();
  if (std::exchange(has_changed_, false)) watchers_.Notify(id());
}

// --- Records from the leader

std::optional<size_t> Replica::PrepareFollowerAppend(const FollowerReplica::Data& data) {
  append_time_ = clock_.WallNow();
  return log_->PrepareFollowerAppend(data.batches, data.tombstones_removed_below, *append_time_);
}

void Replica::AfterFileChange(Callback retry) {
  waiting_appends_.Add(
      0, [] { return true; }, std::move(retry));
}

// --- Changes of the files

bool Replica::NeedsFileChange(FileWorkQueue::Lane lane) const {
  using Lane = FileWorkQueue::Lane;
  if (truncation_) return lane == Lane::kRemovals && !truncation_->is_running();
  if (lane == Lane::kAppends) return !waiting_appends_.empty();
  if (!log_->NeedsMaintenance() || IsFileChangePostponed()) return false;
  return (lane == Lane::kRemovals) == (log_->IsLogStartDue() || log_->IsInterrupted());
}

bool Replica::IsFileChangePostponed() const {
  return log_->NeedsMaintenance() && clock_.Now() < next_maintenance_at_;
}

std::optional<log::FileChange> Replica::BeginFileChange(FileWorkQueue::Lane lane) {
  if (truncation_) return truncation_->BeginStep(id(), *log_, *options_.set_aside);
  return lane == FileWorkQueue::Lane::kAppends ? log_->BeginForAppends() : log_->BeginMaintenance();
}

void Replica::FileChangeFinished(log::FileChange::Kind kind, const char* what,
                                 const absl::Status& result) {
  if (truncation_ && truncation_->is_running()) {
    TruncationStepFinished(result);
  } else if (!result.ok()) {
    MaintenanceFailed(kind, what, result);
  } else if (kind == log::FileChange::Kind::kLogStart) {
    LOG(INFO) << name_ << ": the log start offset moved to " << log_->log_start()
              << " (reason: " << log_start_reason_ << ")";
  }
  if (kind == log::FileChange::Kind::kTruncation) {
    // If the log is already durable, no sync follows that could report this.
    if (result.ok() && !truncation_ && !log_->NeedsSync()) sync_schedule_.TruncationIsDurable();
    has_changed_ = true;
  }
  MoveLogStart();
}

void Replica::TruncationStepFinished(const absl::Status& result) {
  if (!truncation_->FinishStep(result) &&
      (follower_ != nullptr || resets_for_tier_ || is_rewinding_))
    return;
  truncation_.reset();
  if (std::exchange(is_rewinding_, false) && !result.ok()) {
    LOG(ERROR) << name_ << ": cannot rewind the log; the broker tries again: " << Describe(result);
    next_rewind_at_ = clock_.Now() + Duration::Seconds(1);
  }
  // Only committed records are uploaded.
  if (std::exchange(resets_for_tier_, false) && result.ok()) high_watermark_ = log_->log_end();
  // A damaged log is replaced as a whole.
  NoteDamage(result);
  high_watermark_ = std::min(high_watermark_, log_->log_end());
  if (follower_ != nullptr) follower_->OnTruncated(result);
  has_changed_ = true;
}

void Replica::MaintenanceFailed(log::FileChange::Kind kind, const char* what,
                                const absl::Status& why) {
  using Kind = log::FileChange::Kind;
  const MonotonicTime now = clock_.Now();
  // Appends may repeat a change many times a second. That must not postpone the deletions that free
  // the space for it.
  if (kind != Kind::kForAppends || waiting_appends_.empty())
    next_maintenance_at_ = now + SyncSchedule::kRetryDelay;
  if (now >= next_error_log_at_) {
    next_error_log_at_ = now + SyncSchedule::kRetryDelay;
    LOG(ERROR) << name_ << ": cannot " << what << ": " << Describe(why);
  }
  if (kind == Kind::kLogStart && leader_ != nullptr) {
    wanted_log_start_ = log_->log_start();
    callbacks_.FailRemovals(why);
  }
  if (kind != Kind::kForAppends && kind != Kind::kTruncation) return;
  if (log_->IsInterrupted()) ReportWrite(WriteFailures::Operation::kSync, why);
  if (!waiting_appends_.empty()) AfterAppend(why);
  FailWaitingAppends(why);
}

// --- Syncs

bool Replica::NeedsSync() const {
  // A failed truncation may leave nothing to sync. The replica must still wait for a sync, because
  // its records do not count as durable until then.
  const bool needed = log_->NeedsSync() || !sync_schedule_.IsTruncationDurable();
  if (!needed || log_->SyncInFlight() || is_truncating() || log_->IsInterrupted()) return false;
  const bool is_in_journal = log_->synced_offset() < log_->log_end() && !HasUnsafeRecords();
  return !is_in_journal || IsSegmentSyncWanted() || MustSyncSegments();
}

bool Replica::IsSyncDue() const {
  const bool is_urgent = IsSyncUrgent() || IsCatchingUp() || IsSegmentSyncWanted();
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
  sync->set_may_use_journal(is_urgent && !IsSegmentSyncWanted() && !MustSyncSegments());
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
  MoveLogStart();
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

void Replica::BeginTruncation(Offset end) {
  LOG(INFO) << name_ << ": truncates the log from offset " << log_->log_end() << " to " << end
            << ", because the leader has other records there (reason: " << DeletionReason::kDiverged
            << ")";
  if (end < high_watermark()) {
    LOG(ERROR) << name_ << ": committed records from offset " << end << " to " << high_watermark()
               << " are lost, because the leader does not have them. Either the leader was elected "
                  "uncleanly, or its disk has lost records that it had acknowledged";
  }
  if (end < log_->log_end()) sync_schedule_.Truncated();
  wanted_log_start_ = std::min(wanted_log_start_, end);
  const Offset first = std::max(end, log_->log_start());
  const bool may_be_acknowledged =
      first < log_->log_end() && (was_not_compared_ || first < high_watermark());
  truncation_ =
      PendingTruncation::Cut(end, may_be_acknowledged ? std::optional(first) : std::nullopt);
}

void Replica::BeginReset(Offset offset, const v1::RememberedProducers& producers,
                         std::optional<LeaderEpoch> epoch_before) {
  LOG(WARNING)
      << name_ << ": deletes its log, which ends at offset " << log_->log_end()
      << ", and copies the leader's log, which starts at offset " << offset
      << " (reason: " << DeletionReason::kRecopied << ")"
      << (tier_.HasRecords()
              ? ". The bucket has the earlier records"
              : ". Retention or compaction has removed records there that this replica has missed");
  damage_.reset();
  sync_schedule_.Truncated();
  truncation_ = PendingTruncation::Reset(offset, ProducersFromProto(producers), epoch_before);
}

void Replica::RemoveBefore(Offset offset) { DeleteBefore(offset, DeletionReason::kBelowLogStart); }

void Replica::DeleteBefore(Offset offset, DeletionReason reason) {
  if (offset > wanted_log_start_) log_start_reason_ = reason;
  wanted_log_start_ = std::max(wanted_log_start_, offset);
  MoveLogStart();
}

// If the log already starts there, this deletes segments that a disk error has left.
void Replica::MoveLogStart() {
  if (wanted_log_start_ > Offset() && !is_truncating()) log_->RemoveBefore(wanted_log_start_);
}

absl::Status Replica::Append(const Buffer& batches) {
  options_.space->AboutToWrite(batches.size());
  const absl::Status& space =
      is_being_added_ ? options_.space->CheckForNewReplica() : options_.space->Check();
  ASSIGN_OR_RETURN(const auto checked, CheckBatchRun(batches));
  const auto is_marker = [](const PlacedBatch& batch) { return batch.header.is_control(); };
  if (!space.ok() && !std::ranges::all_of(checked, is_marker) &&
      (is_being_added_ || !MayUseReserve(*this, *options_.space))) {
    return space;
  }
  absl::Status appended = log_->AppendAsFollower(batches, checked, TakeAppendTime());
  AfterAppend(appended);
  return appended;
}

}  // namespace conclave::broker
