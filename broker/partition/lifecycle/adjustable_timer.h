#ifndef CONCLAVE_BROKER_PARTITION_LIFECYCLE_ADJUSTABLE_TIMER_H_
#define CONCLAVE_BROKER_PARTITION_LIFECYCLE_ADJUSTABLE_TIMER_H_

#include <functional>
#include <optional>
#include <utility>

#include "common/base/executor/executor.h"
#include "common/base/types/time.h"

namespace conclave::broker {

// Runs a task after a delay that may change while the timer waits. Not thread-safe; use it on
// `executor`, and destroy it after that has stopped.
class AdjustableTimer {
 public:
  AdjustableTimer(Duration delay, Executor& executor, std::function<void()> task)
      : delay_(delay), executor_(executor), task_(std::move(task)) {}

  // Runs the task once, after the delay. The timer must not be waiting already.
  void Start() {
    started_at_ = executor_.clock().Now();
    Arm();
  }
  // Changes the delay, also for a running timer. The new delay counts from the last call of
  // Start().
  void SetDelay(Duration delay) {
    if (std::exchange(delay_, delay) == delay || !timer_) return;
    executor_.Cancel(*timer_);
    Arm();
  }

 private:
  void Arm() {
    timer_ = executor_.PostAt(started_at_ + delay_, [this] {
      timer_.reset();
      task_();
    });
  }

  Duration delay_;
  Executor& executor_;
  const std::function<void()> task_;
  MonotonicTime started_at_;
  std::optional<TimerId> timer_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_LIFECYCLE_ADJUSTABLE_TIMER_H_
