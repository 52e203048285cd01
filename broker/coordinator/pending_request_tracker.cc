#include "broker/coordinator/pending_request_tracker.h"

#include <algorithm>

namespace conclave::coordinator {

void PendingRequestTracker::Hold(RequestId request) {
  if (deadlines_.erase(request) > 0) held_.insert(request);
}

bool PendingRequestTracker::Release(RequestId request, MonotonicTime deadline) {
  if (held_.erase(request) == 0) return false;
  Add(request, deadline);
  return true;
}

std::vector<RequestId> PendingRequestTracker::Expired(MonotonicTime now) const {
  std::vector<RequestId> expired;
  for (const auto& [request, deadline] : deadlines_) {
    if (deadline <= now) expired.push_back(request);
  }
  return expired;
}

std::vector<RequestId> PendingRequestTracker::All() const {
  std::vector<RequestId> all = Expired(MonotonicTime::Never());
  all.insert(all.end(), held_.begin(), held_.end());
  return all;
}

MonotonicTime PendingRequestTracker::NextDeadline() const {
  MonotonicTime next = MonotonicTime::Never();
  for (const auto& [request, deadline] : deadlines_) next = std::min(next, deadline);
  return next;
}

}  // namespace conclave::coordinator
