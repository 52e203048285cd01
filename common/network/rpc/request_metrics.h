#ifndef CONCLAVE_COMMON_NETWORK_RPC_REQUEST_METRICS_H_
#define CONCLAVE_COMMON_NETWORK_RPC_REQUEST_METRICS_H_

#include <cstdint>
#include <span>

#include "common/base/metrics/metric_samples.h"
#include "common/network/rpc/server.h"

namespace conclave {

// Adds the durations and errors of all requests that the table has counted. Thread-safe.
void AddRequestMetrics(const MethodTable& table, MetricSamples& samples);
// Adds a counter metric: the number of times that the limit in `setting` has refused a client.
void AddLimitReached(const char* setting, uint64_t count, MetricSamples& samples);

// The definitions of the request metrics, for docs/metrics.md.
std::span<const Metric* const> RequestMetrics();

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_RPC_REQUEST_METRICS_H_
