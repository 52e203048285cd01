#include "broker/share/progress_update_queue.h"

#include <gmock/gmock.h>

#include <cstdint>

#include "broker/share/testing.h"

namespace conclave::share {
namespace {

std::vector<AcknowledgementResult> OneResult(uint64_t request,
                                             AcknowledgementResult::Outcome outcome) {
  return {{RequestId(request), outcome}};
}

TEST(ProgressUpdateQueueTest, AChangeDuringAnUpdateWaitsForTheNextOne) {
  using enum AcknowledgementResult::Outcome;
  ProgressUpdateQueue queue;
  EXPECT_FALSE(queue.Start({}));
  queue.ConfirmAfterNextUpdate(RequestId(1), {});
  EXPECT_EQ(queue.Start({}), UpdateNumber(1));
  queue.ConfirmAfterNextUpdate(RequestId(2), {});
  EXPECT_FALSE(queue.Start({}));
  queue.Stored(UpdateNumber(1));
  EXPECT_EQ(queue.Start({}), UpdateNumber(2));
  queue.Stored(UpdateNumber(1));
  EXPECT_EQ(queue.TakeResults(), OneResult(1, kConfirmed));
  queue.Close();
  EXPECT_EQ(queue.TakeResults(), OneResult(2, kClosed));
}

TEST(ProgressUpdateQueueTest, ARequestThatHasTimedOutGetsNoSecondResult) {
  ProgressUpdateQueue queue;
  queue.ConfirmAfterNextUpdate(RequestId(1), {});
  queue.Start({});
  EXPECT_EQ(queue.NextDeadline(), AtMs(5000).mono);
  queue.Tick(AtMs(5000).mono);
  EXPECT_TRUE(queue.IsStalled(AtMs(5000).mono));
  queue.Stored(UpdateNumber(1));
  EXPECT_FALSE(queue.IsStalled(AtMs(5000).mono));
  EXPECT_EQ(queue.TakeResults(), OneResult(1, AcknowledgementResult::Outcome::kTimedOut));
}

}  // namespace
}  // namespace conclave::share
