// Tests that a consumer reads from a replica in its own rack, and from the leader when it must.
#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "client/consumer/consumer.h"
#include "client/testing/fake_cluster.h"
#include "common/data/record/batch_builder.h"

namespace conclave::client {
namespace {

constexpr int kLeader = 1;
constexpr int kFollower = 2;

// The consumer is in the rack of broker 2. Broker 1 leads partition 0 and broker 2 partition 1.
class ConsumerRacksTest : public testing::Test {
 protected:
  ConsumerRacksTest() {
    world_.racks = {{1, "a"}, {2, "b"}, {3, "c"}};
    world_.CreateTopic("t", 2);
    for (int i = 0; i < 2; ++i) world_.At("t", i).replicas = world_.At("t", i).isr = {1, 2, 3};
  }
  void Start(const std::string& rack = "b", int partitions = 1) {
    ConsumerOptions options;
    options.bootstrap = cluster_.bootstrap();
    options.rack = rack;
    options.on_event = [](const ConsumerEvent& event) { ADD_FAILURE() << event.status; };
    consumer_ =
        std::make_unique<Consumer>(options, cluster_.transport(), cluster_.executor(), Random(5));
    std::vector<Consumer::Assignment> assignment;
    for (int i = 0; i < partitions; ++i) {
      assignment.push_back({{"t", PartitionIndex(i)}, StartAt::Earliest()});
    }
    consumer_->Assign(assignment);
  }
  // Appends a record to partition 0 and reads it. Returns the only broker that sent it, or -1.
  int SourceOfNextRecord(Duration limit = Duration::Seconds(1)) {
    BatchBuilder builder;
    builder.Add(RecordView());
    v1::ProducePartitionResult appended;
    world_.At("t", 0).Append(*builder.Finish(), appended);
    world_.sent_bytes.clear();
    world_.Wake();
    std::optional<Consumer::PollResult> result;
    consumer_->Poll(10, cluster_.clock().Now() + limit,
                    [&](Consumer::PollResult read) { result = std::move(read); });
    cluster_.RunUntil([&] { return result.has_value(); });
    if (!result || !result->ok() || (*result)->size() != 1) return -1;
    EXPECT_EQ((*result)->front().records.front().offset, Offset(appended.base_offset()));
    return world_.sent_bytes.size() == 1 ? world_.sent_bytes.begin()->first : -1;
  }
  // Returns true if the follower serves the records within `seconds`, while records keep arriving.
  bool ReturnsToFollowerWithin(int seconds) {
    for (int i = 0; i < seconds; ++i) {
      cluster_.RunFor(Duration::Seconds(1));
      if (SourceOfNextRecord() == kFollower) return true;
    }
    return false;
  }

  client_testing::FakeCluster cluster_;
  client_testing::FakeWorld& world_ = cluster_.world();
  std::unique_ptr<Consumer> consumer_;
};

TEST_F(ConsumerRacksTest, TheFirstFetchGoesToTheFollower) {
  Start();
  EXPECT_EQ(SourceOfNextRecord(), kFollower);
  EXPECT_EQ(world_.fetch_streams, 1);
}

TEST_F(ConsumerRacksTest, ReadsFromTheLeaderIfTheRackHasNoReplica) {
  Start("elsewhere");
  EXPECT_EQ(SourceOfNextRecord(), kLeader);
}

TEST_F(ConsumerRacksTest, StaysWithTheFollowerWhileThePartitionIsIdle) {
  Start();
  for (int seconds = 0; seconds < 20; ++seconds) {
    cluster_.RunFor(Duration::Seconds(seconds));
    EXPECT_EQ(SourceOfNextRecord(), kFollower);
  }
}

TEST_F(ConsumerRacksTest, ReadsFromTheLeaderWhileTheFollowerIsDown) {
  Start();
  ASSERT_EQ(SourceOfNextRecord(), kFollower);
  cluster_.Stop(kFollower);
  EXPECT_EQ(SourceOfNextRecord(), kLeader);
  cluster_.Start(kFollower);
  EXPECT_TRUE(ReturnsToFollowerWithin(3));
}

TEST_F(ConsumerRacksTest, ReadsFromTheLeaderWhileTheFollowerIsOutOfSync) {
  Start();
  ASSERT_EQ(SourceOfNextRecord(), kFollower);
  world_.SetIsr("t", 0, {1, 3});
  EXPECT_EQ(SourceOfNextRecord(), kLeader);
  const int streams = world_.fetch_streams;
  EXPECT_FALSE(ReturnsToFollowerWithin(20));
  EXPECT_EQ(world_.fetch_streams, streams);
  world_.SetIsr("t", 0, {1, 2, 3});
  EXPECT_TRUE(ReturnsToFollowerWithin(5));
}

TEST_F(ConsumerRacksTest, NoErrorOfAFollowerReachesTheProgram) {
  for (const v1::ErrorCode code : {v1::NOT_LEADER_OR_FOLLOWER, v1::OFFSET_OUT_OF_RANGE,
                                   v1::STORAGE_ERROR, v1::TOPIC_AUTHORIZATION_FAILED}) {
    world_.At("t", 0).TruncateTo(Offset(0));
    world_.follower_error = code;
    Start();
    EXPECT_EQ(SourceOfNextRecord(), kLeader);
    const int streams = world_.fetch_streams;
    EXPECT_FALSE(ReturnsToFollowerWithin(40));
    // Each of the attempts after 2, 6, 14 and 30 seconds opens two streams.
    EXPECT_EQ(world_.fetch_streams, streams + 8);
    world_.follower_error = v1::NONE;
    EXPECT_TRUE(ReturnsToFollowerWithin(30));
  }
}

TEST_F(ConsumerRacksTest, FetchesDamagedRecordsOfAFollowerFromTheLeader) {
  Start();
  ASSERT_EQ(SourceOfNextRecord(), kFollower);
  world_.corrupt_fetches = 1;
  SourceOfNextRecord();
  EXPECT_EQ(SourceOfNextRecord(), kLeader);
}

TEST_F(ConsumerRacksTest, LeavesAFollowerThatHangs) {
  Start();
  ASSERT_EQ(SourceOfNextRecord(), kFollower);
  world_.silent_brokers = {kFollower};
  EXPECT_EQ(SourceOfNextRecord(Duration::Seconds(10)), kLeader);
}

TEST_F(ConsumerRacksTest, AnErrorOfAnotherPartitionDoesNotEndTheReadFromTheFollower) {
  Start("b", 2);
  ASSERT_EQ(SourceOfNextRecord(), kFollower);
  world_.MoveLeader("t", 1, 3);
  EXPECT_EQ(SourceOfNextRecord(), kFollower);
}

TEST_F(ConsumerRacksTest, ReturnsToTheFollowerAfterAChangeOfLeader) {
  Start();
  ASSERT_EQ(SourceOfNextRecord(), kFollower);
  world_.MoveLeader("t", 0, 3);
  EXPECT_EQ(SourceOfNextRecord(), 3);
  EXPECT_TRUE(ReturnsToFollowerWithin(3));
}

}  // namespace
}  // namespace conclave::client
