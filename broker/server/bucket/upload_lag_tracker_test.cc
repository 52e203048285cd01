#include "broker/server/bucket/upload_lag_tracker.h"

#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "gtest/gtest.h"

namespace conclave::broker {
namespace {

TEST(UploadLagTrackerTest, MeasuresTheOldestRecordsThatAreNotUploaded) {
  const Duration interval = Duration::Seconds(160);
  const auto at = [](int seconds) { return MonotonicTime() + Duration::Seconds(seconds); };
  UploadLagTracker lag;
  lag.Observe(Offset(5), Offset(5), interval, at(0));
  EXPECT_EQ(lag.Age(at(9)), Duration());
  lag.Observe(Offset(5), Offset(10), interval, at(10));
  lag.Observe(Offset(5), Offset(20), interval, at(30));
  EXPECT_EQ(lag.Age(at(40)), Duration::Seconds(30));
  lag.Observe(Offset(10), Offset(20), interval, at(40));
  EXPECT_EQ(lag.Age(at(40)), Duration::Seconds(10));
  lag.Observe(Offset(20), Offset(20), interval, at(50));
  EXPECT_EQ(lag.Age(at(50)), Duration());
}

}  // namespace
}  // namespace conclave::broker
