#include "broker/coordinator/pending_request_tracker.h"

#include <gtest/gtest.h>

namespace conclave::coordinator {
namespace {

MonotonicTime Second(int second) { return MonotonicTime() + Duration::Seconds(second); }

TEST(PendingRequestTrackerTest, AHeldCallHasNoDeadlineUntilItIsReleased) {
  PendingRequestTracker requests;
  requests.Add(RequestId(1), Second(1));
  requests.Add(RequestId(2), Second(2));
  requests.Hold(RequestId(1));
  EXPECT_EQ(requests.NextDeadline(), Second(2));
  EXPECT_EQ(requests.Expired(Second(5)), std::vector{RequestId(2)});
  EXPECT_EQ(requests.All().size(), 2u);
  EXPECT_FALSE(requests.Release(RequestId(2), Second(9)));
  EXPECT_TRUE(requests.Release(RequestId(1), Second(9)));
  EXPECT_EQ(requests.Expired(Second(9)).size(), 2u);
}

TEST(PendingRequestTrackerTest, ACallIsRemovedOnce) {
  PendingRequestTracker requests;
  requests.Add(RequestId(1), Second(1));
  EXPECT_TRUE(requests.Remove(RequestId(1)));
  EXPECT_FALSE(requests.Remove(RequestId(1)));
  requests.Hold(RequestId(1));
  EXPECT_FALSE(requests.Contains(RequestId(1)));
}

}  // namespace

}  // namespace conclave::coordinator
