#include "tools/console/api/leader_requests.h"

#include <gtest/gtest.h>

namespace conclave::tools::console {

namespace {

TEST(LeaderFinderTest, ReturnsTheLeaderOrTheErrorOfTheTopic) {
  v1::GetMetadataResponse metadata;
  v1::TopicMetadata& orders = *metadata.add_topics();
  orders.set_name("orders");
  orders.add_partitions()->set_leader(7);
  orders.add_partitions()->set_leader(-1);
  v1::TopicMetadata& secret = *metadata.add_topics();
  secret.set_name("secret");
  secret.mutable_error()->set_code(v1::TOPIC_AUTHORIZATION_FAILED);

  const LeaderFinder leaders(metadata);
  EXPECT_EQ(*leaders.Find("orders", 0), 7);
  EXPECT_EQ(*leaders.Find("orders", 1), -1);
  EXPECT_EQ(ErrorCodeOf(leaders.Find("orders", 2).status()), v1::UNKNOWN_TOPIC_OR_PARTITION);
  EXPECT_EQ(ErrorCodeOf(leaders.Find("orders", -1).status()), v1::UNKNOWN_TOPIC_OR_PARTITION);
  EXPECT_EQ(ErrorCodeOf(leaders.Find("other", 0).status()), v1::UNKNOWN_TOPIC_OR_PARTITION);
  EXPECT_EQ(ErrorCodeOf(leaders.Find("secret", 0).status()), v1::TOPIC_AUTHORIZATION_FAILED);
}

}  // namespace

}  // namespace conclave::tools::console
