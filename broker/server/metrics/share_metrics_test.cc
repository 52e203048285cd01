#include "broker/server/metrics/share_metrics.h"

#include <gtest/gtest.h>

#include <string>

namespace conclave::broker {
namespace {

TEST(ShareMetricsTest, SumsUpPartitionsInALimitedNumberOfSeries) {
  std::vector<ShareStatus> statuses = {{"a", {}}, {"a", {}}, {"failed", {}}, {"surplus", {}}};
  for (ShareStatus& status : statuses) {
    status.partition.set_topic("t");
    status.partition.set_waiting(3);
    status.partition.set_oldest_age_ms(2000);
    status.partition.mutable_totals()->set_dead_letters(4);
  }
  statuses[2].partition.mutable_error()->set_code(v1::LEADER_NOT_AVAILABLE);
  MetricSamples samples;
  AddShareMetrics(statuses, 2, samples);
  const std::string text = samples.ToText();
  for (const char* line :
       {R"({group="a",topic="t",state="waiting"} 6)",
        R"({group="a",topic="t",outcome="dead_letter"} 8)", R"(seconds{group="a",topic="t"} 2)",
        R"x(topic="(other)",state="waiting"} 3)x"})
    EXPECT_NE(text.find(line), std::string::npos) << line << " is not in " << text;
  EXPECT_EQ(text.find("failed"), std::string::npos);
  EXPECT_EQ(text.find("surplus"), std::string::npos);
}

}  // namespace
}  // namespace conclave::broker
