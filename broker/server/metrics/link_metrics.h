#ifndef CONCLAVE_BROKER_SERVER_METRICS_LINK_METRICS_H_
#define CONCLAVE_BROKER_SERVER_METRICS_LINK_METRICS_H_

#include <span>
#include <vector>

#include "common/base/metrics/metric_samples.h"
#include "common/base/types/strong_int.h"
#include "common/data/metadata/link_state.h"
#include "conclave/v1/link_reports.pb.h"

namespace conclave::broker {

// Adds the metrics in the reports of a shard or of the broker. They have the label `link`.
void AddLinkMetrics(const LinkState& links, const std::vector<v1::LinkReport>& reports,
                    MetricSamples& samples);

// Returns all metrics of this file, for the test of their documentation.
std::span<const Metric* const> LinkMetrics();

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_METRICS_LINK_METRICS_H_
