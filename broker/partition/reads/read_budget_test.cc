#include "broker/partition/reads/read_budget.h"

#include <gtest/gtest.h>

#include <deque>

namespace conclave::broker {

namespace {

TEST(ReadBudgetTest, SharesShrinkWithTheirNumberAndGrowAgain) {
  ReadBudget budget;
  const ReadBudget::Share first(budget);
  EXPECT_EQ(first.bytes(), ReadBudget::kMaxShareBytes);
  std::deque<ReadBudget::Share> others;
  while (budget.shares() < 128) others.emplace_back(budget);
  EXPECT_EQ(first.bytes(), ReadBudget::kTotalBytes / 128);
  while (budget.shares() < 10'000) others.emplace_back(budget);
  EXPECT_EQ(first.bytes(), ReadBudget::kMinShareBytes);
  others.clear();
  EXPECT_EQ(first.bytes(), ReadBudget::kMaxShareBytes);
}

}  // namespace

}  // namespace conclave::broker
