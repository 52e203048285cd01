#include "broker/partition/replication/catch_up_rate_controller.h"

#include <algorithm>
#include <utility>

namespace conclave::broker {
namespace {

constexpr double kIncrease = 1.15;
constexpr double kDecrease = 0.6;
// A broker without producers starts with this limit, in bytes per second.
constexpr double kRateWithoutProducers = 512 << 20;
// Unused allowance is kept for this long.
constexpr double kBurstSeconds = 0.1;
// A copy counts as running for this long after its last bytes, because the disks still write them.
constexpr Duration kCopyMemory = Duration::Seconds(1);
constexpr Duration kProducerMemory = Duration::Seconds(10);

}  // namespace

void CatchUpRateController::SetFloor(uint64_t bytes_per_second) {
  const MutexLock lock(mutex_);
  floor_ = static_cast<double>(bytes_per_second);
  rate_ = std::max(rate_, floor_);
}

void CatchUpRateController::Committed(Duration waited, MonotonicTime now) {
  const MutexLock lock(mutex_);
  Advance(now);
  delay_.Add(waited);
  has_producers_until_ = now + kProducerMemory;
}

size_t CatchUpRateController::Allowance(MonotonicTime now) {
  const MutexLock lock(mutex_);
  Advance(now);
  // `filled_at_` may be later than `now`, because other shards read the clock independently.
  const Duration passed = std::max(now - filled_at_, Duration());
  filled_at_ = filled_at_ + passed;
  allowance_ = std::min(allowance_ + rate_ * passed.seconds(), rate_ * kBurstSeconds);
  has_limited_ = has_limited_ || allowance_ < 1;
  return static_cast<size_t>(std::max(allowance_, 0.0));
}

void CatchUpRateController::Sent(size_t bytes, MonotonicTime now) {
  const MutexLock lock(mutex_);
  Advance(now);
  allowance_ -= static_cast<double>(bytes);
  sent_in_period_ += bytes;
  copies_until_ = now + kCopyMemory;
}

void CatchUpRateController::ReceiverIsDelayed(MonotonicTime now) {
  const MutexLock lock(mutex_);
  Advance(now);
  is_receiver_delayed_ = true;
  has_producers_until_ = now + kProducerMemory;
}

void CatchUpRateController::Received(MonotonicTime now) {
  const MutexLock lock(mutex_);
  Advance(now);
  copies_until_ = now + kCopyMemory;
}

bool CatchUpRateController::AreProducersDelayed(MonotonicTime now) {
  const MutexLock lock(mutex_);
  Advance(now);
  return is_delayed_;
}

Duration CatchUpRateController::slowdown_time() const {
  const MutexLock lock(mutex_);
  return slowdown_time_;
}

void CatchUpRateController::Advance(MonotonicTime now) {
  if (now - period_start_ < kPeriod) return;
  is_delayed_ = delay_.EndPeriod(/*has_copied=*/period_start_ < copies_until_, now);
  rate_ = std::max(NextRate(now), floor_);
  period_start_ = now;
  sent_in_period_ = 0;
  has_limited_ = false;
  is_receiver_delayed_ = false;
}

double CatchUpRateController::NextRate(MonotonicTime now) {
  const double used = static_cast<double>(sent_in_period_) / (now - period_start_).seconds();
  const bool is_delayed = is_delayed_ || is_receiver_delayed_;
  if (now < has_producers_until_ && (has_limited_ || (is_delayed && sent_in_period_ > 0)))
    slowdown_time_ = slowdown_time_ + kPeriod;
  // After a large batch, a copy may wait for whole periods. Its speed is then the limit, not zero.
  if (is_delayed) return (has_limited_ ? rate_ : std::min(rate_, used)) * kDecrease;
  if (now >= has_producers_until_) return std::max(kRateWithoutProducers, used * 2);
  if (has_limited_ || used * 2 > rate_) return rate_ * kIncrease;
  // A limit far above the real speed would let the next copy begin too fast.
  return rate_ / kIncrease;
}

}  // namespace conclave::broker
