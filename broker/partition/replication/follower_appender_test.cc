#include "broker/partition/replication/follower_appender.h"

#include <gtest/gtest.h>

#include <variant>
#include <vector>

#include "broker/partition/testing/partition_world.h"
#include "common/base/error/error.h"
#include "common/data/record/batch_check.h"

namespace conclave::broker {

namespace {

// Each segment of the two followers has room for two batches.
class FollowerAppenderTest : public testing::Test {
 protected:
  static constexpr LeaderEpoch kEpoch{2};

  Replica& Follower(int32_t partition) {
    Replica& replica = world_.Create(partition);
    SetTopicConfig(replica, ResolveTopicConfig({{"segment.bytes", "1024"}}, 1));
    replica.Follow(BrokerId(2), kEpoch);
    replica.follower()->Begin();
    return replica;
  }
  void Deliver(Replica& replica, int64_t from, int64_t end) {
    Buffer batches;
    for (int64_t at = from; at < end; ++at) {
      batches.Append(PatchBatch(log_testing::MakeBatch({.value_bytes = 400}), Offset(at), kEpoch));
    }
    appends_.Deliver(replica,
                     {replica.follower()->session(), kEpoch, {batches, Offset(end), Offset(0)}});
    world_.pending.Add(replica);
    Run();
  }
  void Run() { world_.RunFor(Duration::Milliseconds(1)); }

  PartitionWorld world_;
  Replica& first_ = Follower(0);
  Replica& second_ = Follower(1);
  std::vector<v1::ErrorCode> stops_;
  FollowerAppender appends_{[this](Replica&, const replication::FollowerReplica::Next& next) {
                              const auto* stopped =
                                  std::get_if<replication::FollowerReplica::Stopped>(&next);
                              if (stopped != nullptr) stops_.push_back(ErrorCodeOf(stopped->why));
                            },
                            /*max_bytes=*/10'000};
};

TEST_F(FollowerAppenderTest, RecordsWaitForTheirSegmentWhileOtherPartitionsGoOn) {
  world_.files.Pause();
  Deliver(first_, 0, 5);
  Deliver(first_, 5, 7);
  Deliver(second_, 0, 1);
  EXPECT_EQ(first_.log().log_end(), Offset(2));
  EXPECT_EQ(first_.high_watermark(), Offset(2));
  EXPECT_EQ(second_.log().log_end(), Offset(1));
  world_.files.Resume();
  Run();
  EXPECT_EQ(first_.high_watermark(), Offset(7));
  EXPECT_EQ(first_.log().segment_count(), 4u);
  EXPECT_TRUE(stops_.empty());
}

TEST_F(FollowerAppenderTest, WaitingRecordsOfAnEarlierSessionAreDiscarded) {
  world_.files.Pause();
  Deliver(first_, 0, 5);
  first_.follower()->Begin();
  Deliver(first_, 2, 3);
  world_.files.Resume();
  Run();
  EXPECT_EQ(first_.log().log_end(), Offset(3));
  EXPECT_TRUE(stops_.empty());
}

TEST_F(FollowerAppenderTest, TheSessionEndsIfTooManyRecordsWait) {
  world_.files.Pause();
  Deliver(first_, 0, 5);
  Deliver(first_, 5, 30);
  EXPECT_EQ(stops_, std::vector{v1::OVERLOADED});
  world_.files.Resume();
  Run();
  EXPECT_EQ(first_.log().log_end(), Offset(2));
}

TEST_F(FollowerAppenderTest, TheSessionEndsIfTheSegmentCannotBeCreated) {
  world_.fs->SetOpenFilesMax(0);
  Deliver(first_, 0, 5);
  EXPECT_EQ(stops_, std::vector{v1::OUT_OF_RESOURCES});
}

}  // namespace

}  // namespace conclave::broker
