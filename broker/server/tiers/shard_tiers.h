#ifndef CONCLAVE_BROKER_SERVER_TIERS_SHARD_TIERS_H_
#define CONCLAVE_BROKER_SERVER_TIERS_SHARD_TIERS_H_

#include <atomic>
#include <cstddef>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <utility>

#include "broker/partition/replica_set.h"
#include "broker/server/bucket/bucket_service.h"
#include "broker/server/tiers/led_tier.h"
#include "common/base/executor/executor.h"
#include "common/base/types/ids.h"
#include "common/data/config/broker_config.h"
#include "common/data/metadata/delta.h"
#include "common/data/metadata/partition.h"
#include "conclave/v1/health.pb.h"

namespace conclave::broker {

// Has a LedTier for each partition with a tier that one shard leads. It lets them take turns, and
// limits their number of running changes and their memory.
//
// Not thread-safe; use it on `executor`, the shard's executor. The references must outlive it.
// Destroy it after the executors have stopped.
class ShardTiers {
 public:
  // The shards of a broker together read at most about this many bytes for running uploads.
  static constexpr size_t kUploadMemory = size_t{256} << 20;

  // All shards of a broker share `held_bytes`.
  ShardTiers(ReplicaSet& replicas, BucketService& bucket, BucketConfig config,
             std::shared_ptr<std::atomic<size_t>> held_bytes, Executor& executor)
      : replicas_(replicas),
        bucket_(bucket),
        config_(std::move(config)),
        held_bytes_(std::move(held_bytes)),
        executor_(executor) {}
  ~ShardTiers() { is_destroyed_ = true; }

  void SetConfig(const BucketConfig& config) { config_ = config; }
  // Reports a change of the metadata or of the replicas; see ReplicaSet::SetObserver().
  void OnMetadata(const MetadataDelta* delta);

  v1::UploadReport Report() const;
  // These two ask the LedTier of a partition.
  bool MayGainRecords(const PartitionId& id) const;
  std::optional<bool> HasCommitted(const PartitionId& id, ProducerId producer) const;

 private:
  void EverySecond();
  void AddLeaderships();
  void Enqueue(const PartitionId& id);
  void StartLater();
  // Starts the changes and sweeps that are due, as far as the limits allow.
  void StartWork();

  ReplicaSet& replicas_;
  BucketService& bucket_;
  BucketConfig config_;
  const std::shared_ptr<std::atomic<size_t>> held_bytes_;
  Executor& executor_;

  bool is_ticking_ = false;
  bool is_start_posted_ = false;
  bool is_destroyed_ = false;
  int running_changes_ = 0;
  int running_sweeps_ = 0;
  // The partitions that may have a change to make, in the order of their turns.
  std::deque<PartitionId> queue_;
  std::set<PartitionId> queued_;
  // The partitions that have not been asked for a sweep in this round.
  std::deque<PartitionId> unswept_;
  std::map<PartitionId, LedTier> tiers_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_TIERS_SHARD_TIERS_H_
