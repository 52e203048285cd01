#include "common/data/redrive/handled_offsets.h"

#include <gtest/gtest.h>

namespace conclave {
namespace {

TEST(HandledOffsetsTest, StoresRangesUntilTheGapsBetweenThemAreHandled) {
  HandledOffsets first(Offset(10));
  for (const int64_t offset : {12, 17, 13}) first.Add(Offset(offset), Offset(offset + 1));
  EXPECT_EQ(first.Encode(), "redrive 10 2 2 3 1");
  EXPECT_EQ(HandledOffsets(Offset(9), first.Encode()).end(), Offset(9));
  HandledOffsets second(Offset(10), first.Encode());
  EXPECT_EQ(second.CountLeft(Offset(20)), 7);
  EXPECT_TRUE(second.Contains(Offset(13)) && !second.Contains(Offset(14)));
  second.Add(Offset(10), Offset(12));
  second.Truncate(Offset(17));
  EXPECT_EQ(second.next(), Offset(14));
  EXPECT_EQ(second.Encode(), "");
}

TEST(HandledOffsetsTest, LimitsTheRangesOfARedriveToTheEndOfALog) {
  EXPECT_EQ(LimitRedriveRanges(Offset(10), "redrive 10 2 2 3 1", Offset(18)), "redrive 10 2 2 3 1");
  EXPECT_EQ(LimitRedriveRanges(Offset(10), "redrive 10 2 2 3 1", Offset(13)), "redrive 10 2 1");
  EXPECT_EQ(LimitRedriveRanges(Offset(10), "redrive 10 2 2 3 1", Offset(12)), "");
}

TEST(HandledOffsetsTest, LeavesTheMetadataOfOtherApplications) {
  for (const char* other : {"", "10", "10 2 2", "redrive 10 2 2 apples", "AgAAAYs="})
    EXPECT_EQ(LimitRedriveRanges(Offset(10), other, Offset(10)), other);
}

}  // namespace
}  // namespace conclave
