#ifndef CONCLAVE_BROKER_KAFKA_CONNECTION_REQUEST_MEMORY_LIMITER_H_
#define CONCLAVE_BROKER_KAFKA_CONNECTION_REQUEST_MEMORY_LIMITER_H_

#include <atomic>
#include <cstddef>
#include <functional>
#include <memory>

#include "common/base/executor/executor.h"

namespace conclave::kafka {

// Counts the bytes of the produce requests that have arrived, but whose operations have not
// started. They pile up if a shard is slower than the network.
//
// Use it on `executor`, and destroy it after the executor has stopped. The results of Share() may
// be destroyed on any thread, and may outlive the limiter.
class RequestMemoryLimiter {
 public:
  // `on_change` is called on `executor` after is_full() has changed.
  RequestMemoryLimiter(size_t limit_bytes, Executor& executor, std::function<void()> on_change);

  void SetLimit(size_t bytes) { limit_ = bytes; }

  // Counts `bytes` until the result is destroyed; see RequestContext::memory_share.
  std::shared_ptr<void> Share(size_t bytes);

  // Returns true while connections should stop reading requests: from when usage reaches the limit
  // until it falls to half of the limit.
  bool is_full() const { return is_full_; }
  size_t used_bytes() const { return *used_; }

 private:
  void CheckLater();

  size_t limit_;
  Executor& executor_;
  const std::function<void()> on_change_;
  const std::shared_ptr<std::atomic<size_t>> used_ = std::make_shared<std::atomic<size_t>>(0);
  bool is_full_ = false;
};

}  // namespace conclave::kafka

#endif  // CONCLAVE_BROKER_KAFKA_CONNECTION_REQUEST_MEMORY_LIMITER_H_
