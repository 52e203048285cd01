#include "broker/bucket/retention.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace conclave::bucket {
namespace {

TEST(RetentionTest, IsDueByThePointerAlone) {
  v1::TierPointer pointer;
  pointer.set_log_start(10);
  pointer.set_end(20);
  pointer.set_record_bytes(100);
  pointer.set_oldest_object_bytes(30);
  pointer.set_oldest_object_unix_ms(5'000);
  EXPECT_FALSE((Retention{Offset(10), WallTime::FromUnixMillis(5'000), 71}).IsDue(pointer));
  EXPECT_FALSE(
      (Retention{Offset(), WallTime::FromUnixMillis(INT64_MIN), UINT64_MAX}).IsDue(pointer));
  EXPECT_TRUE(Retention{.log_start = Offset(11)}.IsDue(pointer));
  EXPECT_TRUE(Retention{.older_than = WallTime::FromUnixMillis(5'001)}.IsDue(pointer));
  EXPECT_TRUE(Retention{.kept_bytes = 70}.IsDue(pointer));
  EXPECT_FALSE((Retention{Offset(), WallTime::FromUnixMillis(5'001), 0}).IsDue({}));
}

}  // namespace
}  // namespace conclave::bucket
