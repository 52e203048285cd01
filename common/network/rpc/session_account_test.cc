#include "common/network/rpc/session_account.h"

#include <gtest/gtest.h>

#include "common/base/error/error.h"

namespace conclave {
namespace {

TEST(SessionAccountTest, AUserAtItsLimitCanShrinkAndLeavesRoomForOthers) {
  constexpr size_t kMiB = 1 << 20;
  FairBudget budget(16 * kMiB);
  {
    SessionAccount greedy(budget, {.login = {.principal = "User:greedy"}});
    EXPECT_EQ(greedy.Resize(7 * kMiB), absl::OkStatus());
    EXPECT_EQ(ErrorCodeOf(greedy.Resize(8 * kMiB)), v1::OVERLOADED);
    EXPECT_EQ(budget.used_bytes(), 7 * kMiB);
    EXPECT_TRUE(SessionAccount(budget, {.login = {.principal = "User:other"}}).Reserve(kMiB).ok());
    budget.SetLimit(kMiB);
    EXPECT_EQ(greedy.Resize(6 * kMiB), absl::OkStatus());
  }
  EXPECT_EQ(budget.used_bytes(), 0u);
}

}  // namespace
}  // namespace conclave
