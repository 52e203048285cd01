#ifndef CONCLAVE_BROKER_SERVER_METRICS_BROKER_METRICS_H_
#define CONCLAVE_BROKER_SERVER_METRICS_BROKER_METRICS_H_

#include <functional>
#include <span>
#include <string>

#include "broker/partition/replica_set.h"
#include "broker/server/metrics/topic_series.h"
#include "common/executor/executor.h"
#include "common/metrics/metric_samples.h"
#include "common/types/ids.h"

namespace conclave::broker {

// The maximum number of topics with their own series. The others are summed up as "(other)".
inline constexpr size_t kMaxTopicSeries = 1000;

// Adds the metrics of the broker's partitions and disk. Must be called on `executor`, the executor
// of the partitions. `done` is called there, too; the references must stay valid until then.
void AddBrokerMetrics(ReplicaSet& replicas, TopicSeries& series, Executor& executor,
                      MetricSamples& samples, std::function<void()> done);

// Adds the metrics of the broker's session with the active controller.
void AddSessionMetrics(bool is_active, LogIndex metadata_index, MetricSamples& samples);

// The definitions of these metrics, for docs/metrics.md.
std::span<const Metric* const> BrokerMetrics();

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_METRICS_BROKER_METRICS_H_
