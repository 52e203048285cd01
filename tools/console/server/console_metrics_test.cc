#include "tools/console/server/console_metrics.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/base/error/error.h"

namespace conclave::tools::console {
namespace {

TEST(ConsoleMetricsTest, CountsCallsByMethodAndErrorsByCode) {
  ConsoleMetrics metrics;
  metrics.CountCall("GetHealth", Duration::Seconds(1), absl::OkStatus());
  metrics.CountCall("GetHealth", Duration::Seconds(2), MakeError(v1::NOT_READY, "later"));
  metrics.CountFailedLogin();
  metrics.CountRefusedRequest();
  metrics.CountRefusedRequest();
  MetricSamples samples;
  metrics.AddTo(samples, 3);
  for (const std::string line : {"sessions 3", "failed_logins_total 1", "refused_requests_total 2",
                                 R"(request_duration_seconds_sum{method="GetHealth"} 3)",
                                 R"(request_duration_seconds_count{method="ReadRecords"} 0)",
                                 R"(request_errors_total{method="GetHealth",code="NOT_READY"} 1)"})
    EXPECT_THAT(samples.ToText(), testing::HasSubstr("\nconclave_console_" + line + "\n"));
}

}  // namespace
}  // namespace conclave::tools::console
