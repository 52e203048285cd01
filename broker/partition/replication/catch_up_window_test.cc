#include "broker/partition/replication/catch_up_window.h"

#include <gtest/gtest.h>

#include <vector>

namespace conclave::broker {
namespace {

const PartitionId kFirst{TopicId::FromRandom(1, 1), PartitionIndex(0)};
const PartitionId kSecond{TopicId::FromRandom(1, 1), PartitionIndex(1)};

TEST(CatchUpWindowTest, OpensAgainWhenTheFollowerHasSynced) {
  CatchUpWindow window(100);
  window.Sent(kFirst, Offset(10), 60);
  EXPECT_TRUE(window.HasRoom());
  window.Sent(kFirst, Offset(20), 60);
  EXPECT_FALSE(window.HasRoom());
  window.Wait(kSecond);
  EXPECT_TRUE(window.TakeWaiting().empty());
  window.Synced(kFirst, Offset(9));
  EXPECT_FALSE(window.HasRoom());
  window.Synced(kFirst, Offset(10));
  EXPECT_EQ(window.TakeWaiting(), std::vector<PartitionId>{kSecond});
  EXPECT_TRUE(window.TakeWaiting().empty());
}

TEST(CatchUpWindowTest, PartitionsShareTheLimit) {
  CatchUpWindow window(100);
  window.Sent(kFirst, Offset(10), 50);
  window.Sent(kSecond, Offset(10), 50);
  EXPECT_FALSE(window.HasRoom());
  window.Forget(kFirst);
  EXPECT_TRUE(window.HasRoom());
  window.Forget(kFirst);
  window.Sent(kFirst, Offset(10), 49);
  EXPECT_TRUE(window.HasRoom());
}

TEST(CatchUpWindowTest, GrowsByTheAppendsOfProducersUpToALimit) {
  CatchUpWindow window(100);
  window.Sent(kFirst, Offset(1), 60, 5000);
  window.Sent(kFirst, Offset(2), 500, 5500);
  EXPECT_TRUE(window.HasRoom());
  window.Sent(kFirst, Offset(3), 40, 5500);
  EXPECT_FALSE(window.HasRoom());
  window.Synced(kFirst, Offset(3));
  EXPECT_TRUE(window.HasRoom());
  window.Sent(kFirst, Offset(4), 100 * CatchUpWindow::kMaxGrowth, 100'000);
  EXPECT_FALSE(window.HasRoom());
}

}  // namespace
}  // namespace conclave::broker
