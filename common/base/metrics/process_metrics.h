#ifndef CONCLAVE_COMMON_BASE_METRICS_PROCESS_METRICS_H_
#define CONCLAVE_COMMON_BASE_METRICS_PROCESS_METRICS_H_

#include <span>
#include <string>

#include "common/base/metrics/metric_samples.h"

namespace conclave {

// Adds the standard process metrics: processor time, memory and
// open files. Reads /proc, which takes less than a millisecond. Thread-safe.
void AddProcessMetrics(MetricSamples& samples);

// Adds a histogram of fsync durations. `log` is the kind of log: "partition" or "raft".
void AddSyncMetrics(const std::string& log, const DurationHistogram& durations,
                    MetricSamples& samples);

// Returns the definitions of the process and fsync metrics, for docs/metrics.md.
std::span<const Metric* const> ProcessMetrics();

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_METRICS_PROCESS_METRICS_H_
