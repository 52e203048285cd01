#include "broker/server/bucket/upload_lag_tracker.h"

#include <algorithm>
#include <cstddef>

namespace conclave::broker {

void UploadLagTracker::Observe(Offset uploaded, Offset end, Duration interval, MonotonicTime now) {
  constexpr size_t kMaxMarks = 64;
  std::erase_if(marks_, [uploaded](const Mark& mark) { return mark.end <= uploaded; });
  if (end <= (marks_.empty() ? uploaded : marks_.back().end)) return;
  if (marks_.size() == kMaxMarks ||
      (!marks_.empty() && now - marks_.back().since < interval / 16)) {
    marks_.back().end = end;
  } else {
    marks_.push_back({end, now});
  }
}

void AddLag(Duration age, Duration interval, v1::UploadReport& report) {
  report.set_lag_ms(std::max(report.lag_ms(), age.milliseconds()));
  if (age > std::max(interval * 2, Duration::Seconds(60))) report.set_is_behind(true);
}

}  // namespace conclave::broker
