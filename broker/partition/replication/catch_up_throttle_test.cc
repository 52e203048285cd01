#include "broker/partition/replication/catch_up_throttle.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>

namespace conclave::broker {
namespace {

constexpr size_t kLargeBatch = 1 << 20;

PartitionId PacedId(int32_t partition) {
  return {TopicId::FromRandom(1, 2), PartitionIndex(partition)};
}

class CatchUpThrottleTest : public testing::Test {
 protected:
  // Copies old batches of partition 0 for some seconds, while a receiver's producers are delayed.
  // The partition gets `new_bytes` every 10 ms. Returns the number of batches.
  int Copy(int seconds, uint64_t new_bytes) {
    int batches = 0;
    for (int step = 0; step < seconds * 100; ++step) {
      now_ = now_ + Duration::Milliseconds(10);
      pace_.ReceiverIsDelayed(now_);
      appended_ += new_bytes;
      for (; copies_.Allowance(PacedId(0), appended_, now_) > 0; ++batches)
        copies_.Sent(PacedId(0), kLargeBatch, appended_, now_);
    }
    return batches;
  }

  MonotonicTime now_;
  uint64_t appended_ = 0;
  CatchUpRateController pace_;
  CatchUpThrottle copies_{pace_};
};

TEST_F(CatchUpThrottleTest, TinyNewRecordsDoNotReleaseLargeOldBatches) {
  EXPECT_NEAR(Copy(10, /*new_bytes=*/100), 80, 3);
}

TEST_F(CatchUpThrottleTest, NewRecordsComeOnTopOfTheLimit) {
  EXPECT_NEAR(Copy(10, /*new_bytes=*/kLargeBatch), 1080, 3);
}

TEST_F(CatchUpThrottleTest, ASmallCopyDoesNotWaitForALargeOne) {
  Copy(1, /*new_bytes=*/100);
  EXPECT_EQ(copies_.Allowance(PacedId(1), 0, now_), 0u);
  Copy(1, /*new_bytes=*/100);
  EXPECT_EQ(pace_.Allowance(now_), 0u);
  EXPECT_GT(copies_.Allowance(PacedId(1), 0, now_), 0u);
}

}  // namespace
}  // namespace conclave::broker
