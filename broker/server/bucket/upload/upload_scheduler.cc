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
    CHECK_GE(--running_changes_, 0);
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
    if (tier.IsCurrent() && tier.Check()) Enqueue(id);
    if (begins_round) unswept_.push_back(id);
  }
  StartLater();
}

void UploadScheduler::Enqueue(const PartitionId& id) {
  if (queued_.insert(id).second) queue_.push_back(id);
  StartLater();
}

void UploadScheduler::StartLater() {
  if (!is_destroyed_ && !std::exchange(is_start_posted_, true))
    executor_.Post([this] { StartWork(); });
}

void UploadScheduler::StartWork() {
  is_start_posted_ = false;
  const auto find = [this](const PartitionId& id) {
    const auto found = tiers_.find(id);
    return found != tiers_.end() && found->second.IsCurrent() ? &found->second : nullptr;
  };
  // Each shard may run one change in any case, so that other shards cannot starve it.
  while (!queue_.empty() && running_changes_ < kMaxRunningChanges &&
         (running_changes_ == 0 || *held_bytes_ < kUploadMemory)) {
    PartitionUploader* tier = find(queue_.front());
    queued_.erase(queue_.front());
    queue_.pop_front();
    const std::optional<size_t> bytes = tier == nullptr ? std::nullopt : tier->Check();
    if (!bytes) continue;
    ++running_changes_;
    *held_bytes_ += *bytes;
    tier->StartChange(*bytes);
  }
  for (; !unswept_.empty() && running_sweeps_ < kMaxRunningSweeps; unswept_.pop_front()) {
    PartitionUploader* tier = find(unswept_.front());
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
  report.set_flushes(replicas_.image().bucket().record().flushes());
  for (const auto& [id, tier] : tiers_) {
    if (tier.IsCurrent()) tier.AddTo(report);
  }
  return report;
}

}  // namespace conclave::broker
