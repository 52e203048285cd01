#include "tools/reset/offset_reset.h"

#include <gtest/gtest.h>

#include "common/base/error/error.h"

namespace conclave::tools {
namespace {

OffsetReset To(int64_t target) { return {"t-0", 10, 50, target}; }

TEST(OffsetResetTest, ATimeAfterTheLastRecordLeadsToTheEnd) {
  EXPECT_EQ(OffsetAfter(To(-1)).value(), 50);
}

TEST(OffsetResetTest, AnOffsetMustBeInTheLog) {
  for (int64_t target : {10, 20, 50}) EXPECT_EQ(OffsetAfter(To(target)).value(), target);
  for (int64_t target : {9, 51}) {
    const absl::Status status = OffsetAfter(To(target)).status();
    EXPECT_EQ(ErrorCodeOf(status), v1::OFFSET_OUT_OF_RANGE);
    EXPECT_NE(status.message().find("from 10 to 50"), std::string::npos);
  }
}

TEST(OffsetResetTest, AnUndoMayBeBelowTheLogButNotAboveIt) {
  OffsetReset reset = To(9);
  reset.is_undo = true;
  EXPECT_EQ(OffsetAfter(reset).value(), 9);
  reset.target = 51;
  EXPECT_FALSE(OffsetAfter(reset).ok());
}

TEST(OffsetResetTest, NoSkipKeepsALowerOffsetOrStartsAtTheBeginning) {
  OffsetReset reset = To(30);
  reset.no_skip = true;
  EXPECT_EQ(OffsetAfter(reset).value(), 10);
  reset.committed = 0;
  EXPECT_EQ(OffsetAfter(reset).value(), 0);
  reset.committed = 40;
  EXPECT_EQ(OffsetAfter(reset).value(), 30);
}

}  // namespace
}  // namespace conclave::tools
