#include "common/network/grpc/limits/unread_estimate.h"

#include "gmock/gmock.h"

namespace conclave {
namespace {

TEST(UnreadEstimateTest, CountsAMessageUntilItIsDelivered) {
  UnreadEstimate estimate;
  EXPECT_EQ(estimate.Update(40'000, 0, Duration()), 40'000u);
  EXPECT_EQ(estimate.Update(65'000, 64'000, Duration()), 0u);
}

TEST(UnreadEstimateTest, ForgetsDroppedBytesButSavesNoAllowance) {
  UnreadEstimate estimate;
  EXPECT_EQ(estimate.Update(1'000'000, 0, Duration::Seconds(1)), 744'000u);
  EXPECT_EQ(estimate.Update(1'000'000, 0, Duration::Seconds(3600)), 0u);
  EXPECT_EQ(estimate.Update(1'000'500, 0, Duration()), 500u);
}

}  // namespace
}  // namespace conclave
