#include "tools/console/server/request_threads.h"

#include <algorithm>
#include <system_error>
#include <utility>

#include "glog/logging.h"

namespace conclave::tools::console {

bool RequestThreads::Start(const std::string& client, std::function<void()> task) {
  const MutexLock lock(mutex_);
  running_.remove_if([](Running& each) {
    if (each.has_ended) each.thread.join();
    return each.has_ended;
  });
  const auto of_client =
      static_cast<size_t>(std::ranges::count(running_, client, &Running::client));
  if (is_stopped_ || running_.size() >= max_total_ || of_client >= max_of_client_) return false;
  Running& running = running_.emplace_back(Running{client});
  try {
    running.thread = std::thread([this, &running, task = std::move(task)]() mutable {
      std::exchange(task, nullptr)();
      const MutexLock end_lock(mutex_);
      running.has_ended = true;
    });
  } catch (const std::system_error& error) {
    LOG(WARNING) << "cannot start a thread for a request: " << error.what();
    running_.pop_back();
    return false;
  }
  return true;
}

void RequestThreads::Stop() {
  std::list<Running> running;
  {
    const MutexLock lock(mutex_);
    is_stopped_ = true;
    running.swap(running_);
  }
  for (Running& each : running) each.thread.join();
}

}  // namespace conclave::tools::console
