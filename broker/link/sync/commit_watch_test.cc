#include "broker/link/sync/commit_watch.h"

#include <gtest/gtest.h>

#include <cstdint>

#include "broker/link/sync/offset_sync.h"
#include "common/base/types/time.h"
#include "conclave/internal/link_updates.pb.h"

namespace conclave::link {
namespace {

class CommitWatchTest : public testing::Test {
 protected:
  CommitWatchTest() { Commit(5); }

  void Commit(int64_t offset) { group_.positions[{"t", 0}].at_source = offset; }
  void ObserveAndWaitASecond() {
    watch_.Observe({{"g", group_}}, now_);
    now_ = now_ + Duration::Seconds(1);
  }
  int64_t QuietMs() const {
    v1::FindQuietTimesRequest request;
    *request.add_groups() = CommitWatch::QuestionFor("g", group_);
    return watch_.Answer(request, now_).quiet_ms(0);
  }

  MirroredGroup group_;
  MonotonicTime now_;
  CommitWatch watch_;
};

TEST_F(CommitWatchTest, CountsFromTheFirstSightOfTheOffsets) {
  EXPECT_EQ(QuietMs(), 0);
  ObserveAndWaitASecond();
  ObserveAndWaitASecond();
  EXPECT_EQ(QuietMs(), 2000);
  Commit(6);
  EXPECT_EQ(QuietMs(), 0);
  ObserveAndWaitASecond();
  EXPECT_EQ(QuietMs(), 1000);
}

TEST_F(CommitWatchTest, CountsOnlyCommitsAfterTheLastMemberHasLeft) {
  group_.has_members_at_source = true;
  ObserveAndWaitASecond();
  group_.has_members_at_source = false;
  Commit(6);
  EXPECT_EQ(QuietMs(), INT64_MAX);
  ObserveAndWaitASecond();
  ObserveAndWaitASecond();
  EXPECT_EQ(QuietMs(), INT64_MAX);
  Commit(7);
  ObserveAndWaitASecond();
  EXPECT_EQ(QuietMs(), 1000);
}

}  // namespace
}  // namespace conclave::link
