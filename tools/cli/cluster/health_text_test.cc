#include "tools/cli/cluster/health_text.h"

#include <gtest/gtest.h>

#include <initializer_list>

namespace conclave::tools {
namespace {

void Add(v1::HealthFinding& finding, const std::string& topic,
         std::initializer_list<int32_t> partitions) {
  v1::TopicPartitions& added = *finding.add_partitions();
  added.set_topic(topic);
  added.mutable_partitions()->Add(partitions.begin(), partitions.end());
}

TEST(HealthTextTest, CombinesConsecutivePartitions) {
  v1::HealthFinding finding;
  Add(finding, "orders", {7, 0, 1, 2, 3});
  Add(finding, "payments", {1});
  EXPECT_EQ(PartitionsText(finding), "orders 0-3 7, payments 1");
}

TEST(HealthTextTest, NamesAtMostTenTopics) {
  v1::HealthFinding finding;
  for (int i = 0; i < 12; ++i) Add(finding, "t" + std::to_string(i), {0});
  const std::string text = PartitionsText(finding);
  EXPECT_NE(text.find("t9 0 and 2 more topics"), std::string::npos) << text;
}

TEST(HealthTextTest, ShowsCauseAndNextStep) {
  v1::HealthFinding finding;
  finding.set_what("broker 2 (host:7402) is not active");
  finding.set_cause("it has stopped");
  finding.set_next_step("Start it");
  EXPECT_EQ(FindingText(finding),
            "broker 2 (host:7402) is not active\n"
            "  cause:      it has stopped\n"
            "  next step:  Start it\n");
}

TEST(HealthTextTest, NamesTheProblemInJson) {
  v1::HealthFinding finding;
  finding.set_problem(v1::HEALTH_PROBLEM_PARTITIONS_OFFLINE);
  Add(finding, "t", {1, 2});
  EXPECT_EQ(FindingJson(finding).text(),
            R"({"problem":"partitions_offline","what":"","cause":"","next_step":"",)"
            R"("broker_id":null,"controller_id":null,)"
            R"("partitions":[{"topic":"t","partitions":[1,2]}],"warning":false})");
}

}  // namespace
}  // namespace conclave::tools
