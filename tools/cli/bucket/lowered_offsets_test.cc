#include "tools/cli/bucket/lowered_offsets.h"

#include <vector>

#include "conclave/v1/bucket.pb.h"
#include "conclave/v1/group.pb.h"
#include "gtest/gtest.h"

namespace conclave::tools {
namespace {

TEST(LoweredOffsetsTest, FindsOnlyOffsetsBeyondTheRestoredEnd) {
  v1::SetBucketResponse restored;
  v1::RestoredTopic& topic = *restored.add_topics();
  topic.set_name("t");
  v1::GroupDescription group;
  for (const int partition : {0, 1}) {
    topic.add_partitions()->set_log_end_offset(10);
    v1::CommittedOffset& committed = *group.add_offsets();
    committed.set_topic("t");
    committed.set_partition(partition);
    committed.set_offset(10 + partition);
  }
  const std::vector<LoweredOffset> lowered = FindOffsetsToLower(group, restored, 5);
  ASSERT_EQ(lowered.size(), 1u);
  EXPECT_EQ(lowered[0].partition, 1);
  EXPECT_EQ(lowered[0].to, 10);
  group.mutable_offsets(1)->set_leader_epoch(5);
  EXPECT_TRUE(FindOffsetsToLower(group, restored, 5).empty());
}

}  // namespace
}  // namespace conclave::tools
