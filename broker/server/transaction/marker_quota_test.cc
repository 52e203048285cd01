#include "broker/server/transaction/marker_quota.h"

#include <gtest/gtest.h>

#include "common/base/error/error.h"

namespace conclave::broker {
namespace {

TEST(MarkerQuotaTest, RefusesOnlyTheUserInDebtAndOnlyUntilItIsPaid) {
  MarkerQuota quota;
  const auto add = [&](const char* user, int partitions, int second) {
    return quota.Admit(user, /*bytes_per_second=*/MarkerQuota::kBytesPerPartition, partitions,
                       MonotonicTime() + Duration::Seconds(second));
  };
  EXPECT_TRUE(add("app", MarkerQuota::kBurstSeconds + 5, 0).ok());
  EXPECT_EQ(ErrorCodeOf(add("app", 100, 4)), v1::OVERLOADED);
  EXPECT_TRUE(add("other", 1, 4).ok());
  EXPECT_TRUE(add("app", 1, 5).ok());
}

}  // namespace
}  // namespace conclave::broker
