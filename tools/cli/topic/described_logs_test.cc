#include "tools/cli/topic/described_logs.h"

#include <gtest/gtest.h>

#include "common/base/error/error.h"

namespace conclave::tools {
namespace {

TEST(DescribedLogsTest, FindsTheLogOfTheLeader) {
  client::BrokerAnswers answers;
  for (const int broker : {1, 2}) {
    v1::DescribeBrokerResponse answer;
    v1::LogDescription& log = *answer.add_logs();
    log.set_topic_id("topic id");
    log.set_partition(7);
    log.set_size_bytes(static_cast<uint64_t>(broker) * 100);
    v1::LogDescription& future = *answer.add_logs() = log;
    future.set_is_future(true);
    future.set_size_bytes(1);
    answers.emplace(BrokerId(broker), answer);
  }
  answers.emplace(BrokerId(3), MakeError(v1::NETWORK_EXCEPTION, "connection refused"));
  const DescribedLogs logs(answers);
  v1::PartitionDescription partition;
  partition.set_partition(7);
  partition.set_leader(2);
  ASSERT_NE(logs.FindLeaderLog("topic id", partition), nullptr);
  EXPECT_EQ(logs.FindLeaderLog("topic id", partition)->size_bytes(), 200u);
  EXPECT_EQ(logs.FindLeaderLog("other id", partition), nullptr);
  for (const int leader : {-1, 3}) {
    partition.set_leader(leader);
    EXPECT_EQ(logs.FindLeaderLog("topic id", partition), nullptr);
  }
}

}  // namespace
}  // namespace conclave::tools
