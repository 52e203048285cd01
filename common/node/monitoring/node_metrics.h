#ifndef CONCLAVE_COMMON_NODE_MONITORING_NODE_METRICS_H_
#define CONCLAVE_COMMON_NODE_MONITORING_NODE_METRICS_H_

#include <cstdint>
#include <span>
#include <string>

#include "common/base/metrics/metric_samples.h"
#include "common/base/types/ids.h"

namespace conclave {

// Adds the version, and the number of connections that this process has accepted at `listener`
// (host:port). Makes a system call for each open file, so do not call it on an executor.
void AddNodeMetrics(const std::string& listener, MetricSamples& samples);

// Adds the index of the last metadata change that the node has applied.
void AddMetadataIndex(LogIndex index, MetricSamples& samples);

// Adds the total size of the disks of the data directories.
void AddDiskSize(uint64_t total_bytes, MetricSamples& samples);
// Adds the size of the disk that contains `data_dir`. Thread-safe.
void AddDiskSize(const std::string& data_dir, MetricSamples& samples);
// Adds the free bytes on the node's data disk.
void AddFreeDiskSpace(uint64_t free_bytes, MetricSamples& samples);

// Returns the definitions of the metrics that all nodes have, for docs/metrics.md.
std::span<const Metric* const> NodeMetrics();

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NODE_MONITORING_NODE_METRICS_H_
