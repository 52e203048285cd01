#include "common/network/rpc/guarded_call.h"

#include <gtest/gtest.h>

#include <memory>

#include "common/base/error/error.h"
#include "common/network/rpc/allow_all_guard.h"
#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_executor.h"
#include "common/testing/sim/sim_scheduler.h"
#include "conclave/v1/produce.pb.h"

namespace conclave {
namespace {

class IndebtedGuard : public AllowAllGuard {
 public:
  IndebtedGuard(const Clock& clock, Duration debt) : clock_(clock), paid_at_(clock.Now() + debt) {}
  std::optional<int64_t> Quota() override { return 1; }
  Duration ThrottleTime() override { return paid_at_ - clock_.Now(); }

 private:
  const Clock& clock_;
  const MonotonicTime paid_at_;
};

TEST(GuardedCallTest, AThrottledProduceRunsOnlyBeforeItsDeadline) {
  SimScheduler scheduler;
  SimClock clock(scheduler);
  SimExecutor executor(scheduler, clock);
  v1::AccessRule rule;
  rule.set_quota(v1::QUOTA_KIND_PRODUCE);
  const AnyHandler handle = [](auto, auto, auto respond) {
    respond(AnyMessage::Of(v1::ProduceResponse()));
  };
  const auto result_with = [&](int64_t timeout_ms) {
    std::optional<v1::ErrorCode> code;
    RunGuarded(rule, executor, handle, AnyMessage::Of(v1::ProduceRequest()),
               {.deadline = clock.Now() + Duration::Milliseconds(timeout_ms),
                .guard = std::make_shared<IndebtedGuard>(clock, Duration::Seconds(3))},
               RespondTo<v1::ProduceResponse>(
                   [&](auto response) { code = ErrorCodeOf(response.status()); }));
    scheduler.RunFor(Duration::Seconds(5));
    return code;
  };
  EXPECT_EQ(result_with(2500), v1::OVERLOADED);
  EXPECT_EQ(result_with(3500), v1::NONE);
}

TEST(GuardedCallTest, TheQuotaForRequestsDelaysACallButNotUntilItsDeadline) {
  struct PausingGuard : AllowAllGuard {
    Duration ChargeRequest() override { return Duration::Seconds(1); }
  };
  SimScheduler scheduler;
  SimClock clock(scheduler);
  SimExecutor executor(scheduler, clock);
  const v1::AccessRule rule;
  int calls = 0;
  const AnyHandler handle = [&](auto, auto, auto) { ++calls; };
  for (const int64_t timeout_ms : {400, 30'000}) {
    RunGuarded(rule, executor, handle, AnyMessage::Of(v1::ProduceRequest()),
               {.deadline = clock.Now() + Duration::Milliseconds(timeout_ms),
                .guard = std::make_shared<PausingGuard>()},
               AnyResponder([](auto) {}));
  }
  scheduler.RunFor(Duration::Milliseconds(900));
  EXPECT_EQ(calls, 1);
  scheduler.RunFor(Duration::Milliseconds(200));
  EXPECT_EQ(calls, 2);
}

}  // namespace
}  // namespace conclave
