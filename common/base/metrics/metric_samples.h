#ifndef CONCLAVE_COMMON_BASE_METRICS_METRIC_SAMPLES_H_
#define CONCLAVE_COMMON_BASE_METRICS_METRIC_SAMPLES_H_

#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/metrics/duration_histogram.h"

namespace conclave {

enum class MetricType { kCounter, kGauge, kHistogram };

// Describes a metric for /metrics and for docs/metrics.md. Metrics are constants: their addresses
// must stay valid as long as the process runs.
struct Metric {
  const char* name;
  MetricType type;
  // One sentence: what the value is, and its unit.
  const char* help;
  // If true, MetricSamples::Merge() takes the maximum of two values of a series instead of their
  // sum.
  bool is_maximum = false;
};

// The values of metrics at one moment. Producing the text may take long, so do that on another
// thread than the one whose state the values describe.
class MetricSamples {
 public:
  using Labels = std::vector<std::pair<std::string, std::string>>;

  void Add(const Metric& metric, double value, Labels labels = {});
  void Add(const Metric& metric, const DurationHistogram::Snapshot& histogram, Labels labels = {});

  // Adds the samples of another part of the process. Combines the values of equal series.
  void Merge(const MetricSamples& other);

  // Returns everything in the text format of Prometheus, version 0.0.4. The metrics are sorted by
  // name, and the samples of one metric keep their order.
  std::string ToText() const;

 private:
  struct Sample {
    std::string suffix;
    Labels labels;
    double value;
  };
  struct ByName {
    bool operator()(const Metric* a, const Metric* b) const {
      return std::string_view(a->name) < std::string_view(b->name);
    }
  };
  std::map<const Metric*, std::vector<Sample>, ByName> samples_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_METRICS_METRIC_SAMPLES_H_
