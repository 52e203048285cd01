#include "broker/partition/replica/replica.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "broker/log/segments/log_damage.h"
#include "broker/partition/replica/remembered_producers.h"
#include "common/base/error/error.h"
#include "common/base/types/deletion_reason.h"
#include "common/base/types/time.h"
#include "glog/logging.h"

namespace conclave::broker {

using replication::FollowerReplica;
using replication::LeaderReplica;

Replica::Replica(log::PartitionIdentity identity, std::unique_ptr<log::PartitionLog> log,
                 Offset high_watermark, uint64_t incarnation, const ReplicaContext& context)
    : identity_(std::move(identity)),
      incarnation_(incarnation),
      context_(context),
      metadata_{identity_.topic},
      name_(log::PartitionDirectoryName(identity_.topic, identity_.partition)),
      log_(std::move(log)),
      damage_(log_->known_damage()),
      // The stored high watermark may be older than the latest deletion of records. Only committed
      // records are deleted, so the high watermark is at least the log start. With a lower one,
      // followers could not delete these records either. Compacted records are committed, too.
      high_watermark_(std::max(
          {std::min(high_watermark, log_->log_end()), log_->log_start(), log_->compaction().end})),
      // Fetch sessions get greater numbers than those of earlier incarnations, which the leader may
      // still know.
      last_session_(static_cast<int64_t>(incarnation << 32)) {}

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

void Replica::SetMetadata(ReplicaMetadata metadata) {
  const ReplicaMetadata before = std::exchange(metadata_, std::move(metadata));
  if (topic() != before.topic) {
    name_ = log::PartitionDirectoryName(topic(), identity_.partition);
    watchers_.MarkChanged();
  }
  trimmer_.FollowTierStart();
  const TopicConfig& config = metadata_.config;
  // The newest segment is never compacted, so it must end within max.compaction.lag.ms (KIP-354).
  Duration segment_age = config.segment_age;
  if (config.compaction && config.compaction->max_lag) {
    segment_age = std::min(segment_age, *config.compaction->max_lag);
  }
  const bool is_local = metadata_.tier.LimitsDeletion();
  log_->SetConfig(
      {.segment_bytes = config.segment_bytes,
       .segment_age = segment_age,
       .index_interval_bytes = config.index_interval_bytes,
       .retention_age = is_local ? config.local_retention_age : config.retention_age,
       .retention_bytes = is_local ? config.local_retention_bytes : config.retention_bytes});
}

// --- Role

void Replica::Lead(const replication::PartitionState& state, int min_isr,
                   const std::map<BrokerId, LeaderReplica::BrokerInfo>& brokers) {
  CHECK(!is_truncating()) << name_;
  const MonotonicTime now = context_.clock.Now();
  const auto flush_policy = config().acknowledge_unsynced ? replication::FlushPolicy::kReplicated
                            : config().uses_sync_quorum   ? replication::FlushPolicy::kQuorum
                                                          : replication::FlushPolicy::kFsync;
  if (leader_ != nullptr && leader_->leader_epoch() == state.leader_epoch) {
    // The old information may say that the ISR needs a demoted replica that has just left it.
    leader_->SetBrokers(brokers, now);
    leader_->MetadataChanged(state, min_isr, now);
    leader_->SetFlushPolicy(flush_policy);
    return;
  }
  EndRole();
  LeaderReplica::Start start;
  start.state = state;
  start.min_isr = min_isr;
  start.flush_policy = flush_policy;
  start.log = position();
  start.high_watermark = high_watermark_;
  const replication::LeaderLog& log = *this;
  leader_ = std::make_unique<LeaderReplica>(
      LeaderReplica::Config{context_.self, context_.replica_lag_time_max}, std::move(start), log,
      now);
  leader_->SetBrokers(brokers, now);
  LOG(INFO) << name_ << ": this broker is the leader now; leader epoch " << state.leader_epoch
            << ", log end offset " << log_->log_end() << ", high watermark " << high_watermark_;
}

bool Replica::Follow(BrokerId leader, LeaderEpoch epoch, bool needs_full_copy) {
  CHECK(!is_truncating()) << name_;
  const bool needed_full_copy = std::exchange(needs_full_copy_, needs_full_copy);
  if (follower_ != nullptr && following_ == leader && follower_->leader_epoch() == epoch)
    return needed_full_copy != needs_full_copy;
  EndRole();
  replication::FollowerLog& log = *this;
  follower_ = std::make_unique<FollowerReplica>(epoch, last_session_, high_watermark_, log);
  following_ = leader;
  return true;
}

void Replica::EndRole() {
  high_watermark_ = std::min(high_watermark(), log_->log_end());
  if (leader_ != nullptr) {
    // Do this before Resign(), which forgets a proposed ISR. The controller may have accepted the
    // proposal and elected one of its members, so requests succeed only if these have confirmed
    // them, too.
    requests_.FailAll("this broker is not the leader any more");
    leader_->Resign();
    leader_.reset();
    LOG(INFO) << name_ << ": this broker is not the leader any more";
  }
  trimmer_.CancelAll();
  if (follower_ != nullptr) {
    if (truncation_ && !truncation_->is_running()) truncation_.reset();
    appender_.FailWaiting(MakeError(v1::NOT_LEADER_OR_FOLLOWER, name_ + " has another leader now"));
    last_session_ = follower_->session();
    follower_.reset();
    following_ = kNoBroker;
  }
  watchers_.MarkChanged();
}

// --- Reading

bool Replica::FinishRead(const log::LogReader& reader, const absl::Status& result) const {
  if (!log_->FinishRead(reader)) return false;
  if (!result.ok()) NoteDamage(result);
  if (log_->NeedsMaintenance()) context_.on_maintenance(id());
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
  context_.on_damage(id());
}

void Replica::ReportWrite(WriteFailureTracker::Operation operation, const absl::Status& result) {
  context_.write_failures.Report(id(), name_, operation, result, context_.clock.Now());
}

void Replica::ProcessPending() {
  requests_.RunCompleted();
  if (high_watermark() != notified_high_watermark_) {
    notified_high_watermark_ = high_watermark();
    log_->MarkCommitted(notified_high_watermark_);
    watchers_.MarkChanged();
  }
  if (!IsReadableFollower()) watchers_.WakeReaders();
  watchers_.Notify(id());
}

// --- Truncations

void Replica::Truncate(PendingTruncation truncation) {
  CHECK(leader_ == nullptr && !is_truncating()) << name_;
  if (truncation.is_reset()) damage_.reset();
  if (truncation.is_reset() || truncation.end() < log_->log_end()) syncs_.Truncated();
  truncation_ = std::move(truncation);
}

void Replica::FinishTruncation(const absl::Status& result) {
  truncation_.reset();
  // A damaged log is replaced as a whole.
  NoteDamage(result);
  // All records below the log start are committed, so the high watermark is never less than it.
  // The log start may have moved even if the operation has failed because the disk is full.
  high_watermark_ = std::max(std::min(high_watermark_, log_->log_end()), log_->log_start());
  if (follower_ != nullptr) follower_->OnTruncated();
  watchers_.MarkChanged();
}

// --- The log, as LeaderReplica and FollowerReplica see it

replication::EpochEnd Replica::EndOfEpoch(LeaderEpoch epoch) const {
  const conclave::log::EpochEnd end = log_->EndOfEpoch(epoch);
  return {end.epoch, end.end};
}

replication::LogPosition Replica::position() const {
  return {log_->log_end(), syncs_.durable_offset()};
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
  trimmer_.CancelFrom(end);
  const bool may_be_acknowledged =
      metadata_.was_not_compared || std::max(end, log_->log_start()) < high_watermark();
  Truncate(PendingTruncation::Cut(end, may_be_acknowledged ? std::optional(end) : std::nullopt));
}

void Replica::BeginReset(Offset offset, const v1::RememberedProducers& producers,
                         std::optional<LeaderEpoch> epoch_before) {
  // The logs have not diverged if the leader's last deleted record has this log's last epoch.
  const bool may_have_diverged = metadata_.was_not_compared && epoch_before != log_->last_epoch() &&
                                 log_->log_start() < log_->log_end();
  const bool may_be_last_copy =
      may_have_diverged || (metadata_.tier.HasRecords() && metadata_.tier.is_incomplete);
  LOG(WARNING)
      << name_ << ": deletes its log, which ends at offset " << log_->log_end()
      << ", and copies the leader's log, which starts at offset " << offset
      << " (reason: " << DeletionReason::kRecopied << ")"
      << (may_have_diverged  ? ". It first sets its records aside, because the leader was elected "
                               "without a comparison with them"
          : may_be_last_copy ? ". It first sets its records aside, because the bucket lacks objects"
          : metadata_.tier.HasRecords()
              ? ". The bucket has the earlier records"
              : ". Retention or compaction has removed records there that this replica has missed");
  Truncate(PendingTruncation::Reset(offset, ProducersFromProto(producers), epoch_before,
                                    may_be_last_copy ? std::optional(Offset()) : std::nullopt));
}

void Replica::RemoveBefore(Offset offset) {
  trimmer_.DeleteBefore(offset, DeletionReason::kBelowLogStart);
}

}  // namespace conclave::broker
