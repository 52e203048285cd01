#include "tools/cli/topic/election_results.h"

#include <gtest/gtest.h>

namespace conclave::tools {
namespace {

// Returns a topic in which broker 2 is the preferred leader of each partition.
v1::TopicDescription Topic(int partitions) {
  v1::TopicDescription topic;
  topic.set_name("t");
  for (int i = 0; i < partitions; ++i) {
    topic.add_partitions()->add_replicas()->set_broker_id(2);
  }
  return topic;
}

void AddResult(v1::ElectLeadersResponse& response, int leader, v1::ErrorCode code) {
  v1::ElectLeaderResult& result = *response.add_partitions();
  result.set_partition(response.partitions_size() - 1);
  result.set_leader(leader);
  result.mutable_error()->set_code(code);
  if (code != v1::NONE) result.mutable_error()->set_message("a reason");
}

TEST(ElectionResultsTest, KeepsOnlyPartitionsThatChangedOrFailed) {
  v1::ElectLeadersResponse response;
  AddResult(response, 2, v1::ELECTION_NOT_NEEDED);
  AddResult(response, 2, v1::NONE);
  AddResult(response, -1, v1::ELIGIBLE_LEADERS_NOT_AVAILABLE);
  ElectionResults results;
  results.Add(Topic(3), response);
  EXPECT_EQ(results.failed(), 1);
  EXPECT_EQ(results.ToJson().text(),
            R"({"partitions":[{"topic":"t","partition":1,"preferred":2,"leader":2,)"
            R"("leader_epoch":0,"elected":true,"reason":null},)"
            R"({"topic":"t","partition":2,"preferred":2,"leader":-1,"leader_epoch":0,)"
            R"("elected":false,"reason":"a reason"}],"elected":1,"failed":1,"not_needed":1})");
  testing::internal::CaptureStdout();
  results.Print();
  EXPECT_EQ(testing::internal::GetCapturedStdout(),
            "TOPIC  PARTITION  PREFERRED  LEADER  ELECTED NOW\n"
            "t      1          2          2       yes\n"
            "t      2          2          none    no: broker 2 cannot lead now\n"
            "\n"
            "leaders elected: 1, failed: 1, not needed: 1\n"
            "'conclave cluster health' shows why brokers cannot lead\n");
}

TEST(ElectionResultsTest, PrintsOnlyTheNumbersIfNothingChanged) {
  v1::ElectLeadersResponse response;
  AddResult(response, 2, v1::ELECTION_NOT_NEEDED);
  ElectionResults results;
  results.Add(Topic(1), response);
  testing::internal::CaptureStdout();
  results.Print();
  EXPECT_EQ(testing::internal::GetCapturedStdout(),
            "leaders elected: 0, failed: 0, not needed: 1\n");
}

}  // namespace
}  // namespace conclave::tools
