#include "common/base/budget/fair_budget.h"

#include <gtest/gtest.h>

#include <vector>

namespace conclave {
namespace {

constexpr size_t kMebibyte = 1 << 20;

TEST(FairBudgetTest, OneClientLeavesRoomForOthersAndForItsOwnSmallRequests) {
  FairBudget budget(64 * kMebibyte);
  std::vector<FairBudget::Reservation> held;
  while (auto more = budget.Reserve("greedy", kMebibyte)) held.push_back(more);
  EXPECT_EQ(held.size(), 28u);
  EXPECT_NE(budget.Reserve("other", 28 * kMebibyte), nullptr);
  EXPECT_NE(budget.Reserve("greedy", FairBudget::kSmallBytes), nullptr);
  while (auto more = budget.Reserve("greedy", FairBudget::kSmallBytes)) held.push_back(more);
  EXPECT_NE(budget.Reserve("other", 4 * kMebibyte), nullptr);
  EXPECT_EQ(budget.refusals(), 2u);
  held.clear();
  EXPECT_EQ(budget.used_bytes(), 0u);
}

TEST(FairBudgetTest, AChargeMayExceedTheLimitAndOutliveTheBudget) {
  FairBudget::Reservation charge;
  FairBudget budget(100);
  charge = budget.Charge("a", 200);
  EXPECT_EQ(budget.used_bytes(), 200u);
  EXPECT_EQ(budget.Reserve("b", 1), nullptr);
}

}  // namespace
}  // namespace conclave
