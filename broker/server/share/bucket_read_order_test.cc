#include "broker/server/share/bucket_read_order.h"

#include <optional>
#include <set>

#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "gtest/gtest.h"

namespace conclave::broker {
namespace {

TEST(BucketReadOrderTest, AFailedReadIsRepeatedAfterTheLaterOnesAndAPause) {
  std::set<Offset> waiting = {Offset(0), Offset(4), Offset(10)};
  BucketReadOrder order;
  MonotonicTime now;
  const auto next = [&] {
    return order.Next(
        [&](Offset from) {
          const auto found = waiting.lower_bound(from);
          return found == waiting.end() ? std::nullopt : std::optional(*found);
        },
        /*end=*/Offset(10), now);
  };
  EXPECT_EQ(next(), Offset(0));
  EXPECT_EQ(next(), Offset(0));
  order.OnFailed(Offset(0));
  EXPECT_EQ(next(), Offset(4));
  waiting.erase(Offset(4));
  EXPECT_EQ(next(), std::nullopt);
  EXPECT_EQ(next(), std::nullopt);
  now = now + Duration::Seconds(1);
  EXPECT_EQ(next(), Offset(0));
}

}  // namespace
}  // namespace conclave::broker
