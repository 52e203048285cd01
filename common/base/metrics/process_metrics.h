#ifndef CONCLAVE_COMMON_BASE_METRICS_PROCESS_METRICS_H_
#define CONCLAVE_COMMON_BASE_METRICS_PROCESS_METRICS_H_

#include <span>
#include <string>

#include "common/base/metrics/metric_samples.h"

namespace conclave {

// Adds the metrics of this process that do not depend on what it does: processor time, memory and
// open files. Reads /proc, which takes less than a millisecond. Thread-safe.
void AddProcessMetrics(MetricSamples& samples);

// Adds the durations of the syncs of a log: "partition" or "raft".
void AddSyncMetrics(const std::string& log, const DurationHistogram& durations,
                    MetricSamples& samples);

// The definitions of these metrics, for docs/metrics.md.
std::span<const Metric* const> ProcessMetrics();

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_METRICS_PROCESS_METRICS_H_
