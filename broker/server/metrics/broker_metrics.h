#ifndef CONCLAVE_BROKER_SERVER_METRICS_BROKER_METRICS_H_
#define CONCLAVE_BROKER_SERVER_METRICS_BROKER_METRICS_H_

#include <functional>
#include <span>
#include <string>

#include "broker/partition/replica_manager.h"
#include "broker/server/coordinator/coordinator_memory.h"
#include "broker/server/fetch/replica_selector.h"
#include "broker/server/metrics/topic_metrics_limiter.h"
#include "broker/server/services/recompression_queue.h"
#include "common/base/executor/executor.h"
#include "common/base/metrics/metric_samples.h"
#include "common/base/types/ids.h"

namespace conclave::broker {

// The maximum number of topics with their own series. The others are summed up as "(other)".
inline constexpr size_t kMaxTopicSeries = 1000;

// The metrics of one shard. The metrics of topics are separate, because their number is limited for
// the whole broker.
struct ShardSamples {
  MetricSamples samples;
  TopicMetricsLimiter::ByTopic topics;
};

// Adds the metrics of a shard's partitions. Must be called on `executor`, the executor of the
// shard. `done` is called there, too; the references must stay valid until then.
void AddShardMetrics(ReplicaManager& replicas, Executor& executor, ShardSamples& result,
                     std::function<void()> done);

void AddRecompressionMetrics(const RecompressionQueue::Counters& counters, MetricSamples& samples);

// Adds the metrics of topics, whose values are the sums of all shards.
void AddTopicMetrics(const TopicMetricsLimiter::ByTopic& topics, MetricSamples& samples);
void AddRackMetrics(const ReplicaSelector& selector, MetricSamples& samples);
void AddUnreachableLeaders(size_t count, MetricSamples& samples);

// Adds the metrics of the broker's session with the active controller.
void AddSessionMetrics(bool is_active, LogIndex metadata_index, MetricSamples& samples);
void AddCoordinatorMemory(const CoordinatorMemory& memory, MetricSamples& samples);

// The definitions of these metrics, for docs/metrics.md.
std::span<const Metric* const> BrokerMetrics();

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_METRICS_BROKER_METRICS_H_
