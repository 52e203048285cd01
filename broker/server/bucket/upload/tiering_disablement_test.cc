#include "broker/server/bucket/upload/tiering_disablement.h"

#include <array>

#include "gtest/gtest.h"

namespace conclave::broker {
namespace {

TEST(TieringDisablementTest, DeletesOnceWhatNoDiskHas) {
  TieringDisablement leaving;
  leaving.Observe(false, {});
  leaving.Observe(true, {});
  EXPECT_FALSE(leaving.DoAllDisksKeep(Offset(90)));
  leaving.Observe(true, std::array{Offset(90), Offset(10)});
  EXPECT_EQ(leaving.log_start(), Offset(10));
  EXPECT_FALSE(leaving.DoAllDisksKeep(Offset(89)));
  EXPECT_TRUE(leaving.DoAllDisksKeep(Offset(90)));
  leaving.Observe(true, std::array{Offset(90)});
  EXPECT_EQ(leaving.log_start(), Offset(10));
  leaving.Observe(false, std::array{Offset(90)});
  EXPECT_EQ(leaving.log_start(), Offset(0));
  EXPECT_FALSE(leaving.DoAllDisksKeep(Offset(90)));
}

TEST(TieringDisablementTest, ALaterLeaderDeletesNothing) {
  TieringDisablement leaving;
  leaving.Observe(true, std::array{Offset(90)});
  EXPECT_EQ(leaving.log_start(), Offset(0));
}

}  // namespace
}  // namespace conclave::broker
