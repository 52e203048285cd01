#ifndef CONCLAVE_BROKER_SERVER_BUCKET_UPLOAD_UPLOAD_SCHEDULER_H_
#define CONCLAVE_BROKER_SERVER_BUCKET_UPLOAD_UPLOAD_SCHEDULER_H_

#include <atomic>
#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <utility>

#include "broker/partition/replica_manager.h"
#include "broker/server/bucket/bucket_service.h"
#include "broker/server/bucket/upload/partition_uploader.h"
#include "common/base/executor/executor.h"
#include "common/base/types/ids.h"
#include "common/data/config/broker_config.h"
#include "common/data/metadata/partition.h"
#include "conclave/internal/bucket_peer.pb.h"
#include "conclave/v1/health.pb.h"

namespace conclave::broker {

// Has a PartitionUploader for each partition with a tier that one shard leads. It runs them in
// round-robin order, and limits their number of running changes and their memory.
//
// Not thread-safe; use it on `executor`, the shard's executor. The references must outlive it.
// Destroy it after the executors have stopped.
class UploadScheduler {
 public:
  // The shards of a broker together read at most about this many bytes for running uploads.
  static constexpr size_t kUploadMemory = size_t{256} << 20;

  // `held_bytes` counts the memory of the running uploads of all shards of the broker.
  UploadScheduler(ReplicaManager& replicas, BucketService& bucket, BucketConfig config,
                  std::shared_ptr<std::atomic<size_t>> held_bytes, Executor& executor)
      : replicas_(replicas),
        bucket_(bucket),
        config_(std::move(config)),
        held_bytes_(std::move(held_bytes)),
        executor_(executor) {
    replicas.AddLeadershipObserver(std::bind_front(&UploadScheduler::OnPartitionChanged, this));
  }
  ~UploadScheduler() { is_destroyed_ = true; }

  void SetConfig(const BucketConfig& config) { config_ = config; }

  v1::UploadReport Report() const;
  v1::ListUploadEndsResponse ListEnds(const v1::ListUploadEndsRequest& request);
  // Does nothing if this shard does not lead the partition.
  v1::RebuildTierResponse Rebuild(const v1::RebuildTierRequest& request);
  // Returns true if tiering is disabled for the partition, but its first upload may still be
  // committed.
  bool MayGainRecords(const PartitionId& id) const;
  std::optional<bool> HasCommitted(const PartitionId& id, ProducerId producer) const;

 private:
  struct Lane {
    void Add(const PartitionId& id) {
      if (queued.insert(id).second) queue.push_back(id);
    }

    // The partitions whose tiers may need a change, in round-robin order.
    std::deque<PartitionId> queue;
    std::set<PartitionId> queued;
    int running = 0;
  };

  // Returns nullptr unless this shard leads the partition.
  PartitionUploader* Find(const PartitionId& id);
  Lane& LaneOfChange(size_t bytes) { return bytes == 0 ? urgent_ : uploads_; }
  void StartChanges(Lane& lane);
  void EverySecond();
  void OnPartitionChanged(const PartitionId& id);
  void StartUploader(const PartitionId& id);
  void Enqueue(const PartitionId& id);
  void StartLater();
  // Starts the uploads, deletions and garbage collections that are due, as far as the limits allow.
  void StartWork();

  ReplicaManager& replicas_;
  BucketService& bucket_;
  BucketConfig config_;
  const std::shared_ptr<std::atomic<size_t>> held_bytes_;
  Executor& executor_;

  bool is_ticking_ = false;
  bool is_start_posted_ = false;
  bool is_destroyed_ = false;
  int running_sweeps_ = 0;
  // Uploads to a slow store must not keep an elected replica from leading.
  Lane urgent_;
  Lane uploads_;
  // The partitions that the scheduler has not yet checked for due garbage collection in this round.
  std::deque<PartitionId> unswept_;
  std::map<PartitionId, PartitionUploader> tiers_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_BUCKET_UPLOAD_UPLOAD_SCHEDULER_H_
