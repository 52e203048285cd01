#ifndef CONCLAVE_COMMON_NETWORK_RPC_JOINT_WAIT_H_
#define CONCLAVE_COMMON_NETWORK_RPC_JOINT_WAIT_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <vector>

#include "common/base/executor/mutex.h"

namespace conclave {

// Connects the parts of one long poll that wait on different executors. The parts add up their
// bytes, and all stop waiting when one of them does. Thread-safe.
class JointWait {
 public:
  // Adds `change` to the bytes of all parts, and returns the sum.
  size_t AddBytes(int64_t change);
  // `on_end` is called once, on the thread that calls End(), or at once if that has happened.
  void Watch(std::function<void()> on_end);
  void End();
  // Prepares the next poll. All parts must have answered.
  void Reset();

 private:
  Mutex mutex_;
  int64_t bytes_ ABSL_GUARDED_BY(mutex_) = 0;
  bool has_ended_ ABSL_GUARDED_BY(mutex_) = false;
  std::vector<std::function<void()>> watchers_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_RPC_JOINT_WAIT_H_
