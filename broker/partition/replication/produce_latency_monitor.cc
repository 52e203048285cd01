#include "broker/partition/replication/produce_latency_monitor.h"

#include <algorithm>
#include <cmath>
#include <utility>

namespace conclave::broker {
namespace {

// The usual time is a moving average of about the last ten periods.
constexpr double kWeightOfPeriod = 0.1;

}  // namespace

void ProduceLatencyMonitor::Add(Duration waited) {
  sum_ += std::log(static_cast<double>(std::max<int64_t>(waited.nanoseconds(), 1)));
  ++count_;
}

bool ProduceLatencyMonitor::EndPeriod(bool has_copied, MonotonicTime now) {
  if (count_ == 0) return false;
  const double mean = std::exchange(sum_, 0) / static_cast<double>(std::exchange(count_, 0));
  if (!usual_ || (delayed_since_ && now - *delayed_since_ >= kLongestDelay)) {
    usual_ = mean;
  } else if (!has_copied || mean < *usual_) {
    *usual_ += (mean - *usual_) * kWeightOfPeriod;
  }
  if (!has_copied || mean <= *usual_ + std::log(kDelayFactor)) {
    delayed_since_.reset();
    return false;
  }
  if (!delayed_since_) delayed_since_ = now;
  return true;
}

}  // namespace conclave::broker
