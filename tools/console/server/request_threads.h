#ifndef CONCLAVE_TOOLS_CONSOLE_SERVER_REQUEST_THREADS_H_
#define CONCLAVE_TOOLS_CONSOLE_SERVER_REQUEST_THREADS_H_

#include <cstddef>
#include <functional>
#include <list>
#include <string>
#include <thread>

#include "common/base/executor/mutex.h"

namespace conclave::tools::console {

// Runs each request on a thread of its own, so that a request that waits for the cluster delays no
// other one. Thread-safe.
class RequestThreads {
 public:
  // The limits for the requests that run at the same time.
  RequestThreads(size_t max_total, size_t max_of_client)
      : max_total_(max_total), max_of_client_(max_of_client) {}
  ~RequestThreads() { Stop(); }

  // Returns false without running the task if a limit is reached, or after Stop().
  bool Start(const std::string& client, std::function<void()> task);
  // Waits until all tasks have ended and have been destroyed.
  void Stop();

 private:
  struct Running {
    std::string client;
    std::thread thread = {};
    bool has_ended = false;
  };

  const size_t max_total_;
  const size_t max_of_client_;
  Mutex mutex_;
  std::list<Running> running_ ABSL_GUARDED_BY(mutex_);
  bool is_stopped_ ABSL_GUARDED_BY(mutex_) = false;
};

}  // namespace conclave::tools::console

#endif  // CONCLAVE_TOOLS_CONSOLE_SERVER_REQUEST_THREADS_H_
