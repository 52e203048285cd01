#include "broker/link/sync/share_starts.h"

#include <gtest/gtest.h>

#include <utility>

namespace conclave::link {
namespace {

TEST(ShareStartsTest, ConcludesFromTheLagWhatIsFinished) {
  using Result = std::pair<int64_t, int64_t>;
  const auto refined = [](int64_t offset, int64_t lag) {
    SourceGroup::Commit start{offset, "", lag};
    RefineShareStart(/*stable_end=*/10, start);
    return Result(start.offset, start.finished_after.value_or(-1));
  };
  EXPECT_EQ(refined(4, 6), Result(4, 0));
  EXPECT_EQ(refined(4, 1), Result(4, 5));
  EXPECT_EQ(refined(4, 0), Result(10, 0));
  EXPECT_EQ(refined(4, -1), Result(4, -1));
  EXPECT_EQ(refined(10, -1), Result(10, 0));
  // The log has grown after the link read its end.
  EXPECT_EQ(refined(12, 0), Result(12, 0));
  EXPECT_EQ(refined(4, INT64_MAX), Result(4, 0));
}

}  // namespace
}  // namespace conclave::link
