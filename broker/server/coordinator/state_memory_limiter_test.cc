#include "broker/server/coordinator/state_memory_limiter.h"

#include <gtest/gtest.h>

namespace conclave::broker {
namespace {

TEST(StateMemoryLimiterTest, AnOwnerGetsHalfOfWhatTheOthersLeave) {
  StateMemoryLimiter budget(1000);
  EXPECT_TRUE(budget.Admit("a", 500));
  EXPECT_FALSE(budget.Admit("a", 501));
  budget.Resize("a", 0, 400);
  EXPECT_FALSE(budget.usage().is_nearly_full);
  EXPECT_TRUE(budget.Admit("b", 300));
  EXPECT_FALSE(budget.Admit("b", 301));
  budget.Resize("b", 0, 10);
  EXPECT_TRUE(budget.usage().is_nearly_full);
  EXPECT_EQ(budget.usage().largest_owner, "a");
  EXPECT_EQ(budget.usage().refusals, 2u);
}

TEST(StateMemoryLimiterTest, LoadedStateBeyondTheLimitLocksOutOnlyItsOwner) {
  StateMemoryLimiter budget(1000);
  budget.Resize("a", 0, 5000);
  EXPECT_TRUE(budget.Admit("a", 0));
  EXPECT_FALSE(budget.Admit("a", 1));
  EXPECT_TRUE(budget.Admit("b", 250));
  EXPECT_TRUE(budget.ExceedsLimit("a"));
  EXPECT_FALSE(budget.ExceedsLimit("b"));
  budget.SetLimit(10'002);
  EXPECT_FALSE(budget.ExceedsLimit("a"));
  EXPECT_TRUE(budget.Admit("a", 1));
  EXPECT_FALSE(budget.Admit("a", 2));
}

}  // namespace
}  // namespace conclave::broker
