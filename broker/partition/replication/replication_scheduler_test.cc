#include "broker/partition/replication/replication_scheduler.h"

#include <gtest/gtest.h>

#include <vector>

namespace conclave::broker {
namespace {

using Ids = std::vector<PartitionId>;

PartitionId Id(int32_t partition) { return {TopicId::FromRandom(1, 2), PartitionIndex(partition)}; }
MonotonicTime At(int64_t ms) { return MonotonicTime() + Duration::Milliseconds(1000 + ms); }

class ReplicationSchedulerTest : public testing::Test {
 protected:
  // Returns the partitions of the next message.
  Ids NextMessage() {
    Ids ids;
    scheduler_.StartMessage();
    while (const auto id = scheduler_.Next()) ids.push_back(*id);
    return ids;
  }

  ReplicationScheduler scheduler_;
};

TEST(NewsSinceTest, RecordsAreMoreImportantThanControlAndHighWatermarks) {
  using replication::Round;
  const SendPosition sent{Offset(5), Offset(3), {}, Round(1)};
  const RemovedOffsets records{Offset(1), Offset(0)};
  const RemovedOffsets tombstones{Offset(0), Offset(1)};
  EXPECT_EQ(NewsSince(sent, sent), News::kNone);
  EXPECT_EQ(NewsSince(sent, {Offset(5), Offset(4), {}, Round(1)}), News::kHighWatermark);
  EXPECT_EQ(NewsSince(sent, {Offset(5), Offset(4), records, Round(1)}), News::kControl);
  EXPECT_EQ(NewsSince(sent, {Offset(5), Offset(3), tombstones, Round(1)}), News::kControl);
  EXPECT_EQ(NewsSince(sent, {Offset(5), Offset(3), {}, Round(2)}), News::kControl);
  EXPECT_EQ(NewsSince(sent, {Offset(6), Offset(4), records, Round(2)}), News::kRecords);
}

TEST_F(ReplicationSchedulerTest, OffersEachPartitionOnceForAMessage) {
  scheduler_.Start(Id(1));
  scheduler_.Start(Id(2));
  scheduler_.Offer(Id(1));
  scheduler_.Offer(Id(3));
  EXPECT_EQ(NextMessage(), (Ids{Id(1), Id(2)})) << "partition 3 was never started";
  EXPECT_FALSE(scheduler_.HasWork(At(0)));
}

TEST_F(ReplicationSchedulerTest, APartitionWithMoreRecordsWaitsForTheOthers) {
  for (int32_t i = 1; i <= 3; ++i) scheduler_.Start(Id(i));
  scheduler_.StartMessage();
  EXPECT_EQ(scheduler_.Next(), Id(1));
  // The message is full, and partition 1 has more records.
  scheduler_.Offer(Id(1));
  EXPECT_EQ(NextMessage(), (Ids{Id(2), Id(3), Id(1)}));
}

TEST_F(ReplicationSchedulerTest, APartitionThatIsOfferedAgainIsNotInTheSameMessageTwice) {
  scheduler_.Start(Id(1));
  scheduler_.StartMessage();
  EXPECT_EQ(scheduler_.Next(), Id(1));
  scheduler_.Offer(Id(1));
  EXPECT_EQ(scheduler_.Next(), std::nullopt);
  EXPECT_TRUE(scheduler_.HasWork(At(0)));
}

TEST_F(ReplicationSchedulerTest, AHighWatermarkTravelsWithRecordsOrWaitsForItsDelay) {
  scheduler_.Start(Id(1));
  scheduler_.Start(Id(2));
  NextMessage();
  scheduler_.MessageSent(At(0));
  scheduler_.OfferHighWatermark(Id(1));
  const int64_t delay = ReplicationScheduler::kHighWatermarkDelay.milliseconds();
  EXPECT_EQ(scheduler_.HighWatermarksDueAt(), At(delay));
  EXPECT_FALSE(scheduler_.HasWork(At(delay - 1)));
  EXPECT_EQ(scheduler_.TakeHighWatermarks(/*message_is_empty=*/true, At(delay - 1)), Ids());
  EXPECT_EQ(scheduler_.TakeHighWatermarks(/*message_is_empty=*/false, At(delay - 1)), Ids{Id(1)});
  EXPECT_EQ(scheduler_.HighWatermarksDueAt(), MonotonicTime::Never());

  scheduler_.OfferHighWatermark(Id(2));
  EXPECT_TRUE(scheduler_.HasWork(At(delay)));
  EXPECT_EQ(scheduler_.TakeHighWatermarks(/*message_is_empty=*/true, At(delay)), Ids{Id(2)});
}

TEST_F(ReplicationSchedulerTest, BusyStreamsAddHighWatermarksOnlyOnceInTheDelay) {
  const int64_t delay = ReplicationScheduler::kHighWatermarkDelay.milliseconds();
  scheduler_.Start(Id(1));
  NextMessage();
  scheduler_.OfferHighWatermark(Id(1));
  EXPECT_EQ(scheduler_.TakeHighWatermarks(/*message_is_empty=*/false, At(0)), Ids{Id(1)});
  scheduler_.OfferHighWatermark(Id(1));
  EXPECT_EQ(scheduler_.TakeHighWatermarks(/*message_is_empty=*/false, At(delay - 1)), Ids());
  EXPECT_EQ(scheduler_.TakeHighWatermarks(/*message_is_empty=*/false, At(delay)), Ids{Id(1)});
}

TEST_F(ReplicationSchedulerTest, AStoppedPartitionIsForgotten) {
  scheduler_.Start(Id(1));
  scheduler_.OfferHighWatermark(Id(1));
  scheduler_.Stop(Id(1));
  EXPECT_EQ(NextMessage(), Ids());
  EXPECT_EQ(scheduler_.TakeHighWatermarks(/*message_is_empty=*/false, At(0)), Ids());
  // An old entry in the lists must not count twice after a new start.
  scheduler_.Start(Id(1));
  scheduler_.Stop(Id(1));
  scheduler_.Start(Id(1));
  EXPECT_EQ(NextMessage(), Ids{Id(1)});
}

}  // namespace
}  // namespace conclave::broker
