#include "client/consumer/replica_choice.h"

#include <gtest/gtest.h>

#include <string>

#include "client/testing/fake_cluster.h"

namespace conclave::client {
namespace {

// Broker 1 leads the partition. Brokers 2 and 3 are its followers in rack "b".
class ReplicaChoiceTest : public testing::Test {
 protected:
  ReplicaChoiceTest() {
    world_.racks = {{1, "a"}, {2, "b"}, {3, "b"}};
    world_.CreateTopic("t", 1);
    world_.At("t", 0).replicas = {1, 2, 3};
    metadata_.Watch("t");
    SetIsr({1, 2, 3});
  }
  void SetIsr(std::vector<int> isr) {
    world_.SetIsr("t", 0, std::move(isr));
    metadata_.Refresh();
    ASSERT_TRUE(
        cluster_.RunUntil([&] { return metadata_.metadata_index() == world_.metadata_index; }));
  }
  std::string Choose(const std::string& rack) {
    const std::string* follower = choice_.ChooseFollower(metadata_, name_, rack, now_);
    return follower == nullptr ? "leader" : *follower;
  }
  bool Awaits(const std::string& rack) {
    return ReplicaChoice::AwaitsFollower(metadata_, name_, rack);
  }

  client_testing::FakeCluster cluster_;
  client_testing::FakeWorld& world_ = cluster_.world();
  MetadataCache metadata_{{.bootstrap = {cluster_.bootstrap().front()}},
                          cluster_.transport(),
                          cluster_.executor(),
                          Random(5),
                          [] {}};
  const TopicPartition name_{"t", PartitionIndex(0)};
  MonotonicTime now_ = cluster_.clock().Now();
  ReplicaChoice choice_;
};

TEST_F(ReplicaChoiceTest, ChoosesAFollowerOnlyIfItSavesTraffic) {
  EXPECT_EQ(Choose("b"), world_.endpoints[2]);
  EXPECT_EQ(Choose("a"), "leader");
  EXPECT_EQ(Choose("c"), "leader");
  world_.racks = {{1, "b"}, {2, "b"}};
  SetIsr({1, 2, 3});
  EXPECT_EQ(Choose("b"), "leader");
  EXPECT_EQ(Choose(""), "leader");
}

TEST_F(ReplicaChoiceTest, ChoosesOnlyInSyncFollowers) {
  SetIsr({1, 3});
  EXPECT_EQ(Choose("b"), world_.endpoints[3]);
  EXPECT_FALSE(Awaits("b"));
  SetIsr({1});
  EXPECT_EQ(Choose("b"), "leader");
  EXPECT_TRUE(Awaits("b"));
  EXPECT_FALSE(Awaits("a"));
  EXPECT_FALSE(Awaits("c"));
}

TEST_F(ReplicaChoiceTest, AwaitsABrokerThatIsDown) {
  world_.endpoints.erase(2);
  world_.endpoints.erase(3);
  SetIsr({1, 2});
  EXPECT_EQ(Choose("b"), "leader");
  EXPECT_TRUE(Awaits("b"));
  EXPECT_FALSE(Awaits(""));
}

TEST_F(ReplicaChoiceTest, TriesAnotherFollowerAfterThePause) {
  choice_.OnFollowerFailed(now_);
  EXPECT_EQ(Choose("b"), "leader");
  now_ = choice_.retry_at();
  EXPECT_EQ(Choose("b"), world_.endpoints[3]);
}

TEST_F(ReplicaChoiceTest, DoublesThePauseUntilAFollowerWorksForAWhile) {
  for (const int seconds : {2, 4, 8, 16, 30, 30}) {
    choice_.OnFollowerFailed(now_);
    EXPECT_EQ(choice_.retry_at(), now_ + Duration::Seconds(seconds));
    now_ = choice_.retry_at();
  }
  now_ = now_ + Duration::Seconds(30);
  choice_.OnFollowerFailed(now_);
  EXPECT_EQ(choice_.retry_at(), now_ + Duration::Seconds(2));
}

}  // namespace
}  // namespace conclave::client
