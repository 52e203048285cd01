#include "broker/server/fetch/delayed_fetch.h"

#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <vector>

#include "broker/log/testing/blocking_changes.h"
#include "broker/server/fetch/fetch_testing.h"

namespace conclave::broker {

namespace {

using Offsets = std::vector<int64_t>;

// The parameter is the size of the memory for new batches.
class DelayedFetchTest : public FetchTest, public testing::WithParamInterface<size_t> {
 protected:
  DelayedFetchTest() : FetchTest(GetParam()) {}

  void Fetch(v1::FetchRequest request, Duration time_limit = Duration::Seconds(30)) {
    response_.reset();
    fetch_ = std::make_unique<DelayedFetch>(
        context_, std::move(request), RequestContext{.deadline = world_.clock.Now() + time_limit},
        first_, RespondTo<fetch_methods::FetchResponse>([this](auto response) {
          if (response.ok()) response_ = *std::move(response);
        }),
        [this] { fetch_.reset(); });
    fetch_->Start();
    RunMilliseconds(1);
  }
  v1::ErrorCode ErrorOf(int partition) {
    return response_->message.partitions(partition).error().code();
  }

  const int32_t batch_bytes_ = static_cast<int32_t>(log_testing::MakeBatch({}).size());
  size_t first_ = 0;
  std::optional<fetch_methods::FetchResponse> response_;
  std::unique_ptr<DelayedFetch> fetch_;
};

INSTANTIATE_TEST_SUITE_P(FromFilesAndMemory, DelayedFetchTest, testing::Values(0, 1 << 20));

TEST_P(DelayedFetchTest, WaitsForMinBytesLooksOnlyAtTheChangedPartitionAndCountsEachByteOnce) {
  for (int i = 0; i < 300; ++i) Append(i, 0);
  v1::FetchRequest request = RequestFor(300);
  request.set_min_bytes(20 * batch_bytes_);
  Fetch(request);
  lookups_ = 0;
  for (int i = 0; i < 19; ++i) {
    Append(7, 1);
    RunMilliseconds(1);
  }
  EXPECT_FALSE(response_);
  EXPECT_LE(lookups_, 3 * 19);
  Append(7, 1);
  RunMilliseconds(1);
  ASSERT_TRUE(response_);
  Offsets expected(300, 0);
  expected[7] = 20;
  EXPECT_EQ(NextOffsets(*response_), expected);
  EXPECT_EQ(response_->payloads[7].size(), 20u * batch_bytes_);
  EXPECT_EQ(world_.opener.traffic().Of("t")->sent_bytes, 20u * batch_bytes_);
}

TEST_P(DelayedFetchTest, RespondsEarlyIfItsUserHasNoMemoryForTheRecords) {
  budget_.waiting_fetches().SetLimit(batch_bytes_);
  Append(0, 1);
  v1::FetchRequest request = RequestFor(1);
  request.set_min_bytes(1 << 20);
  Fetch(request);
  EXPECT_FALSE(response_);
  Append(0, 1);
  RunMilliseconds(1);
  ASSERT_TRUE(response_);
  EXPECT_EQ(NextOffsets(*response_), Offsets{2});
  EXPECT_EQ(budget_.waiting_fetches().used_bytes(), 0u);
}

TEST_P(DelayedFetchTest, ABatchThatExceedsTheMemoryForReadsEndsTheOtherReads) {
  std::deque<ReadMemoryLimiter::Share> others;
  for (int i = 0; i < 1000; ++i) others.emplace_back(budget_);
  v1::FetchRequest request = RequestFor(3);
  for (int i = 0; i < 3; ++i) {
    Append(i, 1, {.value_bytes = 2 * ReadMemoryLimiter::kMinShareBytes});
    request.mutable_partitions(i)->set_max_bytes(1000);
  }
  Fetch(request);
  ASSERT_TRUE(response_);
  // Records from memory need no read.
  EXPECT_EQ(std::ranges::count(NextOffsets(*response_), 1), GetParam() == 0 ? 1 : 3);
}

TEST_P(DelayedFetchTest, RespondsWithWhatItHasAfterMaxWait) {
  Append(0, 1);
  v1::FetchRequest request = RequestFor(1);
  request.set_min_bytes(1 << 20);
  request.set_max_wait_ms(100);
  Fetch(request);
  RunMilliseconds(98);
  EXPECT_FALSE(response_);
  RunMilliseconds(2);
  ASSERT_TRUE(response_);
  EXPECT_EQ(NextOffsets(*response_), Offsets{1});
}

TEST_P(DelayedFetchTest, AFullResponseNamesEveryPartitionAndThePartitionsTakeTurns) {
  for (int i = 0; i < 3; ++i) Append(i, 5);
  v1::FetchRequest request = RequestFor(3);
  request.set_max_bytes(1);
  for (const Offsets& expected : {Offsets{1, 0, 0}, {0, 1, 0}, {0, 0, 1}, {1, 0, 0}}) {
    Fetch(request);
    ASSERT_TRUE(response_);
    EXPECT_EQ(NextOffsets(*response_), expected);
    for (const auto& partition : response_->message.partitions())
      EXPECT_EQ(partition.high_watermark(), 5);
  }
}

TEST_P(DelayedFetchTest, LaterRecordsDoNotExceedTheLimitOfThePartition) {
  Append(0, 2);
  v1::FetchRequest request = RequestFor(1);
  request.mutable_partitions(0)->set_max_bytes(2 * batch_bytes_ + 1);
  request.set_min_bytes(1 << 20);
  Fetch(request);
  Append(0, 1);
  RunMilliseconds(500);
  ASSERT_TRUE(response_);
  EXPECT_EQ(NextOffsets(*response_), Offsets{2});
}

TEST_P(DelayedFetchTest, AConsumerThatIsBehindDoesNotWaitForMinBytes) {
  Append(0, 3);
  Append(1, 0);
  v1::FetchRequest request = RequestFor(2);
  // Whole batches never add up to this size.
  request.mutable_partitions(0)->set_max_bytes(2 * batch_bytes_ + 1);
  request.set_min_bytes(2 * batch_bytes_ + 1);
  Fetch(request);
  ASSERT_TRUE(response_);
  EXPECT_EQ(NextOffsets(*response_), (Offsets{2, 0}));

  request.mutable_partitions(0)->set_offset(2);
  Fetch(request);
  EXPECT_FALSE(response_);
}

TEST_P(DelayedFetchTest, ALostLeadershipEndsTheWaitAndReplacesTheRecordsOfThatPartition) {
  for (int i = 0; i < 2; ++i) Append(i, 1);
  v1::FetchRequest request = RequestFor(2);
  request.set_min_bytes(1 << 20);
  Fetch(request);
  Resign(0);
  ASSERT_TRUE(response_);
  EXPECT_EQ(ErrorOf(0), v1::NOT_LEADER_OR_FOLLOWER);
  EXPECT_TRUE(response_->payloads[0].empty());
  EXPECT_EQ(NextOffsets(*response_), (Offsets{0, 1}));
}

TEST_P(DelayedFetchTest, RecordsThatAreDeletedDuringTheWaitAreNotSent) {
  Append(0, 3);
  v1::FetchRequest request = RequestFor(1);
  request.set_min_bytes(1 << 20);
  Fetch(request);
  ASSERT_TRUE(RemoveBeforeNow(Find(0)->log(), Offset(2)).ok());
  RunMilliseconds(500);
  ASSERT_TRUE(response_);
  EXPECT_EQ(ErrorOf(0), v1::OFFSET_OUT_OF_RANGE);
  EXPECT_EQ(response_->message.partitions(0).log_start_offset(), 2);
  EXPECT_TRUE(response_->payloads[0].empty());
}

TEST_P(DelayedFetchTest,
       CompressedBatchesAreDecodedOnAnIoThreadForWhichTheFetchWaitsBeyondMaxWait) {
  Append(0, 2, {.records = 3, .codec = Compression::kGzip});
  v1::FetchRequest request = RequestFor(1);
  request.set_decode(true);
  request.mutable_partitions(0)->set_offset(1);
  world_.reader.Pause();
  Fetch(request);
  RunMilliseconds(2000);
  EXPECT_FALSE(response_);
  world_.reader.Resume();
  RunMilliseconds(1);
  ASSERT_TRUE(response_);
  EXPECT_EQ(response_->message.partitions(0).records_size(), 5);
}

TEST_P(DelayedFetchTest, AShortDeadlineLeavesTimeToRead) {
  Append(0, 1);
  world_.reader.Pause();
  Fetch(RequestFor(1), Duration::Milliseconds(40));
  RunMilliseconds(20);
  world_.reader.Resume();
  RunMilliseconds(1);
  ASSERT_TRUE(response_);
  EXPECT_EQ(NextOffsets(*response_), std::vector<int64_t>{1});
}

TEST_P(DelayedFetchTest, RespondsBeforeTheDeadlineIfTheDiskHangs) {
  Append(0, 1, {.codec = Compression::kGzip});
  v1::FetchRequest request = RequestFor(1);
  request.set_decode(true);
  world_.reader.Pause();
  Fetch(request, Duration::Seconds(2));
  RunMilliseconds(1990);
  ASSERT_TRUE(response_);
  EXPECT_EQ(ErrorOf(0), v1::NONE);
  EXPECT_EQ(NextOffsets(*response_), Offsets{0});
  EXPECT_EQ(budget_.shares(), 0u);
}

}  // namespace

}  // namespace conclave::broker
