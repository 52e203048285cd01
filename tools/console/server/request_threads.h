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
  // At most `max_total` requests run at the same time, and at most `max_of_client` for one client.
  RequestThreads(size_t max_total, size_t max_of_client)
      : max_total_(max_total), max_of_client_(max_of_client) {}
  ~RequestThreads() { Stop(); }

  // Runs `task` on a new thread. Returns false without running it if the total or per-client thread
  // limit is reached, or after Stop().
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
