#include "broker/group/share/share_partition_state.h"

#include <gtest/gtest.h>

namespace conclave::group {
namespace {

TEST(SharePartitionStateTest, APageThatHasChangedItsSlotSurvivesACompactedReplay) {
  const std::vector<share::StoredRange> ranges = {{{Offset(1), Offset(2)}}};
  SharePartitionState stored;
  stored.SetPage(0, 7, ranges);
  stored.SetPage(1, 7, ranges);
  EXPECT_EQ(stored.FreeSlot(0), 0);
  stored.SetPage(0, 9, ranges);
  EXPECT_EQ(stored.SlotOf(7), 1);
  EXPECT_EQ(stored.FreeSlot(0), 2);
  EXPECT_EQ(stored.ranges(), 2u);
  stored.ClearSlot(0);
  stored.ClearSlot(1);
  EXPECT_EQ(stored, SharePartitionState());
}

}  // namespace
}  // namespace conclave::group
