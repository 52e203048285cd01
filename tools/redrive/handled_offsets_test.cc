#include "tools/redrive/handled_offsets.h"

#include <gtest/gtest.h>

namespace conclave::tools {
namespace {

TEST(HandledOffsetsTest, StoresRangesUntilTheGapsBetweenThemAreHandled) {
  HandledOffsets first(Offset(10));
  for (const int64_t offset : {12, 17, 13}) first.Add(Offset(offset), Offset(offset + 1));
  EXPECT_EQ(first.Encode(), "10 2 2 3 1");
  EXPECT_EQ(HandledOffsets(Offset(9), first.Encode()).end(), Offset(9));
  HandledOffsets second(Offset(10), first.Encode());
  EXPECT_EQ(second.CountLeft(Offset(20)), 7);
  EXPECT_TRUE(second.Contains(Offset(13)) && !second.Contains(Offset(14)));
  second.Add(Offset(10), Offset(12));
  second.Truncate(Offset(17));
  EXPECT_EQ(second.next(), Offset(14));
  EXPECT_EQ(second.Encode(), "");
}

}  // namespace
}  // namespace conclave::tools
