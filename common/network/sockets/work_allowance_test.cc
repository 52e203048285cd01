#include "common/network/sockets/work_allowance.h"

#include <gtest/gtest.h>

namespace conclave {
namespace {

constexpr int64_t kOwn = WorkAllowance::kOwnUnits;

TEST(WorkAllowanceTest, ANeighbourKeepsItsOwnUnitsWhenThePoolIsEmpty) {
  const auto pool = std::make_shared<std::atomic<int64_t>>(100);
  WorkAllowance attacker(pool);
  WorkAllowance neighbour(pool);
  EXPECT_TRUE(attacker.Spend(kOwn + 100));
  EXPECT_FALSE(attacker.Spend(1));
  EXPECT_TRUE(neighbour.Spend(kOwn));
  EXPECT_FALSE(neighbour.Spend(1));
}

TEST(WorkAllowanceTest, ALoginEndsTheLimitAndRefillsThePool) {
  const auto pool = std::make_shared<std::atomic<int64_t>>(100);
  WorkAllowance user(pool);
  EXPECT_TRUE(user.Spend(kOwn + 70));
  EXPECT_EQ(pool->load(), 30);
  user.Lift();
  user.Lift();
  EXPECT_TRUE(user.Spend(1'000'000));
  EXPECT_EQ(pool->load(), 100);
}

}  // namespace
}  // namespace conclave
