#ifndef CONCLAVE_COMMON_TESTING_SIM_SIM_CLOCK_H_
#define CONCLAVE_COMMON_TESTING_SIM_SIM_CLOCK_H_

#include "common/base/clock/clock.h"
#include "common/testing/sim/sim_scheduler.h"

namespace conclave {

// The clock of a simulated node. It follows the time of the scheduler; its wall clock may be wrong.
// The scheduler must outlive it.
class SimClock : public Clock {
 public:
  // `wall_error` is added to the correct wall time.
  explicit SimClock(const SimScheduler& scheduler, Duration wall_error = Duration())
      : scheduler_(scheduler), wall_error_(wall_error) {}

  MonotonicTime Now() const override { return scheduler_.now(); }
  WallTime WallNow() const override;

  // Changes the wall clock by `step`, forwards or backwards. The monotonic clock is not affected.
  void StepWall(Duration step) { wall_error_ = wall_error_ + step; }

 private:
  const SimScheduler& scheduler_;
  Duration wall_error_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_TESTING_SIM_SIM_CLOCK_H_
