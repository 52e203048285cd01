#include "common/tcp/send_budget.h"

#include <gtest/gtest.h>

#include <vector>

namespace conclave {
namespace {

TEST(SendBudgetTest, GivesUpTheConnectionThatHasNotProgressedForTheLongestTime) {
  SendBudget budget(100);
  std::vector<uint64_t> given_up;
  const auto report = [&](uint64_t id, size_t bytes, bool has_progressed) {
    budget.Report(id, bytes, has_progressed, [&given_up, id] { given_up.push_back(id); });
  };
  report(1, 40, false);
  report(2, 30, false);
  report(1, 39, true);
  report(2, 40, false);
  report(3, 40, false);
  EXPECT_EQ(given_up, std::vector<uint64_t>{2});
  EXPECT_EQ(budget.used_bytes(), 79u);
  report(3, 500, true);
  EXPECT_EQ(given_up, (std::vector<uint64_t>{2, 1}));
  budget.Remove(3);
  EXPECT_EQ(budget.used_bytes(), 0u);
}

}  // namespace

}  // namespace conclave
