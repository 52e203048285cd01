#include "broker/link/source/retry_state.h"

#include <vector>

#include "gmock/gmock.h"

namespace conclave::link {
namespace {

TEST(RetryStateTest, ReportsEachLastingFailureOnce) {
  RetryState retries;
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
