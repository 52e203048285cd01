#include "common/base/metrics/metric_samples.h"

#include <charconv>
#include <cmath>

#include "absl/strings/str_cat.h"

namespace conclave {
namespace {

const char* TypeName(MetricType type) {
  switch (type) {
    case MetricType::kCounter:
      return "counter";
    case MetricType::kGauge:
      return "gauge";
    case MetricType::kHistogram:
      return "histogram";
  }
  return "untyped";
}

// Returns the shortest text that gives the same value when it is parsed, without an exponent for
// usual values.
std::string NumberText(double value) {
  if (std::isnan(value)) return "NaN";
  if (std::isinf(value)) return value > 0 ? "+Inf" : "-Inf";
  const bool is_usual = value == 0 || (std::abs(value) >= 1e-9 && std::abs(value) < 1e18);
  char text[64];
  const auto end = std::to_chars(text, text + sizeof(text), value,
                                 is_usual ? std::chars_format::fixed : std::chars_format::general)
                       .ptr;
  return std::string(text, end);
}

void AppendEscaped(std::string& out, std::string_view value) {
  for (const char c : value) {
    if (c == '\\' || c == '"') out.push_back('\\');
    if (c == '\n') {
      out += "\\n";
    } else {
      out.push_back(c);
    }
  }
}

void AppendLabels(std::string& out, const MetricSamples::Labels& labels) {
  if (labels.empty()) return;
  char separator = '{';
  for (const auto& [name, value] : labels) {
    out.push_back(separator);
    out += name;
    out += "=\"";
    AppendEscaped(out, value);
    out.push_back('"');
    separator = ',';
  }
  out.push_back('}');
}

}  // namespace

void MetricSamples::Add(const Metric& metric, double value, Labels labels) {
  samples_[&metric].push_back({"", std::move(labels), value});
}

void MetricSamples::Add(const Metric& metric, const DurationHistogram::Snapshot& histogram,
                        Labels labels) {
  std::vector<Sample>& samples = samples_[&metric];
  uint64_t count = 0;
  for (size_t i = 0; i < histogram.counts.size(); ++i) {
    count += histogram.counts[i];
    Labels with_bound = labels;
    with_bound.emplace_back("le", i < DurationHistogram::kBounds.size()
                                      ? NumberText(DurationHistogram::kBounds[i])
                                      : "+Inf");
    samples.push_back({"_bucket", std::move(with_bound), static_cast<double>(count)});
  }
  samples.push_back({"_sum", labels, histogram.sum_seconds});
  samples.push_back({"_count", std::move(labels), static_cast<double>(count)});
}

void MetricSamples::Merge(const MetricSamples& other) {
  for (const auto& [metric, added] : other.samples_) {
    std::vector<Sample>& samples = samples_[metric];
    std::map<std::pair<std::string, Labels>, size_t> indexes;
    for (size_t i = 0; i < samples.size(); ++i) indexes[{samples[i].suffix, samples[i].labels}] = i;
    for (const Sample& sample : added) {
      const auto known = indexes.find({sample.suffix, sample.labels});
      if (known == indexes.end()) {
        samples.push_back(sample);
        continue;
      }
      double& value = samples[known->second].value;
      value = metric->is_maximum ? std::max(value, sample.value) : value + sample.value;
    }
  }
}

std::string MetricSamples::ToText() const {
  std::string text;
  for (const auto& [metric, samples] : samples_) {
    absl::StrAppend(&text, "# HELP ", metric->name, " ", metric->help, "\n# TYPE ", metric->name,
                    " ", TypeName(metric->type), "\n");
    for (const Sample& sample : samples) {
      absl::StrAppend(&text, metric->name, sample.suffix);
      AppendLabels(text, sample.labels);
      absl::StrAppend(&text, " ", NumberText(sample.value), "\n");
    }
  }
  return text;
}

}  // namespace conclave
