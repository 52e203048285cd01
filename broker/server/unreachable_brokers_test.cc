#include "broker/server/unreachable_brokers.h"

#include <gtest/gtest.h>

#include <vector>

#include "common/base/types/ids.h"
#include "common/base/types/time.h"

namespace conclave::broker {
namespace {

constexpr BrokerId kLeader(7);

MonotonicTime AtSecond(int seconds) { return MonotonicTime() + Duration::Seconds(seconds); }

class UnreachableBrokersTest : public testing::Test {
 protected:
  bool IsUnreachableAt(int seconds) {
    return brokers_.Check({kLeader}, AtSecond(seconds)).contains(kLeader);
  }

  std::vector<std::function<void(bool)>> probes_;
  UnreachableBrokers brokers_{
      [this](BrokerId, std::function<void(bool)> done) { probes_.push_back(std::move(done)); }};
};

TEST_F(UnreachableBrokersTest, ASuspectIsUnreachableFromTheGracePeriodUntilItAnswers) {
  brokers_.Suspect(kLeader, AtSecond(0));
  EXPECT_FALSE(IsUnreachableAt(4));
  EXPECT_TRUE(IsUnreachableAt(5));
  ASSERT_EQ(probes_.size(), 1u);
  probes_[0](false);
  EXPECT_TRUE(IsUnreachableAt(600));
  ASSERT_EQ(probes_.size(), 2u);
  probes_[1](true);
  EXPECT_FALSE(IsUnreachableAt(601));
  EXPECT_EQ(probes_.size(), 2u);
}

TEST_F(UnreachableBrokersTest, AFencedBrokerIsForgotten) {
  brokers_.Suspect(kLeader, AtSecond(0));
  EXPECT_TRUE(brokers_.Check({}, AtSecond(10)).empty());
  EXPECT_FALSE(IsUnreachableAt(11));
  EXPECT_TRUE(probes_.empty());
}

}  // namespace
}  // namespace conclave::broker
