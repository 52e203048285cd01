#include "broker/link/mirror/gap_limits.h"

#include <cstdint>

#include "common/base/error/error.h"
#include "gmock/gmock.h"

namespace conclave::link {
namespace {

TEST(GapLimitsTest, OnlyStoredBytesOrALogStartJustifyManySegments) {
  const Offset end(int64_t{1} << 40);
  MirrorLogState log;
  EXPECT_EQ(ErrorCodeOf(CheckGapSize(log, Offset(0), end)), v1::INVALID_CONFIG);
  EXPECT_TRUE(CheckGapSize(log, end - 5, end).ok());
  log.bytes = 1 << 30;
  EXPECT_TRUE(CheckGapSize(log, Offset(0), end).ok());
}

}  // namespace
}  // namespace conclave::link
