#ifndef CONCLAVE_BROKER_SERVER_METRICS_SHARE_METRICS_H_
#define CONCLAVE_BROKER_SERVER_METRICS_SHARE_METRICS_H_

#include <cstddef>
#include <span>
#include <vector>

#include "broker/server/group/share_status.h"
#include "common/base/metrics/metric_samples.h"

namespace conclave::broker {

// Adds the metrics of share groups. The first `max_series` pairs of group and topic get their own
// series. The gauges of the others are combined as "(other)". A pair is left out if one of its
// partitions has an error, because its values would look too small.
void AddShareMetrics(const std::vector<ShareStatus>& statuses, size_t max_series,
                     MetricSamples& samples);

// The definitions of these metrics, for docs/metrics.md.
std::span<const Metric* const> ShareMetrics();

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_METRICS_SHARE_METRICS_H_
