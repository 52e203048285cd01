#include <gtest/gtest.h>

#include <cstdint>

#include "client/base/topic_partition.h"
#include "client/consumer/assigned_partitions.h"
#include "client/consumer/consumer_context.h"
#include "client/consumer/consumer_options.h"
#include "client/consumer/fetcher.h"
#include "client/consumer/offset_lookup.h"
#include "client/consumer/position_finder.h"
#include "client/consumer/truncation_check.h"
#include "client/testing/fake_cluster.h"
#include "common/base/error/error.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"

namespace conclave::client {
namespace {

// Tests each part of Consumer without the others. The topic has one empty partition.
class ConsumerPartsTest : public testing::Test {
 protected:
  ConsumerPartsTest() {
    cluster_.world().CreateTopic("t", 1);
    partitions_.Assign({{name_, StartAt::Earliest()}});
    EXPECT_TRUE(cluster_.RunUntil([&] { return context_.metadata.LeaderOf(name_).has_value(); }));
    partition().topic_id = context_.metadata.Find("t")->id;
  }
  ConsumerOptions Options() const {
    ConsumerOptions options;
    options.bootstrap = cluster_.bootstrap();
    return options;
  }
  AssignedPartition& partition() { return *partitions_.Find(name_); }

  const TopicPartition name_{"t", PartitionIndex(0)};
  client_testing::FakeCluster cluster_;
  ConsumerContext context_{Options(), cluster_.transport(), cluster_.executor(), Random(1), [] {}};
  AssignedPartitions partitions_{context_};
};

TEST_F(ConsumerPartsTest, AFailureIsReturnedOnceAndMakesAnswersOutdated) {
  const uint64_t generation = partition().generation;
  EXPECT_NE(partitions_.FindCurrent(name_, generation), nullptr);
  partitions_.Fail(name_, partition(), MakeError(v1::STORAGE_ERROR, "damaged"));
  EXPECT_EQ(partitions_.FindCurrent(name_, generation), nullptr);
  EXPECT_EQ(ErrorCodeOf(partitions_.TakeError()), v1::STORAGE_ERROR);
  EXPECT_TRUE(partitions_.TakeError().ok());
}

TEST_F(ConsumerPartsTest, PositionFinderAsksTheLeader) {
  OffsetLookup lookup(context_.metadata, cluster_.transport(), cluster_.executor(), Random(1),
                      true);
  PositionFinder finder(context_, partitions_, lookup);
  finder.StartLookups();
  EXPECT_EQ(partition().state, AssignedPartition::State::kLookingUp);
  EXPECT_TRUE(
      cluster_.RunUntil([&] { return partition().state == AssignedPartition::State::kFetching; }));
}

TEST_F(ConsumerPartsTest, TruncationCheckMovesThePositionBack) {
  const auto leader = context_.metadata.LeaderOf(name_);
  partitions_.SetPosition(partition(), Offset(5), leader->epoch);
  TruncationCheck check(context_, partitions_);
  check.Add(name_, partition(), leader->epoch, leader->endpoint);
  check.Send();
  ASSERT_TRUE(cluster_.RunUntil([&] { return !partition().checking; }));
  EXPECT_EQ(partition().buffer.position(), Offset(0));
}

TEST_F(ConsumerPartsTest, FetcherOpensAStreamOnlyWithAPosition) {
  Fetcher fetcher(context_, partitions_);
  fetcher.UpdateStreams();
  EXPECT_EQ(fetcher.next_silence_check(), MonotonicTime::Never());
  partitions_.SetPosition(partition(), Offset(0), LeaderEpoch(-1));
  fetcher.UpdateStreams();
  EXPECT_TRUE(cluster_.RunUntil([&] { return cluster_.world().fetch_streams == 1; }));
}

}  // namespace

}  // namespace conclave::client
