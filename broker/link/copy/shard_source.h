#ifndef CONCLAVE_BROKER_LINK_COPY_SHARD_SOURCE_H_
#define CONCLAVE_BROKER_LINK_COPY_SHARD_SOURCE_H_

#include <map>
#include <memory>
#include <string>
#include <utility>

#include "broker/link/source/fetch_queue.h"
#include "broker/link/source/rate_limit.h"
#include "broker/link/source/source_cluster.h"
#include "common/base/executor/future.h"
#include "common/base/types/strong_int.h"

namespace conclave::link {

// Holds what all partitions of one shard share for one link: the connections to the source, and the
// limits for memory. Not thread-safe; use it on the shard's executor.
class ShardSource {
 public:
  ShardSource(std::unique_ptr<SourceCluster> cluster, std::shared_ptr<RateLimit> limit)
      : cluster_(std::move(cluster)), limit_(std::move(limit)) {}

  SourceCluster& cluster() const { return *cluster_; }
  // The queue and its connection exist while a partition holds the result.
  std::shared_ptr<FetchQueue> QueueOf(const std::string& endpoint);
  // Waits until fewer than 16 partitions compare their logs. Hold the result during the comparison.
  Future<std::shared_ptr<const void>> AwaitTurnToCompare();

  // Returns how many bytes a partition may fetch at once, and may have beyond its high watermark.
  // The limit for all partitions together keeps the followers from falling out of the ISR.
  size_t BytesOfPartition() const;

 private:
  const std::unique_ptr<SourceCluster> cluster_;
  const std::shared_ptr<RateLimit> limit_;
  std::map<std::string, std::weak_ptr<FetchQueue>> queues_;
  const std::shared_ptr<const void> turn_ = std::make_shared<char>();
};

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_COPY_SHARD_SOURCE_H_
