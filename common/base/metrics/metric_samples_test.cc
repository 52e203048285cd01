#include "common/base/metrics/metric_samples.h"

#include <gtest/gtest.h>

#include <limits>

namespace conclave {
namespace {

constexpr Metric kSize{"size_bytes", MetricType::kGauge, "The size in bytes."};
constexpr Metric kRequests{"requests_total", MetricType::kCounter, "The number of requests."};
constexpr Metric kDuration{"duration_seconds", MetricType::kHistogram, "The duration in seconds."};

TEST(MetricSamplesTest, SortsMetricsAndKeepsTheOrderOfTheirSamples) {
  MetricSamples samples;
  samples.Add(kSize, 1.5);
  samples.Add(kRequests, 12345678901, {{"method", "b"}});
  samples.Add(kRequests, 0, {{"method", "a"}, {"code", "OK"}});
  EXPECT_EQ(samples.ToText(),
            "# HELP requests_total The number of requests.\n"
            "# TYPE requests_total counter\n"
            "requests_total{method=\"b\"} 12345678901\n"
            "requests_total{method=\"a\",code=\"OK\"} 0\n"
            "# HELP size_bytes The size in bytes.\n"
            "# TYPE size_bytes gauge\n"
            "size_bytes 1.5\n");
}

TEST(MetricSamplesTest, MergeAddsEqualSeries) {
  MetricSamples samples;
  samples.Add(kRequests, 1, {{"method", "a"}});
  MetricSamples other;
  other.Add(kRequests, 4, {{"method", "b"}});
  other.Add(kRequests, 2, {{"method", "a"}});
  samples.Merge(other);
  EXPECT_EQ(samples.ToText(),
            "# HELP requests_total The number of requests.\n"
            "# TYPE requests_total counter\n"
            "requests_total{method=\"a\"} 3\n"
            "requests_total{method=\"b\"} 4\n");
}

TEST(MetricSamplesTest, EscapesLabelValues) {
  MetricSamples samples;
  samples.Add(kSize, std::numeric_limits<double>::infinity(), {{"topic", "a\"b\\c\nd"}});
  EXPECT_NE(samples.ToText().find("size_bytes{topic=\"a\\\"b\\\\c\\nd\"} +Inf\n"),
            std::string::npos)
      << samples.ToText();
}

TEST(MetricSamplesTest, BucketsOfAHistogramAreCumulative) {
  DurationHistogram histogram;
  histogram.Add(Duration::Microseconds(400));
  histogram.Add(Duration::Milliseconds(1));
  histogram.Add(Duration::Milliseconds(30));
  histogram.Add(Duration::Seconds(20));
  MetricSamples samples;
  samples.Add(kDuration, histogram.Take(), {{"method", "m"}});
  const std::string text = samples.ToText();
  for (const char* line : {
           "duration_seconds_bucket{method=\"m\",le=\"0.0005\"} 1\n",
           "duration_seconds_bucket{method=\"m\",le=\"0.001\"} 2\n",
           "duration_seconds_bucket{method=\"m\",le=\"0.025\"} 2\n",
           "duration_seconds_bucket{method=\"m\",le=\"0.05\"} 3\n",
           "duration_seconds_bucket{method=\"m\",le=\"10\"} 3\n",
           "duration_seconds_bucket{method=\"m\",le=\"+Inf\"} 4\n",
           "duration_seconds_sum{method=\"m\"} 20.0314\n",
           "duration_seconds_count{method=\"m\"} 4\n",
       }) {
    EXPECT_NE(text.find(line), std::string::npos) << line << text;
  }
}

}  // namespace
}  // namespace conclave
