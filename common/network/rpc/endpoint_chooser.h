#ifndef CONCLAVE_COMMON_NETWORK_RPC_ENDPOINT_CHOOSER_H_
#define CONCLAVE_COMMON_NETWORK_RPC_ENDPOINT_CHOOSER_H_

#include <cstddef>
#include <string>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/status/status.h"
#include "common/base/executor/mutex.h"

namespace conclave {

// Chooses the endpoint for the next request from a list. If an error names the right node (for
// example NOT_CONTROLLER with a hint), the chooser switches to that node. After any other failure
// it switches to the next endpoint in the list.
//
// Thread-safe. Several callers can share one chooser, so that each of them uses what the others
// have learned.
class EndpointChooser {
 public:
  // `endpoints` must not be empty.
  explicit EndpointChooser(std::vector<std::string> endpoints);

  std::string current() const;
  const std::vector<std::string>& endpoints() const { return endpoints_; }
  // Sets the endpoints that were discovered at run time. They are tried before the configured
  // endpoints. Replaces the endpoints of the previous call.
  void SetLearned(const std::vector<std::string>& learned);

  // Reports that a request to `endpoint` has failed. Does nothing if the chooser has already
  // switched to another endpoint.
  void Failed(const std::string& endpoint, const absl::Status& status);
  // Switches to an endpoint that is known to be the right one.
  void SwitchTo(const std::string& endpoint);

 private:
  const std::vector<std::string> endpoints_;
  mutable Mutex mutex_;
  // The learned endpoints, followed by `endpoints_`.
  std::vector<std::string> candidates_ ABSL_GUARDED_BY(mutex_);
  size_t next_ ABSL_GUARDED_BY(mutex_) = 0;
  std::string current_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_RPC_ENDPOINT_CHOOSER_H_
