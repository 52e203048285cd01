#include "broker/kafka/exchange/first_batches.h"

#include <gtest/gtest.h>

namespace conclave::kafka {
namespace {

TEST(FirstBatchesTest, OnlyTheEarliestOpenBatchOfAPartitionMayHaveAnySequence) {
  FirstBatches batches;
  const MonotonicTime now;
  const auto batch = [](int32_t sequence, int32_t partition = 0) {
    return FirstBatches::Batch{{0, partition, ProducerId(1), ProducerEpoch(0)}, sequence};
  };
  EXPECT_FALSE(batches.Sent(batch(INT32_MAX), now));
  EXPECT_TRUE(batches.Sent(batch(1), now));
  EXPECT_FALSE(batches.Sent(batch(7, 1), now));
  batches.Answered(batch(INT32_MAX), /*is_stored=*/false, now);
  EXPECT_TRUE(batches.Sent(batch(2), now));
  EXPECT_FALSE(batches.Sent(batch(INT32_MAX), now));
  batches.Answered(batch(INT32_MAX), /*is_stored=*/true, now);
  EXPECT_FALSE(batches.Sent(batch(1), now));
  batches.Answered(batch(1), /*is_stored=*/false, now);
  EXPECT_FALSE(batches.Sent(batch(900), now + Duration::Seconds(60)));
}

}  // namespace
}  // namespace conclave::kafka
