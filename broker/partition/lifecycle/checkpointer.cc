#include "broker/partition/lifecycle/checkpointer.h"

#include <glog/logging.h>

#include <algorithm>

#include "broker/partition/replica/replica_visitor.h"
#include "common/error/error.h"

namespace conclave::broker {

void Checkpointer::Tick(bool is_urgent) {
  ++seconds_;
  if (is_urgent || seconds_ % kHighWatermarkSeconds == 0) StoreHighWatermarks();
  if (is_urgent || seconds_ % kRecoveryPointSeconds == 0) PrepareRecoveryPoints();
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
  background_.Post([this, offsets = std::move(offsets)]() mutable {
    absl::Status written = directory_->WriteHighWatermarks(offsets);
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

// --- Recovery points

void Checkpointer::PrepareRecoveryPoints() {
  if (std::exchange(storing_recovery_points_, true)) return;
  const auto all_are_ready = std::make_shared<bool>(true);
  VisitReplicas(
      partitions_, run_state_, executor_,
      [this, all_are_ready](Replica& replica) {
        return *all_are_ready = PrepareRecoveryPoint(replica);
      },
      [this, all_are_ready] {
        if (*all_are_ready && run_state_.IsRunning()) return StoreRecoveryPoints();
        storing_recovery_points_ = false;
        Finished();
      });
}

bool Checkpointer::PrepareRecoveryPoint(Replica& replica) {
  const ReplicaHandle handle(pending_, &replica);
  replica.log().ReleaseReservedIfIdle();
  if (absl::Status status = replica.log().RollIfAged(executor_.clock().WallNow()); !status.ok()) {
    LOG(ERROR) << replica.name() << ": cannot start a new segment: " << Describe(status);
  }
  const absl::Status status = replica.log().Checkpoint();
  if (status.ok()) return true;
  if (!replica.log().failure().ok()) {
    run_state_.Fail(status);
  } else {
    LOG(ERROR) << replica.name()
               << ": cannot write a checkpoint; the last one stays valid: " << Describe(status);
  }
  return false;
}

void Checkpointer::StoreRecoveryPoints() {
  Offsets offsets = OffsetsOfDamagedLogs(&DataDirectory::RecoveryPointOf);
  Offsets unused;
  partitions_.ForEachReplica(
      [&offsets, &unused](const Replica& replica) { Add(replica, unused, offsets); });
  background_.Post([this, offsets = std::move(offsets)]() mutable {
    absl::Status written = directory_->WriteRecoveryPoints(offsets);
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
    const ReplicaHandle replica(pending_, partitions_.FindReplica(id));
    // If the stored high watermark is beyond the durable records, it was stored before a truncation
    // of the log. The next start then needs the marker file of the truncation, so do not remove it
    // yet.
    if (!replica || StoredHighWatermarkOf(id) > replica->log().recoverable_offset()) continue;
    if (absl::Status status = replica->log().RecoveryPointStored(offset); !status.ok()) {
      LOG(ERROR) << replica->name()
                 << ": cannot remove the record of old truncations: " << Describe(status);
    }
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
