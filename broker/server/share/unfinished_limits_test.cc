#include "broker/server/share/unfinished_limits.h"

#include <gtest/gtest.h>

namespace conclave::broker {
namespace {

TEST(UnfinishedLimitsTest, LimitsOnlyUsersAboveTheirShare) {
  using Limits = std::map<std::string, int64_t>;
  EXPECT_EQ(LimitUnfinished({{"a", {900, 50}}, {"b", {100, 1}}}, 1000),
            (Limits{{"a", INT64_MAX}, {"b", INT64_MAX}}));
  EXPECT_EQ(LimitUnfinished({{"a", {901, 50}}, {"b", {100, 1}}}, 1000),
            (Limits{{"a", 10}, {"b", INT64_MAX}}));
}

}  // namespace
}  // namespace conclave::broker
