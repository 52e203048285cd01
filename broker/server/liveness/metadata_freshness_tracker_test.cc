#include "broker/server/liveness/metadata_freshness_tracker.h"

#include <gtest/gtest.h>

namespace conclave::broker {

namespace {

MonotonicTime At(int seconds) { return MonotonicTime() + Duration::Seconds(seconds); }

TEST(MetadataFreshnessTrackerTest, AReplyCountsOnceItsCommitIndexIsApplied) {
  MetadataFreshnessTracker confirmations;
  confirmations.Add(At(1), LogIndex(5));
  confirmations.Add(At(2), LogIndex(5));
  confirmations.Add(At(3), LogIndex(8));
  EXPECT_EQ(confirmations.Take(LogIndex(4)), std::nullopt);
  EXPECT_EQ(confirmations.Take(LogIndex(7)), At(2));
  EXPECT_EQ(confirmations.Take(LogIndex(7)), std::nullopt);
  EXPECT_EQ(confirmations.Take(LogIndex(9)), At(3));
}

TEST(MetadataFreshnessTrackerTest, TheConfirmedTimeNeverGoesBack) {
  MetadataFreshnessTracker confirmations;
  confirmations.Add(At(1), LogIndex(8));
  confirmations.Add(At(2), LogIndex(7));
  EXPECT_EQ(confirmations.Take(LogIndex(7)), At(2));
  EXPECT_EQ(confirmations.Take(LogIndex(8)), std::nullopt);
}

}  // namespace

}  // namespace conclave::broker
