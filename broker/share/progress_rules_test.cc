#include "broker/share/progress_rules.h"

#include <gmock/gmock.h>

#include <cstdint>
#include <vector>

#include "broker/share/testing.h"
#include "common/base/types/strong_int.h"

namespace conclave::share {
namespace {

class ProgressRulesTest : public ::testing::Test {
 protected:
  ProgressRulesTest() { EXPECT_TRUE(ClaimProgress(progress_, LeaderEpoch(3), ClaimId(7))); }

  UpdateOutcome Store(uint64_t number, int64_t end, Pages pages = {}) {
    return ApplyUpdate(progress_, {ClaimId(7), UpdateNumber(number), {Offset(end)}, {}, pages});
  }

  Progress progress_;
};

TEST_F(ProgressRulesTest, ALateCopyOfAnUpdateChangesNothing) {
  EXPECT_EQ(Store(1, 10, {{0, {{Offsets(4, 6)}}}}), UpdateOutcome::kStored);
  EXPECT_EQ(progress_.start_offset(), Offset(4));
  EXPECT_EQ(Store(2, 20, {{0, {}}}), UpdateOutcome::kStored);
  EXPECT_EQ(Store(1, 10, {{0, {{Offsets(4, 6)}}}}), UpdateOutcome::kStored);
  EXPECT_EQ(progress_.start_offset(), Offset(20));
}

TEST_F(ProgressRulesTest, AClaimInTheSameLeaderEpochFencesTheEarlierOne) {
  EXPECT_FALSE(ClaimProgress(progress_, LeaderEpoch(2), ClaimId(8)));
  EXPECT_EQ(Store(1, 10), UpdateOutcome::kStored);
  EXPECT_TRUE(ClaimProgress(progress_, LeaderEpoch(3), ClaimId(9)));
  EXPECT_EQ(Store(1, 10), UpdateOutcome::kFenced);
}

TEST_F(ProgressRulesTest, ALostUpdateAndAResetFenceTheLeader) {
  EXPECT_EQ(Store(2, 10), UpdateOutcome::kFenced);
  ResetProgress(progress_, {Offset(5)});
  EXPECT_EQ(Store(1, 10), UpdateOutcome::kFenced);
  EXPECT_EQ(progress_.start_offset(), Offset(5));
}

TEST_F(ProgressRulesTest, AResetKeepsEarlierDeadLetters) {
  Store(1, 10, {{0, {{Offsets(0, 2)}, {Offsets(2, 8), 1, ArchiveReason::kRejected}}}});
  ResetProgress(progress_, {Offset(5)});
  EXPECT_EQ(progress_.pages, (Pages{{0, {{Offsets(2, 5), 1, ArchiveReason::kRejected}}}}));
}

TEST_F(ProgressRulesTest, RefusesMalformedUpdates) {
  ASSERT_EQ(Store(1, 2000, {{1, {{Offsets(1500, 1501)}}}}), UpdateOutcome::kStored);
  const Progress before = progress_;
  for (const Pages& pages : std::vector<Pages>{{{0, {{Offsets(-1, 1)}}}},
                                               {{0, {{Offsets(1, 1)}}}},
                                               {{0, {{Offsets(0, 2)}, {Offsets(1, 3)}}}},
                                               {{0, {{Offsets(1000, 1025)}}}},
                                               {{0, {{Offsets(0, 1), -1}}}},
                                               {{1, {{Offsets(1999, 2001)}}}}})
    EXPECT_EQ(Store(2, 2000, pages), UpdateOutcome::kInvalid);
  EXPECT_EQ(Store(2, 1500), UpdateOutcome::kInvalid);
  EXPECT_EQ(progress_, before);
}

}  // namespace
}  // namespace conclave::share
