#include "common/network/tcp/send_budget.h"

#include <gtest/gtest.h>

#include <vector>

namespace conclave {
namespace {

TEST(SendBudgetTest, GivesUpTheLargestBacklogButNotTheOnlyOne) {
  SendBudget budget(MemoryShare(100));
  std::vector<uint64_t> given_up;
  const auto report = [&](uint64_t id, size_t bytes) {
    budget.Report(id, bytes, [&given_up, id] { given_up.push_back(id); });
  };
  report(1, 60);
  report(1, 20);
  report(2, 50);
  report(3, 40);
  EXPECT_EQ(given_up, std::vector<uint64_t>{2});
  EXPECT_EQ(budget.used_bytes(), 60u);
  budget.Remove(1);
  report(3, 500);
  EXPECT_EQ(budget.used_bytes(), 500u);
}

}  // namespace

}  // namespace conclave
