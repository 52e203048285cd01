#include "broker/server/services/recompression_queue.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "broker/partition/testing/partition_world.h"
#include "common/base/error/error.h"
#include "common/data/record/batch_filter.h"

namespace conclave::broker {
namespace {

class RecompressionQueueTest : public testing::Test {
 protected:
  // Returns false if the batch needs no queue.
  bool Add(const SettingMap& settings, int records, int partition = 0,
           const std::string& user = "a") {
    const TopicConfig config = ResolveTopicConfig(settings, 1);
    const Buffer bytes = log_testing::MakeBatch({.records = records, .value_bytes = 500});
    const ProducedBatch batch{bytes, *ParseBatchHeader(bytes, 0)};
    const PartitionId id{TopicId(), PartitionIndex(partition)};
    if (!queue_.IsNeeded(id, batch.header, config)) return false;
    ticket_ = queue_.Add(user, id, batch, config, [this](absl::StatusOr<ProducedBatch> done) {
      results_.push_back(std::move(done));
    });
    return true;
  }
  void Run() { world_.RunFor(Duration::Milliseconds(1)); }

  RecompressionQueue::Ticket ticket_ = 0;
  PartitionWorld world_;
  RecompressionQueue queue_{world_.executor, world_.executor};
  std::vector<absl::StatusOr<ProducedBatch>> results_;
};

TEST_F(RecompressionQueueTest, EachCodecKeepsTheRecords) {
  for (const std::string codec : {"gzip", "snappy", "lz4", "zstd"}) {
    ASSERT_TRUE(Add({{"compression.type", codec}, {"compression.lz4.level", "17"}}, 3));
    Run();
    const ProducedBatch& batch = *results_.back();
    EXPECT_EQ(CompressionName(*batch.header.compression()), codec);
    EXPECT_EQ(CheckBatch(batch.bytes).value(), batch.header);
    EXPECT_EQ(RecompressBatch(batch.bytes, Compression::kNone, std::nullopt, 1 << 20)->ToString(),
              log_testing::MakeBatch({.records = 3, .value_bytes = 500}).ToString());
  }
  EXPECT_EQ(queue_.counters().waiting_bytes, 0u);
}

TEST_F(RecompressionQueueTest, ABatchWithTheRightCodecDoesNotOvertake) {
  EXPECT_FALSE(Add({{"compression.type", "uncompressed"}}, 1));
  EXPECT_TRUE(Add({{"compression.type", "zstd"}}, 1));
  EXPECT_TRUE(Add({}, 2));
  EXPECT_FALSE(Add({}, 2, /*partition=*/1));
  Run();
  ASSERT_EQ(results_.size(), 2u);
  EXPECT_EQ(results_[0]->header.count, 1);
  EXPECT_EQ(results_[1]->header.compression(), Compression::kNone);
  EXPECT_FALSE(Add({}, 2));
}

TEST_F(RecompressionQueueTest, AUserWithManyPartitionsDoesNotHoldBackAnother) {
  for (int partition = 0; partition < 30; ++partition)
    Add({{"compression.type", "zstd"}}, 1, partition);
  Add({{"compression.type", "lz4"}}, 1, /*partition=*/30, "b");
  Run();
  ASSERT_EQ(results_.size(), 31u);
  EXPECT_EQ(results_[3]->header.compression(), Compression::kLz4);
}

TEST_F(RecompressionQueueTest, ACancelledBatchFreesItsMemoryAtOnce) {
  for (int partition = 0; partition < 3; ++partition)
    Add({{"compression.type", "zstd"}}, 1, partition);
  const size_t before = queue_.counters().waiting_bytes;
  queue_.Cancel({TopicId(), PartitionIndex(2)}, ticket_);
  EXPECT_EQ(queue_.counters().waiting_bytes, before / 3 * 2);
  Run();
  EXPECT_EQ(results_.size(), 2u);
  EXPECT_FALSE(Add({}, 1, /*partition=*/2));
}

TEST_F(RecompressionQueueTest, ABatchThatExpandsVeryMuchStaysAsItIs) {
  const Buffer plain = log_testing::MakeBatch({.records = 1, .value_bytes = 9 << 20});
  const Buffer packed = RecompressBatch(plain, Compression::kLz4, std::nullopt, SIZE_MAX).value();
  EXPECT_EQ(ParseBatchHeader(packed, 0)->compression(), Compression::kLz4);
  ASSERT_LT(packed.size(), size_t{8} << 20);
  EXPECT_EQ(RecompressBatch(packed, Compression::kGzip, std::nullopt, SIZE_MAX)->ToString(),
            packed.ToString());
}

TEST_F(RecompressionQueueTest, TheLimitOfTheTopicAppliesToTheResult) {
  Add({{"compression.type", "gzip"}, {"max.message.bytes", "70"}}, 1);
  Run();
  EXPECT_EQ(ErrorCodeOf(results_.at(0).status()), v1::MESSAGE_TOO_LARGE);
}

}  // namespace
}  // namespace conclave::broker
