#ifndef CONCLAVE_BROKER_SERVER_METRICS_SHARD_METRICS_H_
#define CONCLAVE_BROKER_SERVER_METRICS_SHARD_METRICS_H_

#include <functional>
#include <map>
#include <string>

#include "broker/server/metrics/topic_metrics_limiter.h"
#include "broker/server/shards/shard_set.h"
#include "common/base/metrics/metric_samples.h"
#include "common/network/transport/transport.h"

namespace conclave::broker {

// Collects the metrics of all shards and directories of a broker. A shard whose disk hangs is left
// out.
//
// Not thread-safe; use it on the executor of the node, where `done` runs, too. All references must
// outlive it, and `samples` must stay valid until `done` is called.
class ShardMetrics {
 public:
  ShardMetrics(ShardSet& shards, Transport& transport);

  void Add(MetricSamples& samples, std::function<void()> done);
  // Adds the metrics of each replica of a topic.
  void AddPartitions(const std::string& topic, MetricSamples& samples, std::function<void()> done);

 private:
  struct Sums;

  void Finish(const Sums& sums, MetricSamples& samples);

  ShardSet& shards_;
  Transport& transport_;
  TopicMetricsLimiter series_;
  // The last values of each shard. They are used again if the shard does not answer, because a
  // counter must not decrease.
  std::map<int, TopicMetricsLimiter::ByTopic> topics_of_shards_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_METRICS_SHARD_METRICS_H_
