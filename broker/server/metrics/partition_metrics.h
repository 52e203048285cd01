#ifndef CONCLAVE_BROKER_SERVER_METRICS_PARTITION_METRICS_H_
#define CONCLAVE_BROKER_SERVER_METRICS_PARTITION_METRICS_H_

#include <functional>
#include <span>
#include <string>

#include "broker/partition/replica_manager.h"
#include "common/base/executor/executor.h"
#include "common/base/metrics/metric_samples.h"

namespace conclave::broker {

// Adds the metrics of each open replica of `topic` on this broker. Adds nothing for an unknown
// topic. Must be called on `executor`, the shard's executor. `done` is called there, too;
// `replicas` and `samples` must stay valid until then.
void AddPartitionMetrics(const ReplicaManager& replicas, const std::string& topic,
                         Executor& executor, MetricSamples& samples, std::function<void()> done);

// The definitions of these metrics, for docs/metrics.md.
std::span<const Metric* const> PartitionMetrics();

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_METRICS_PARTITION_METRICS_H_
