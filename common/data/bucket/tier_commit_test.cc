#include "common/data/bucket/tier_commit.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/base/error/error.h"

namespace conclave {
namespace {

constexpr TierAuthority kPresent = {2, LeaderEpoch(5), BrokerEpoch(70)};

v1::TierPointer PointerWith(int64_t generation, int64_t log_start, int64_t end, int32_t owner = 2) {
  v1::TierPointer pointer;
  pointer.set_owner(owner);
  pointer.set_generation(generation);
  pointer.set_log_start(log_start);
  pointer.set_end(end);
  return pointer;
}

v1::ErrorCode CodeFor(const TierCommit& commit,
                      const v1::TierPointer& current = PointerWith(3, 10, 20)) {
  return ErrorCodeOf(CheckTierCommit(commit, kPresent, current));
}

TEST(TierCommitTest, AcceptsTheNextPointerAndARepetition) {
  EXPECT_EQ(CodeFor({kPresent, 3, PointerWith(4, 10, 30)}), v1::NONE);
  EXPECT_EQ(CodeFor({kPresent, 2, PointerWith(3, 10, 20)}), v1::NONE);
}

TEST(TierCommitTest, RefusesAnEarlierLeaderProcessOrOwner) {
  for (const TierAuthority earlier : {TierAuthority{2, LeaderEpoch(4), BrokerEpoch(70)},
                                      TierAuthority{2, LeaderEpoch(5), BrokerEpoch(69)},
                                      TierAuthority{1, LeaderEpoch(5), BrokerEpoch(70)}}) {
    EXPECT_EQ(CodeFor({earlier, 3, PointerWith(4, 10, 30)}), v1::FENCED_LEADER_EPOCH);
  }
}

TEST(TierCommitTest, RefusesACommitFromAnOldState) {
  EXPECT_EQ(CodeFor({kPresent, 2, PointerWith(4, 10, 30)}), v1::INVALID_UPDATE_VERSION);
}

TEST(TierCommitTest, OnlyANewOwnerMayGoBack) {
  for (const v1::TierPointer& next :
       {PointerWith(4, 9, 30), PointerWith(4, 10, 19), PointerWith(3, 10, 30),
        PointerWith(4, 31, 30), PointerWith(4, 10, 30, 3)}) {
    EXPECT_EQ(CodeFor({kPresent, 3, next}), v1::INVALID_REQUEST);
  }
  EXPECT_EQ(CodeFor({kPresent, 3, PointerWith(4, 9, 19)}, PointerWith(3, 10, 20, 1)), v1::NONE);
}

}  // namespace
}  // namespace conclave
