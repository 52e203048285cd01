#include "common/network/tcp/receive_budget.h"

#include <gtest/gtest.h>

#include <vector>

#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_executor.h"
#include "common/testing/sim/sim_scheduler.h"

namespace conclave {
namespace {

class ReceiveBudgetTest : public testing::Test {
 protected:
  bool Begin(uint64_t id, size_t bytes) {
    const bool is_admitted = budget_.Admit(
        id, {[this, id] { admitted_.push_back(id); }, [this, id] { given_up_.push_back(id); }});
    budget_.Add(id, bytes);
    return is_admitted;
  }

  SimScheduler scheduler_;
  SimClock clock_{scheduler_};
  SimExecutor executor_{scheduler_, clock_};
  ReceiveBudget budget_{MemoryShare(100), executor_};
  std::vector<uint64_t> admitted_;
  std::vector<uint64_t> given_up_;
};

TEST_F(ReceiveBudgetTest, NewFramesWaitAboveHalfOfTheLimit) {
  for (uint64_t id = 10; id < 1000; ++id) EXPECT_TRUE(Begin(id, 0));
  EXPECT_TRUE(Begin(1, 60));
  EXPECT_FALSE(Begin(2, 0));
  EXPECT_FALSE(Begin(3, 0));
  budget_.Release(1);
  EXPECT_EQ(admitted_, (std::vector<uint64_t>{2, 3}));
}

TEST_F(ReceiveBudgetTest, GivesUpTheLargestFrameAboveTheLimitButNotTheOnlyOne) {
  Begin(1, 30);
  Begin(2, 80);
  EXPECT_EQ(given_up_, std::vector<uint64_t>{2});
  budget_.Add(1, 500);
  EXPECT_EQ(budget_.used_bytes(), 530u);
}

TEST_F(ReceiveBudgetTest, AConnectionIsTooSlowOnlyWhileOthersWait) {
  EXPECT_TRUE(Begin(1, 60));
  scheduler_.RunFor(ReceiveBudget::kPatience * 2);
  EXPECT_TRUE(given_up_.empty());
  EXPECT_FALSE(Begin(2, 0));
  scheduler_.RunFor(ReceiveBudget::kPatience / 4);
  EXPECT_EQ(given_up_, std::vector<uint64_t>{1});
  EXPECT_EQ(admitted_, std::vector<uint64_t>{2});
}

}  // namespace

}  // namespace conclave
