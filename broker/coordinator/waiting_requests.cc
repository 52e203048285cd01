#include "broker/coordinator/waiting_requests.h"

#include <algorithm>

namespace conclave::coordinator {

void WaitingRequests::Hold(RequestId request) {
  if (deadlines_.erase(request) > 0) held_.insert(request);
}

bool WaitingRequests::Release(RequestId request, MonotonicTime deadline) {
  if (held_.erase(request) == 0) return false;
  Add(request, deadline);
  return true;
}

std::vector<RequestId> WaitingRequests::Expired(MonotonicTime now) const {
  std::vector<RequestId> expired;
  for (const auto& [request, deadline] : deadlines_) {
    if (deadline <= now) expired.push_back(request);
  }
  return expired;
}

std::vector<RequestId> WaitingRequests::All() const {
  std::vector<RequestId> all = Expired(MonotonicTime::Never());
  all.insert(all.end(), held_.begin(), held_.end());
  return all;
}

MonotonicTime WaitingRequests::NextDeadline() const {
  MonotonicTime next = MonotonicTime::Never();
  for (const auto& [request, deadline] : deadlines_) next = std::min(next, deadline);
  return next;
}

}  // namespace conclave::coordinator
