#include "broker/kafka/exchange/producer_sequence_guard.h"

#include <gtest/gtest.h>

namespace conclave::kafka {
namespace {

TEST(ProducerSequenceGuardTest, OnlyTheEarliestOpenBatchOfAPartitionMayHaveAnySequence) {
  ProducerSequenceGuard batches;
  const MonotonicTime now;
  const auto batch = [](int32_t sequence, int32_t partition = 0) {
    return ProducerSequenceGuard::Batch{{0, partition, ProducerId(1), ProducerEpoch(0)}, sequence};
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
