#include "broker/server/bucket/metadata_barrier.h"

#include <optional>

#include "absl/status/status.h"
#include "common/base/error/error.h"
#include "common/base/executor/future.h"
#include "common/base/types/time.h"
#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_executor.h"
#include "common/testing/sim/sim_scheduler.h"
#include "conclave/v1/errors.pb.h"
#include "gtest/gtest.h"

namespace conclave::broker {
namespace {

class MetadataBarrierTest : public testing::Test {
 protected:
  // Waits at the barrier, and runs `confirm` one second later. Returns the result of the wait.
  template <class Confirm>
  absl::Status WaitWith(Confirm confirm) {
    std::optional<Future<absl::Status>> result;
    executor_.Post([&] { result.emplace(barrier_.Wait()); });
    executor_.PostAfter(Duration::Seconds(1), confirm);
    while (scheduler_.RunOne()) {
    }
    return result->Take();
  }

  SimScheduler scheduler_;
  SimClock clock_{scheduler_};
  SimExecutor executor_{scheduler_, clock_};
  MetadataBarrier barrier_{executor_};
};

TEST_F(MetadataBarrierTest, EndsSoonAfterANewConfirmation) {
  const MonotonicTime begin = clock_.Now();
  EXPECT_EQ(WaitWith([this] { barrier_.Confirm(clock_.Now()); }), absl::OkStatus());
  EXPECT_LT(clock_.Now() - begin, Duration::Milliseconds(1100));
}

TEST_F(MetadataBarrierTest, ALateReplyToAnEarlierHeartbeatDoesNotEndTheWait) {
  const MonotonicTime sent_at = clock_.Now() - Duration::Milliseconds(1);
  EXPECT_EQ(ErrorCodeOf(WaitWith([&] { barrier_.Confirm(sent_at); })), v1::NOT_READY);
}

}  // namespace
}  // namespace conclave::broker
