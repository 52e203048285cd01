#ifndef CONCLAVE_COMMON_NETWORK_RPC_JOINT_WAIT_H_
#define CONCLAVE_COMMON_NETWORK_RPC_JOINT_WAIT_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <vector>

#include "common/base/executor/mutex.h"

namespace conclave {

// Coordinates the per-shard parts of one long-polling fetch, which wait on different executors. It
// sums their available bytes. When one part stops waiting, all parts stop. Thread-safe.
class JointWait {
 public:
  // Adds `change` to the bytes that all shards have available for the fetch, and returns the sum.
  size_t AddBytes(int64_t change);
  // Registers a callback for the end of the fetch's wait. `on_end` is called once, on the thread
  // that calls End(), or at once if End() was already called.
  void Watch(std::function<void()> on_end);
  void End();
  // Prepares for the next fetch. All shards must have answered the previous fetch.
  void Reset();

 private:
  Mutex mutex_;
  int64_t bytes_ ABSL_GUARDED_BY(mutex_) = 0;
  bool has_ended_ ABSL_GUARDED_BY(mutex_) = false;
  std::vector<std::function<void()>> watchers_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_RPC_JOINT_WAIT_H_
