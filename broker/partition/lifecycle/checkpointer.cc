#include "broker/partition/lifecycle/checkpointer.h"

#include <glog/logging.h>

#include <algorithm>

#include "common/base/error/error.h"

namespace conclave::broker {

void Checkpointer::Tick(bool is_urgent) {
  executor_.CheckCurrent();
  ++seconds_;
  if (is_urgent || seconds_ % kHighWatermarkSeconds == 0) StoreHighWatermarks();
  if (is_urgent || seconds_ % kRecoveryPointSeconds == 0) StoreRecoveryPoints();
}

void Checkpointer::Finished() {
  if (on_finished_) on_finished_();
}

void Checkpointer::Add(const Replica& replica, Offsets& high_watermarks, Offsets& recovery_points) {
  const PartitionId id = replica.id();
  // A crash may remove records that are not durable, even if they were committed.
  high_watermarks[{id.topic, id.index}] =
      std::min(replica.high_watermark(), replica.log().recoverable_offset());
  recovery_points[{id.topic, id.index}] = replica.log().synced_offset();
}

Checkpointer::Offsets Checkpointer::OffsetsOfDamagedLogs(
    Offset (DataDirectory::*stored)(const PartitionId&) const) const {
  Offsets offsets;
  for (const PartitionId& id : partitions_.Troubled()) {
    if (partitions_.FindDamagedLog(id) == nullptr) continue;
    offsets[{id.topic, id.index}] = (directory_.get()->*stored)(id);
  }
  return offsets;
}

// --- High watermarks

void Checkpointer::StoreHighWatermarks() {
  if (storing_high_watermarks_) return;
  Offsets offsets = OffsetsOfDamagedLogs(&DataDirectory::StoredHighWatermarkOf);
  Offsets unused;
  partitions_.ForEachReplica(
      [&offsets, &unused](const Replica& replica) { Add(replica, offsets, unused); });
  if (offsets == stored_high_watermarks_) {
    ForgetStale(&Stale::in_high_watermarks, *stored_high_watermarks_);
    return Finished();
  }
  storing_high_watermarks_ = true;
  written_high_watermarks_ = offsets;
  background_.Post([this, offsets = std::move(offsets)]() mutable {
    absl::Status written = directory_->WriteHighWatermarks(offsets, shard_);
    executor_.Post([this, offsets = std::move(offsets), written = std::move(written)]() mutable {
      storing_high_watermarks_ = false;
      if (written.ok()) {
        stored_high_watermarks_ = std::move(offsets);
        ForgetStale(&Stale::in_high_watermarks, *stored_high_watermarks_);
      } else {
        LOG(ERROR) << "cannot store the high watermarks: " << Describe(written);
      }
      Finished();
    });
  });
}

Offset Checkpointer::StoredHighWatermarkOf(const PartitionId& id) const {
  if (!stored_high_watermarks_) return directory_->StoredHighWatermarkOf(id);
  const auto found = stored_high_watermarks_->find({id.topic, id.index});
  return found == stored_high_watermarks_->end() ? Offset(0) : found->second;
}

bool Checkpointer::CorrectHighWatermark(const Replica& replica) {
  const PartitionId id = replica.id();
  const Offset running =
      storing_high_watermarks_ ? written_high_watermarks_[{id.topic, id.index}] : Offset(0);
  if (std::max(running, StoredHighWatermarkOf(id)) <= replica.log().log_end()) return false;
  StoreHighWatermarks();
  return true;
}

// --- Recovery points

void Checkpointer::RequestMaintenance(Replica& replica) {
  log::PartitionLog& log = replica.log();
  log.ReleaseReservedIfIdle();
  log.RollIfAged(executor_.clock().WallNow());
  log.Checkpoint();
  if (log.NeedsMaintenance() || log.AwaitsSegmentSync()) pending_.Add(replica);
}

void Checkpointer::StoreRecoveryPoints() {
  if (std::exchange(storing_recovery_points_, true)) return;
  Offsets offsets = OffsetsOfDamagedLogs(&DataDirectory::RecoveryPointOf);
  Offsets unused;
  partitions_.ForEachReplica([this, &offsets, &unused](Replica& replica) {
    RequestMaintenance(replica);
    Add(replica, unused, offsets);
  });
  background_.Post([this, offsets = std::move(offsets)]() mutable {
    absl::Status written = directory_->WriteRecoveryPoints(offsets, shard_);
    executor_.Post([this, offsets = std::move(offsets), written = std::move(written)] {
      storing_recovery_points_ = false;
      if (written.ok()) {
        RecoveryPointsStored(offsets);
      } else {
        LOG(ERROR) << "cannot store the recovery points: " << Describe(written);
      }
      Finished();
    });
  });
}

void Checkpointer::RecoveryPointsStored(const Offsets& offsets) {
  if (!run_state_.IsRunning()) return;
  for (const auto& [key, offset] : offsets) {
    const PartitionId id{key.topic_id, key.partition};
    Replica* replica = partitions_.FindReplica(id);
    if (replica == nullptr || !replica->log().truncation_announced()) continue;
    // If the stored high watermark is beyond the durable records, it was stored before a truncation
    // of the log. The next start then needs the marker file of the truncation, so do not remove it
    // yet.
    if (StoredHighWatermarkOf(id) > replica->log().recoverable_offset()) continue;
    replica->log().RecoveryPointStored(offset);
    pending_.Add(*replica);
  }
  ForgetStale(&Stale::in_recovery_points, offsets);
}

void Checkpointer::ForgetStale(bool Stale::*file, const Offsets& stored) {
  for (auto it = stale_.begin(); it != stale_.end();) {
    Stale& stale = it->second;
    if (!stored.contains({it->first.topic, it->first.index})) stale.*file = false;
    it = stale.in_high_watermarks || stale.in_recovery_points ? std::next(it) : stale_.erase(it);
  }
}

}  // namespace conclave::broker
