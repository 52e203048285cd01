#ifndef CONCLAVE_BROKER_COORDINATOR_PENDING_REQUEST_TRACKER_H_
#define CONCLAVE_BROKER_COORDINATOR_PENDING_REQUEST_TRACKER_H_

#include <cstddef>
#include <map>
#include <set>
#include <vector>

#include "broker/coordinator/types.h"
#include "common/base/types/time.h"

namespace conclave::coordinator {

// The calls that a coordinator has not answered yet, and their deadlines. Not thread-safe.
class PendingRequestTracker {
 public:
  void Add(RequestId request, MonotonicTime deadline) { deadlines_[request] = deadline; }
  // Returns false if the call has been removed already.
  bool Remove(RequestId request) { return deadlines_.erase(request) + held_.erase(request) > 0; }
  bool Contains(RequestId request) const {
    return deadlines_.contains(request) || held_.contains(request);
  }

  // Hold() suspends the timeout of a call. Release() sets a new deadline, and returns true if the
  // timeout was suspended.
  void Hold(RequestId request);
  bool Release(RequestId request, MonotonicTime deadline);

  // The number of calls that have a deadline.
  size_t size() const { return deadlines_.size(); }
  // Returns the calls whose deadline is `now` or earlier.
  std::vector<RequestId> Expired(MonotonicTime now) const;
  std::vector<RequestId> All() const;
  MonotonicTime NextDeadline() const;

 private:
  std::map<RequestId, MonotonicTime> deadlines_;
  std::set<RequestId> held_;
};

}  // namespace conclave::coordinator

#endif  // CONCLAVE_BROKER_COORDINATOR_PENDING_REQUEST_TRACKER_H_
