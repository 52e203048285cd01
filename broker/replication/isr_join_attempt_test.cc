#include "broker/replication/isr_join_attempt.h"

#include <gtest/gtest.h>

namespace conclave::replication {
namespace {

// Returns for how many of 60 seconds the leader would wait for a follower that is `lag` seconds
// behind, and never joins.
int SecondsAwaited(int lag) {
  IsrJoinAttempt attempt;
  int awaited = 0;
  for (int second = 0; second < 60; ++second) {
    attempt.Update(Offset(second), Offset(second + lag), Duration::Seconds(2),
                   MonotonicTime() + Duration::Seconds(second));
    if (attempt.is_awaited()) ++awaited;
  }
  return awaited;
}

TEST(IsrJoinAttemptTest, NeverWaitsForAFollowerThatIsFarBehind) { EXPECT_EQ(SecondsAwaited(3), 0); }

TEST(IsrJoinAttemptTest, PausesAfterAWaitHasRunOut) { EXPECT_EQ(SecondsAwaited(1), 4); }

}  // namespace
}  // namespace conclave::replication
