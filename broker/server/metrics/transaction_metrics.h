#ifndef CONCLAVE_BROKER_SERVER_METRICS_TRANSACTION_METRICS_H_
#define CONCLAVE_BROKER_SERVER_METRICS_TRANSACTION_METRICS_H_

#include <span>

#include "broker/server/shards/shard.h"
#include "common/base/metrics/metric_samples.h"

namespace conclave::broker {

// Adds the metrics of a shard's transactions. Must be called on the shard's executor.
void AddTransactionMetrics(const Shard& shard, MetricSamples& samples);

// The definitions of these metrics, for docs/metrics.md.
std::span<const Metric* const> TransactionMetrics();

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_METRICS_TRANSACTION_METRICS_H_
