#include "broker/server/bucket/metadata_barrier.h"

#include "common/base/clock/clock.h"
#include "common/base/error/error.h"
#include "common/base/executor/task_host.h"
#include "conclave/v1/errors.pb.h"

namespace conclave::broker {

void MetadataBarrier::Confirm(MonotonicTime time) {
  const MutexLock lock(mutex_);
  confirmed_at_ = time;
}

bool MetadataBarrier::IsConfirmedSince(MonotonicTime time) const {
  const MutexLock lock(mutex_);
  return confirmed_at_ && *confirmed_at_ >= time;
}

Future<absl::Status> MetadataBarrier::Wait() const {
  constexpr Duration kPollInterval = Duration::Milliseconds(20);
  const Clock& clock = executor_.clock();
  for (const MonotonicTime begin = clock.Now(); clock.Now() - begin < kTimeout;) {
    const bool is_confirmed = IsConfirmedSince(begin);
    // The confirmed metadata may still be in the executor's queue, so a pause follows in any case.
    co_await Delay(executor_, kPollInterval);
    if (is_confirmed) co_return absl::OkStatus();
  }
  co_return MakeError(v1::NOT_READY,
                      "this broker's metadata may be out of date, because the active controller "
                      "does not answer it. Check 'conclave cluster health', and try again");
}

}  // namespace conclave::broker
