#include "broker/server/broker_readiness.h"

#include <gtest/gtest.h>

#include <vector>

namespace conclave::broker {
namespace {

TEST(BrokerReadinessTest, ServesOnlyWhileItIsUnfencedAndConnected) {
  const MetadataImage image;
  std::vector<bool> changes;
  BrokerReadiness readiness(BrokerId(1), image, [&](bool serves) { changes.push_back(serves); });
  readiness.OnReply(/*is_fenced=*/true, "it is slow");
  EXPECT_EQ(readiness.WhyNotReady(/*in_sync=*/false),
            "the controller fences the broker: it is slow");
  readiness.OnReply(/*is_fenced=*/false, "");
  EXPECT_EQ(readiness.WhyNotReady(/*in_sync=*/false), "");
  EXPECT_TRUE(readiness.WhyNotReady(/*in_sync=*/true).starts_with("the broker has not answered"));
  readiness.OnReachedItself();
  EXPECT_EQ(readiness.WhyNotReady(/*in_sync=*/true), "");
  readiness.contact().misses_leaders = true;
  readiness.Update();
  EXPECT_EQ(readiness.WhyNotReady(/*in_sync=*/false),
            "the broker reaches neither the active controller nor all its leaders");
  EXPECT_EQ(changes, (std::vector{true, false}));
}

}  // namespace
}  // namespace conclave::broker
