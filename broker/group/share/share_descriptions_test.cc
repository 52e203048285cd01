#include "broker/group/share/share_descriptions.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <vector>

#include "broker/group/share/share_harness.h"
#include "common/base/types/ids.h"

namespace conclave::group {
namespace {

using ShareDescriptionsTest = ShareHarness;

TEST_F(ShareDescriptionsTest, ShowsMembersAndStartOffsets) {
  Offsets();
  EXPECT_EQ(code(), v1::GROUP_ID_NOT_FOUND);
  Reset(8);
  Heartbeat("a", 0);
  v1::DescribeGroupsRequest describe;
  describe.add_groups("g");
  const auto group =
      Call<v1::DescribeGroupsResponse>(&GroupCoordinator::DescribeGroups, describe).groups(0);
  EXPECT_EQ(group.type(), "share");
  EXPECT_EQ(group.state(), "stable");
  EXPECT_EQ(group.members(0).assignment(0).partitions_size(), 2);
  EXPECT_EQ(group.offsets(0).offset(), 8);

  v1::DescribeShareOffsetsRequest request;
  for (const char* topic : {"none", "t", "t"}) request.add_topics()->set_topic(topic);
  const auto offsets = Offsets(request);
  ASSERT_EQ(offsets.partitions_size(), 3);
  EXPECT_EQ(offsets.partitions(0).error().code(), v1::UNKNOWN_TOPIC_OR_PARTITION);
  EXPECT_EQ(offsets.partitions(1).start_offset(), 8);
  EXPECT_FALSE(offsets.partitions(2).has_start_offset());
}

TEST_F(ShareDescriptionsTest, CountsRecordsWithoutALeader) {
  share::Progress progress{.end = {Offset(50)},
                           .totals = {.deleted = 100},
                           .pages = {{0, {Range(0, 10), Range(20, 23), Range(30, 32)}}}};
  progress.pages[0][1].retry_time = WallTime::FromUnixMillis(now.wall.unix_millis() + 1);
  progress.pages[0][2].reason = share::ArchiveReason::kRejected;
  const auto count = [&](int64_t log_start) {
    v1::SharePartitionDescription out;
    CountStoredRecords(progress, {Offset(log_start), Offset(70)}, now.wall, out);
    return std::vector{out.start_offset(), out.waiting(), out.delayed(), out.archiving(),
                       out.totals().deleted()};
  };
  EXPECT_EQ(count(4), (std::vector<int64_t>{4, 26, 3, 2, 104}));
  EXPECT_EQ(count(60), (std::vector<int64_t>{30, 10, 0, 2, 123}));
}

}  // namespace
}  // namespace conclave::group
