#include "common/network/rpc/endpoint_chooser.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "common/base/error/error.h"

namespace conclave {

EndpointChooser::EndpointChooser(std::vector<std::string> endpoints)
    : endpoints_(std::move(endpoints)), candidates_(endpoints_) {
  CHECK(!endpoints_.empty()) << "at least one endpoint is required";
  current_ = endpoints_[0];
}

std::string EndpointChooser::current() const {
  const MutexLock lock(mutex_);
  return current_;
}

void EndpointChooser::Failed(const std::string& endpoint, const absl::Status& status) {
  const std::string hint = ErrorFromStatus(status).hint().endpoint();
  const MutexLock lock(mutex_);
  // Another call has already switched to the next endpoint.
  if (endpoint != current_) return;
  if (!hint.empty() && hint != endpoint) {
    current_ = hint;
    return;
  }
  next_ = (next_ + 1) % candidates_.size();
  // A hint may have led to the endpoint whose turn it is now.
  if (candidates_[next_] == endpoint) next_ = (next_ + 1) % candidates_.size();
  current_ = candidates_[next_];
}

void EndpointChooser::SwitchTo(const std::string& endpoint) {
  const MutexLock lock(mutex_);
  current_ = endpoint;
}

void EndpointChooser::SetLearned(const std::vector<std::string>& learned) {
  const MutexLock lock(mutex_);
  candidates_ = learned;
  for (const std::string& endpoint : endpoints_) {
    if (std::ranges::count(learned, endpoint) == 0) candidates_.push_back(endpoint);
  }
  // The next failure leads to the learned endpoint after the current one, or to the first one.
  const auto at = static_cast<size_t>(std::ranges::find(learned, current_) - learned.begin());
  next_ = at < learned.size() ? at : candidates_.size() - 1;
}

}  // namespace conclave
