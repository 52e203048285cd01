#include "tools/inspect/share_progress.h"

#include <gtest/gtest.h>

namespace conclave::tools {
namespace {

TEST(ShareProgressTest, ASilentLeaderAddsOnlyItsStoredTotals) {
  v1::DescribeShareOffsetsResponse response;
  EXPECT_EQ(ShareProgress(response).lag(), std::nullopt);
  for (const int index : {2, 1, 0}) {
    v1::SharePartitionDescription& partition = *response.add_partitions();
    partition.set_partition(index);
    partition.set_waiting(10);
    partition.set_delayed(1);
    partition.set_oldest_age_ms(index * 100);
    partition.mutable_totals()->set_dead_letters(2);
  }
  response.mutable_partitions(0)->mutable_error()->set_code(v1::LEADER_NOT_AVAILABLE);
  const ShareProgress progress(response);
  EXPECT_EQ(progress.partitions().front().partition(), 0);
  EXPECT_EQ(progress.lag(), 22);
  EXPECT_EQ(progress.sum().oldest_age_ms(), 100);
  EXPECT_EQ(progress.sum().totals().dead_letters(), 6);
  EXPECT_EQ(progress.Note(), "1 partition whose leader does not answer");
}

}  // namespace
}  // namespace conclave::tools
