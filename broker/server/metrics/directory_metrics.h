#ifndef CONCLAVE_BROKER_SERVER_METRICS_DIRECTORY_METRICS_H_
#define CONCLAVE_BROKER_SERVER_METRICS_DIRECTORY_METRICS_H_

#include <span>
#include <vector>

#include "common/base/clock/clock.h"
#include "common/base/metrics/metric_samples.h"
#include "conclave/v1/health.pb.h"

namespace conclave::broker {

// Adds the metrics of each data directory, and those that sum up the disks of the broker.
void AddDirectoryMetrics(const std::vector<v1::DirectoryDescription>& directories,
                         MetricSamples& samples);

// Adds the time for which the thread of a shard has worked.
void AddShardBusyTime(int shard, Duration busy, MetricSamples& samples);

// The definitions of these metrics, for docs/metrics.md.
std::span<const Metric* const> DirectoryMetrics();

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_METRICS_DIRECTORY_METRICS_H_
