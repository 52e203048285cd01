#include "common/tcp/receive_budget.h"

#include <gtest/gtest.h>

#include <vector>

#include "common/sim/sim_clock.h"
#include "common/sim/sim_executor.h"
#include "common/sim/sim_scheduler.h"

namespace conclave {
namespace {

class ReceiveBudgetTest : public testing::Test {
 protected:
  bool Reserve(uint64_t id, size_t bytes) {
    return budget_.Reserve(
        id, bytes, {[this, id] { granted_.push_back(id); }, [this, id] { slow_.push_back(id); }});
  }

  SimScheduler scheduler_;
  SimClock clock_{scheduler_};
  SimExecutor executor_{scheduler_, clock_};
  ReceiveBudget budget_{100, executor_};
  std::vector<uint64_t> granted_;
  std::vector<uint64_t> slow_;
};

TEST_F(ReceiveBudgetTest, AFrameWaitsForMemoryAndLetsSmallerOnesPass) {
  EXPECT_TRUE(Reserve(1, 60));
  EXPECT_FALSE(Reserve(2, 500));
  EXPECT_TRUE(Reserve(3, 40));
  EXPECT_FALSE(Reserve(4, 50));
  budget_.Release(1);
  EXPECT_EQ(granted_, std::vector<uint64_t>{4});
  budget_.Release(3);
  budget_.Release(4);
  EXPECT_EQ(granted_, (std::vector<uint64_t>{4, 2}));
  EXPECT_EQ(budget_.used_bytes(), 500u);
}

TEST_F(ReceiveBudgetTest, AConnectionIsTooSlowOnlyWhileOthersWait) {
  EXPECT_TRUE(Reserve(1, 100));
  scheduler_.RunFor(ReceiveBudget::kPatience * 2);
  EXPECT_TRUE(slow_.empty());
  EXPECT_FALSE(Reserve(2, 1));
  scheduler_.RunFor(ReceiveBudget::kPatience / 4);
  EXPECT_EQ(slow_, std::vector<uint64_t>{1});
}

}  // namespace

}  // namespace conclave
