#include "controller/core/brokers/stranded_brokers.h"

#include <gtest/gtest.h>

namespace conclave::controller {
namespace {

class StrandedBrokersTest : public testing::Test {
 protected:
  static MonotonicTime At(int seconds) { return MonotonicTime() + Duration::Seconds(seconds); }
  bool Refer(int broker, int seconds) {
    return stranded_.OnReferral(BrokerId(broker), At(seconds));
  }

  StrandedBrokers stranded_;
};

TEST_F(StrandedBrokersTest, OnlyABrokerThatKeepsAskingElsewhereCounts) {
  EXPECT_FALSE(Refer(1, 0));
  stranded_.OnContact(BrokerId(1), At(1));
  EXPECT_FALSE(Refer(1, 2));
  EXPECT_FALSE(Refer(1, 100)) << "the broker was down in between";
  EXPECT_FALSE(Refer(1, 101));
  EXPECT_TRUE(Refer(1, 102));
}

TEST_F(StrandedBrokersTest, SoonAfterAHandOverOnlyAMajorityCounts) {
  stranded_.OnHandOver(At(0));
  stranded_.Clear();
  for (const int broker : {1, 2, 3}) stranded_.OnContact(BrokerId(broker), At(1));
  for (const int broker : {1, 2}) EXPECT_FALSE(Refer(broker, 2));
  EXPECT_FALSE(Refer(1, 4));
  EXPECT_TRUE(Refer(2, 4));
}

}  // namespace
}  // namespace conclave::controller
