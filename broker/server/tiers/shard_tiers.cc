#include "broker/server/tiers/shard_tiers.h"

#include <optional>

#include "broker/partition/replica/replica.h"
#include "broker/server/tiers/elected_replica.h"
#include "common/base/types/time.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/partition_tier.h"
#include "common/data/tier/tier_commit.h"

namespace conclave::broker {
namespace {

constexpr int kMaxRunningChanges = 16;
constexpr int kMaxRunningSweeps = 4;

}  // namespace

void ShardTiers::OnMetadata(const MetadataDelta* delta) {
  if (!replicas_.image().bucket().is_set()) return;
  if (!std::exchange(is_ticking_, true)) executor_.Post([this] { EverySecond(); });
  if (delta == nullptr) return;
  for (const PartitionId& id : delta->tiers) {
    if (tiers_.contains(id)) Enqueue(id);
  }
}

void ShardTiers::EverySecond() {
  is_ticking_ = replicas_.image().bucket().is_set();
  if (is_ticking_) executor_.PostAfter(Duration::Seconds(1), [this] { EverySecond(); });
  std::erase_if(tiers_, [](const auto& entry) { return !entry.second.IsCurrent(); });
  if (is_ticking_ && replicas_.is_serving()) AddLeaderships();
  const bool begins_round = unswept_.empty();
  for (auto& [id, tier] : tiers_) {
    if (tier.Check()) Enqueue(id);
    if (begins_round) unswept_.push_back(id);
  }
  StartLater();
}

void ShardTiers::AddLeaderships() {
  const MetadataImage& image = replicas_.image();
  for (const PartitionId& id : image.PartitionsLedBy(replicas_.self())) {
    const Replica* replica = replicas_.Find(id);
    if (replica == nullptr || replica->is_future() || tiers_.contains(id)) continue;
    if (replica->tier().mode == TierMode::kNone && replica->tier().pointer.owner() == 0) continue;
    const TierAuthority authority{BucketOwnerOf(image), image.FindPartition(id)->leader_epoch,
                                  *replicas_.broker_epoch()};
    LedTier::Events events{.on_changed =
                               [this, id](size_t bytes) {
                                 --running_changes_;
                                 *held_bytes_ -= bytes;
                                 Enqueue(id);
                               },
                           .on_swept =
                               [this] {
                                 --running_sweeps_;
                                 StartLater();
                               }};
    tiers_.try_emplace(id,
                       ElectedReplica{replicas_, bucket_, executor_, id, replica->incarnation(),
                                      image.bucket().record().id(), authority},
                       config_, std::move(events));
  }
}

void ShardTiers::Enqueue(const PartitionId& id) {
  if (queued_.insert(id).second) queue_.push_back(id);
  StartLater();
}

void ShardTiers::StartLater() {
  if (!is_destroyed_ && !std::exchange(is_start_posted_, true))
    executor_.Post([this] { StartWork(); });
}

void ShardTiers::StartWork() {
  is_start_posted_ = false;
  const auto find = [this](const PartitionId& id) {
    const auto found = tiers_.find(id);
    return found != tiers_.end() && found->second.IsCurrent() ? &found->second : nullptr;
  };
  // Each shard may run one change in any case, so that other shards cannot starve it.
  while (!queue_.empty() && running_changes_ < kMaxRunningChanges &&
         (running_changes_ == 0 || *held_bytes_ < kUploadMemory)) {
    LedTier* tier = find(queue_.front());
    queued_.erase(queue_.front());
    queue_.pop_front();
    const std::optional<size_t> bytes = tier == nullptr ? std::nullopt : tier->Check();
    if (!bytes) continue;
    ++running_changes_;
    *held_bytes_ += *bytes;
    tier->StartChange(*bytes);
  }
  for (; !unswept_.empty() && running_sweeps_ < kMaxRunningSweeps; unswept_.pop_front()) {
    LedTier* tier = find(unswept_.front());
    if (tier != nullptr && tier->StartSweep()) ++running_sweeps_;
  }
}

bool ShardTiers::MayGainRecords(const PartitionId& id) const {
  const auto found = tiers_.find(id);
  return found != tiers_.end() && found->second.IsCurrent() && found->second.MayGainRecords();
}

std::optional<bool> ShardTiers::HasCommitted(const PartitionId& id, ProducerId producer) const {
  const auto found = tiers_.find(id);
  if (found == tiers_.end() || !found->second.IsCurrent()) return std::nullopt;
  return found->second.HasCommitted(producer);
}

v1::UploadReport ShardTiers::Report() const {
  v1::UploadReport report;
  report.set_flushes(replicas_.image().bucket().record().flushes());
  for (const auto& [id, tier] : tiers_) {
    if (tier.IsCurrent()) tier.AddTo(report);
  }
  return report;
}

}  // namespace conclave::broker
