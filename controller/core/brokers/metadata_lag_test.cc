#include "controller/core/brokers/metadata_lag.h"

#include <gtest/gtest.h>

namespace conclave::controller {
namespace {

TEST(MetadataLagTest, ListsTheLastPositionOfEachBroker) {
  MetadataLag lag(Duration::Seconds(6));
  const MonotonicTime start;
  for (const int id : {1, 2, 3}) lag.Observe(BrokerId(id), LogIndex(4), LogIndex(7), start);
  lag.Observe(BrokerId(1), LogIndex(7), LogIndex(8), start + Duration::Seconds(1));
  lag.Observe(BrokerId(2), LogIndex(5), LogIndex(8), start + Duration::Seconds(1));
  lag.Forget(BrokerId(3));
  v1::DescribeQuorumResponse quorum;
  lag.AddBrokers(start + Duration::Seconds(3), quorum);
  ASSERT_EQ(quorum.brokers_size(), 2);
  EXPECT_EQ(quorum.brokers(0).state(), v1::QUORUM_MEMBER_STATE_IN_SYNC);
  EXPECT_EQ(quorum.brokers(1).state(), v1::QUORUM_MEMBER_STATE_CATCHING_UP);
  EXPECT_EQ(quorum.brokers(1).last_index(), 5u);
  EXPECT_EQ(quorum.brokers(1).last_contact_ms(), 2000);
}

}  // namespace

}  // namespace conclave::controller
