#ifndef CONCLAVE_COMMON_NODE_TLS_TLS_METRICS_H_
#define CONCLAVE_COMMON_NODE_TLS_TLS_METRICS_H_

#include <map>
#include <span>
#include <string>

#include "common/base/metrics/metric_samples.h"
#include "common/network/tls/certificate.h"

namespace conclave {

// Adds the metrics of a process that serves TLS. `certificates` maps the path of each file to the
// certificate whose expiry is reported for it. Thread-safe.
void AddTlsMetrics(const std::map<std::string, Certificate>& certificates, bool is_reload_failing,
                   MetricSamples& samples);

// The definitions of the TLS metrics, for docs/metrics.md.
std::span<const Metric* const> TlsMetrics();

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NODE_TLS_TLS_METRICS_H_
