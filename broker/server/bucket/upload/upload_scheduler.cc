#include "broker/server/bucket/upload/upload_scheduler.h"

#include <optional>

#include "broker/partition/leadership/leadership.h"
#include "broker/server/bucket/upload/upload_context.h"
#include "common/base/types/time.h"
#include "common/data/bucket/tier_commit.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/partition_tier.h"
#include "glog/logging.h"

namespace conclave::broker {
namespace {

constexpr int kMaxRunningChanges = 16;
constexpr int kMaxRunningSweeps = 4;

}  // namespace

void UploadScheduler::OnPartitionChanged(const PartitionId& id) {
  const MetadataImage& image = replicas_.image();
  if (const auto found = tiers_.find(id); found != tiers_.end()) {
    const UploadContext& context = found->second.context();
    if (found->second.IsCurrent() && context.bucket_id == image.bucket().record().id() &&
        context.authority.owner == BucketOwnerOf(image) &&
        context.authority.broker_epoch == replicas_.broker_epoch())
      return Enqueue(id);
    tiers_.erase(found);
  }
  if (image.bucket().is_set()) StartUploader(id);
}

void UploadScheduler::StartUploader(const PartitionId& id) {
  auto leadership = Leadership::Begin(replicas_.leaderships(), id, {Leadership::State::kElected});
  if (leadership == nullptr) return;
  const PartitionTier& tier = leadership->Find()->metadata().tier;
  if (tier.mode == TierMode::kNone && tier.pointer.owner() == 0) return;
  const MetadataImage& image = replicas_.image();
  const TierAuthority authority{BucketOwnerOf(image), leadership->epoch(),
                                *replicas_.broker_epoch()};
  const auto on_changed = [this, id](size_t bytes) {
    CHECK_GE(--LaneOfChange(bytes).running, 0);
    CHECK_GE(held_bytes_->fetch_sub(bytes), bytes);
    Enqueue(id);
  };
  const auto on_swept = [this] {
    CHECK_GE(--running_sweeps_, 0);
    StartLater();
  };
  tiers_.try_emplace(id,
                     UploadContext{std::move(leadership), image, bucket_, executor_,
                                   image.bucket().record().id(), authority},
                     config_, PartitionUploader::Events{on_changed, on_swept});
  if (!std::exchange(is_ticking_, true)) executor_.Post([this] { EverySecond(); });
}

void UploadScheduler::EverySecond() {
  is_ticking_ = replicas_.image().bucket().is_set();
  if (is_ticking_) executor_.PostAfter(Duration::Seconds(1), [this] { EverySecond(); });
  const bool begins_round = unswept_.empty();
  for (auto& [id, tier] : tiers_) {
    if (const auto bytes = tier.IsCurrent() ? tier.Check() : std::nullopt)
      LaneOfChange(*bytes).Add(id);
    if (begins_round) unswept_.push_back(id);
  }
  StartLater();
}

void UploadScheduler::Enqueue(const PartitionId& id) {
  // StartChanges() moves the partition to the queue for uploads if it needs one.
  urgent_.Add(id);
  StartLater();
}

void UploadScheduler::StartLater() {
  if (!is_destroyed_ && !std::exchange(is_start_posted_, true))
    executor_.Post([this] { StartWork(); });
}

PartitionUploader* UploadScheduler::Find(const PartitionId& id) {
  const auto found = tiers_.find(id);
  return found != tiers_.end() && found->second.IsCurrent() ? &found->second : nullptr;
}

void UploadScheduler::StartChanges(Lane& lane) {
  // Each shard may run one upload in any case, so that other shards cannot starve it.
  while (!lane.queue.empty() && lane.running < kMaxRunningChanges &&
         (&lane == &urgent_ || lane.running == 0 || *held_bytes_ < kUploadMemory)) {
    const PartitionId id = lane.queue.front();
    lane.queued.erase(id);
    lane.queue.pop_front();
    PartitionUploader* tier = Find(id);
    const std::optional<size_t> bytes = tier == nullptr ? std::nullopt : tier->Check();
    if (!bytes) continue;
    if (Lane& right = LaneOfChange(*bytes); &right != &lane) {
      right.Add(id);
      continue;
    }
    ++lane.running;
    *held_bytes_ += *bytes;
    tier->StartChange(*bytes);
  }
}

void UploadScheduler::StartWork() {
  is_start_posted_ = false;
  StartChanges(urgent_);
  StartChanges(uploads_);
  for (; !unswept_.empty() && running_sweeps_ < kMaxRunningSweeps; unswept_.pop_front()) {
    PartitionUploader* tier = Find(unswept_.front());
    if (tier != nullptr && tier->StartSweep()) ++running_sweeps_;
  }
}

bool UploadScheduler::MayGainRecords(const PartitionId& id) const {
  const auto found = tiers_.find(id);
  return found != tiers_.end() && found->second.IsCurrent() && found->second.MayGainRecords();
}

std::optional<bool> UploadScheduler::HasCommitted(const PartitionId& id,
                                                  ProducerId producer) const {
  const auto found = tiers_.find(id);
  if (found == tiers_.end() || !found->second.IsCurrent()) return std::nullopt;
  return found->second.HasCommitted(producer);
}

v1::UploadReport UploadScheduler::Report() const {
  v1::UploadReport report;
  report.set_measured(0);
  report.set_flushes(replicas_.image().bucket().record().flushes());
  for (const auto& [id, tier] : tiers_) {
    if (tier.IsCurrent()) tier.AddTo(report);
  }
  return report;
}

v1::ListUploadEndsResponse UploadScheduler::ListEnds(const v1::ListUploadEndsRequest& request) {
  v1::ListUploadEndsResponse response;
  response.add_metadata_indexes(replicas_.image().position().index.value());
  for (auto& [id, tier] : tiers_) {
    const auto offset = tier.IsCurrent() ? tier.EndForCut(request.flushes()) : std::nullopt;
    if (!offset) continue;
    v1::ListUploadEndsResponse::End& end = *response.add_ends();
    end.set_topic_id(id.topic.ToBytes());
    end.set_partition(id.index.value());
    end.set_leader_epoch(tier.context().authority.leader_epoch.value());
    end.set_high_watermark(offset->value());
  }
  return response;
}

v1::RebuildTierResponse UploadScheduler::Rebuild(const v1::RebuildTierRequest& request) {
  if (PartitionUploader* tier = Find(PartitionIdIn(request))) tier->RequestRebuild();
  for (auto& [id, tier] : tiers_) {
    if (PartitionIdIn(request).topic.IsNone() && tier.has_failed_rebuild()) tier.RequestRebuild();
  }
  return {};
}

}  // namespace conclave::broker
