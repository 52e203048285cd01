#include "broker/link/source/failure_tracker.h"

#include <vector>

#include "gmock/gmock.h"

namespace conclave::link {
namespace {

TEST(FailureTrackerTest, ReportsEachLastingFailureOnce) {
  FailureTracker retries;
  std::vector<int> reported;
  for (int second = 0; second < 60; ++second) {
    if (retries.Note(second == 30 ? absl::OkStatus() : absl::UnknownError("down"),
                     MonotonicTime() + Duration::Seconds(second)))
      reported.push_back(second);
  }
  EXPECT_THAT(reported, ::testing::ElementsAre(15, 46));
}

}  // namespace
}  // namespace conclave::link
