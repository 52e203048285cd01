#include "tools/cli/topic/topic_summary.h"

#include <gtest/gtest.h>

#include "common/base/error/error.h"

namespace conclave::tools {
namespace {

constexpr char kTopicId[] = "0123456789abcdef";

class TopicSummaryTest : public testing::Test {
 protected:
  TopicSummaryTest() { topic_.set_topic_id(kTopicId); }

  void AddPartition(int leader, v1::HealthProblem problem = v1::HEALTH_PROBLEM_UNSPECIFIED) {
    v1::PartitionDescription& partition = *topic_.add_partitions();
    partition.set_partition(topic_.partitions_size() - 1);
    partition.set_leader(leader);
    partition.set_problem(problem);
  }

  void AddLog(int broker, int partition, uint64_t size_bytes, int64_t start, int64_t end) {
    auto& answer =
        answers_.try_emplace(BrokerId(broker), v1::DescribeBrokerResponse()).first->second;
    v1::LogDescription& log = *answer->add_logs();
    log.set_topic_id(kTopicId);
    log.set_partition(partition);
    log.set_size_bytes(size_bytes);
    log.set_log_start_offset(start);
    log.set_high_watermark(end);
  }

  TopicSummary Summary() const { return {topic_, DescribedLogs(answers_)}; }

  v1::TopicDescription topic_;
  client::BrokerAnswers answers_;
};

TEST_F(TopicSummaryTest, AddsTheLogsOfTheLeaders) {
  AddPartition(1);
  AddPartition(2);
  AddLog(1, 0, 1024, 5, 10);
  AddLog(1, 1, 4096, 0, 100);
  AddLog(2, 1, 2048, 0, 30);
  const TopicSummary summary = Summary();
  EXPECT_EQ(summary.HealthText(), "ok");
  EXPECT_EQ(summary.SizeCell(), "3.0 KiB");
  EXPECT_EQ(summary.RecordsCell(), "35");
  Json json = Json::Object();
  summary.AddTo(json);
  EXPECT_EQ(json.text(),
            R"({"problems":{},"size_bytes":3072,"records":35,"partitions_without_size":0})");
}

TEST_F(TopicSummaryTest, ShowsWhatIsKnownIfALeaderIsMissing) {
  AddPartition(1);
  AddPartition(2);
  AddPartition(-1, v1::HEALTH_PROBLEM_PARTITIONS_OFFLINE);
  answers_.emplace(BrokerId(2), MakeError(v1::NETWORK_EXCEPTION, "connection refused"));
  EXPECT_EQ(Summary().SizeCell(), "-");
  AddLog(1, 0, 10, 0, 3);
  EXPECT_EQ(Summary().SizeCell(), ">=10 B");
  EXPECT_EQ(Summary().RecordsCell(), ">=3");
}

TEST_F(TopicSummaryTest, ShowsTheMostSevereProblem) {
  AddPartition(1);
  AddPartition(1, v1::HEALTH_PROBLEM_PARTITIONS_UNDER_REPLICATED);
  AddPartition(1, v1::HEALTH_PROBLEM_PARTITIONS_AT_MINIMUM);
  EXPECT_EQ(Summary().HealthText(), "2 under-replicated");
  AddPartition(1, v1::HEALTH_PROBLEM_PARTITIONS_UNDER_MINIMUM);
  EXPECT_EQ(Summary().HealthText(), "1 under min.insync.replicas");
  AddPartition(-1, v1::HEALTH_PROBLEM_PARTITIONS_OFFLINE);
  AddPartition(-1, v1::HEALTH_PROBLEM_PARTITIONS_OFFLINE);
  EXPECT_EQ(Summary().HealthText(), "2 offline");
  Json json = Json::Object();
  Summary().AddTo(json);
  EXPECT_NE(json.text().find(R"("problems":{"partitions_offline":2,"partitions_under_minimum":1,)"
                             R"("partitions_at_minimum":1,"partitions_under_replicated":1})"),
            std::string::npos)
      << json.text();
}

}  // namespace
}  // namespace conclave::tools
