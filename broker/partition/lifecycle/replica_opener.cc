#include "broker/partition/lifecycle/replica_opener.h"

#include <glog/logging.h>

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "broker/log/segments/log_damage.h"
#include "common/base/error/error.h"

namespace conclave::broker {

ReplicaOpener::ReplicaOpener(const Options& options, std::shared_ptr<DataDirectory> directory,
                             FileSystem& fs, LocalPartitionRegistry& partitions,
                             DirtyReplicaQueue& pending, DelayMeter& delays, const Clock& clock)
    : directory_(std::move(directory)),
      partitions_(partitions),
      pending_(pending),
      space_(fs, directory_->path(), options.free_bytes_min, options.shards),
      set_aside_(fs, space_, directory_->set_aside_path()),
      tail_budget_(options.tail_memory),
      segment_budget_(options.shards),
      context_{
          options.self, options.replica_lag_time_max, clock, space_, write_failures_, set_aside_,
          delays} {
  context_.on_damage = [this](const PartitionId& id) {
    partitions_.DamageFound(id);
    if (on_damage_) on_damage_(id);
  };
  context_.on_maintenance = [this](const PartitionId& id) {
    pending_.Add(*partitions_.FindReplica(id));
  };
}

void ReplicaOpener::SetLagTimeMax(Duration time) {
  if (std::exchange(context_.replica_lag_time_max, time) == time) return;
  partitions_.ForEachReplica([&](Replica& replica) {
    if (replica.leader() != nullptr)
      ReplicaHandle(pending_, &replica)->leader()->SetLagTimeMax(time, context_.clock.Now());
  });
}

void ReplicaOpener::UpdateSegmentBudget() {
  // Counting the segments visits every replica, so only every fifth update does it.
  constexpr uint64_t kUpdatesPerCount = 5;
  if (budget_updates_++ % kUpdatesPerCount == 0) {
    segment_count_ = 0;
    partitions_.ForEachReplica(
        [this](Replica& replica) { segment_count_ += replica.log().segment_count(); });
  }
  const bool was_used_up = segment_budget_.IsUsedUp();
  segment_budget_.Update(segment_count_, space_.HasFewInodes());
  LOG_IF(WARNING, segment_budget_.IsUsedUp() && !was_used_up)
      << "the directory " << directory_->path() << " has "
      << (space_.HasFewInodes() ? "few free inodes" : "very many segments")
      << ", so small segments may now stay open longer than segment.bytes and segment.ms allow. "
         "Look for topics with tiny values of these settings";
}

log::PartitionLog::OpenOptions ReplicaOpener::OptionsFor(const PartitionId& id, Origin origin) {
  log::PartitionLog::OpenOptions open;
  open.tail_budget = &tail_budget_;
  open.segment_budget = &segment_budget_;
  open.journal = directory_->journal();
  open.id = id;
  switch (origin) {
    case Origin::kCreated:
      // A new log is durable, so it needs neither a scan nor a sync.
      open.clean_stop = true;
      break;
    case Origin::kEarlierProcess:
      open.recovery_point = directory_->RecoveryPointOf(id);
      open.committed = directory_->StoredHighWatermarkOf(id);
      open.clean_stop = directory_->clean_stop().has_value();
      open.no_torn_writes = directory_->no_torn_writes();
      break;
    case Origin::kLossAccepted: {
      open.recovery_point = directory_->RecoveryPointOf(id);
      open.committed = directory_->StoredHighWatermarkOf(id);
      const DamagedLog* damaged = partitions_.FindDamagedLog(id);
      if (damaged != nullptr && damaged->damage) {
        open.recovery_point = std::min(open.recovery_point, damaged->damage->first_missing);
        open.committed = std::min(open.committed, damaged->damage->first_missing);
      }
      break;
    }
  }
  return open;
}

absl::Status ReplicaOpener::Add(const std::string& directory,
                                const log::PartitionIdentity& identity, OpenedLog log,
                                Origin origin) {
  if (!log.ok()) {
    const bool is_temporary = ErrorCodeOf(log.status()) == v1::OUT_OF_RESOURCES;
    if (is_temporary || origin == Origin::kCreated) return log.status();
    const auto damage = log::DamageOf(log.status());
    const std::string what =
        damage ? absl::StrCat(log::DescribeDamage(*damage), ". ", log::RepairAdvice(*damage))
               : Describe(log.status());
    LOG(ERROR) << "the broker works without the log in " << directory << ": " << what;
    partitions_.SetDamaged({identity, directory, what, damage});
    return absl::OkStatus();
  }
  const PartitionId id{identity.topic_id, identity.partition};
  Offset high_watermark =
      origin == Origin::kCreated ? Offset(0) : directory_->StoredHighWatermarkOf(id);
  const Offset end = (*log)->log_end();
  if ((*log)->truncation_announced()) high_watermark = std::min(high_watermark, end);
  if (end < high_watermark && origin == Origin::kEarlierProcess) {
    const std::string what =
        absl::StrCat(directory, " ends at offset ", end.value(),
                     ", although it had committed records up to offset ", high_watermark.value(),
                     ": the disk has lost records that were synced");
    LOG(ERROR) << what;
    partitions_.SetDamaged({identity, directory, what, std::nullopt});
    return absl::OkStatus();
  }
  Replica& replica = partitions_.SetReplica(std::make_unique<Replica>(
      identity, *std::move(log), high_watermark, ++last_incarnation_, context_));
  replica.traffic().topic = traffic_.Of(identity.topic);
  pending_.Add(replica);
  return absl::OkStatus();
}

}  // namespace conclave::broker
