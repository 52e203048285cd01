#ifndef CONCLAVE_COMMON_NETWORK_RPC_REQUEST_QUEUE_H_
#define CONCLAVE_COMMON_NETWORK_RPC_REQUEST_QUEUE_H_

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "absl/base/thread_annotations.h"
#include "absl/functional/any_invocable.h"
#include "absl/status/statusor.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/mutex.h"
#include "common/base/types/time.h"

namespace conclave {

// Schedules the requests of clients round-robin on one executor (docs/decisions/0089). Each pair of
// a client and a method has its own queue, of which only a few requests run at a time. The executor
// has only one task for all queues, so the node's own work never waits behind a backlog.
//
// Thread-safe. Own it with a std::shared_ptr. The executor must outlive it.
class RequestQueue : public std::enable_shared_from_this<RequestQueue> {
 public:
  static constexpr int kMaxRunning = 8;
  static constexpr Duration kLongestWait = Duration::Seconds(30);

  // A handle for a running request. The request counts towards kMaxRunning until the last copy of
  // the handle is destroyed, on any thread.
  using Turn = std::shared_ptr<void>;
  using Start = absl::AnyInvocable<void(absl::StatusOr<Turn>)>;

  explicit RequestQueue(Executor& executor) : executor_(executor) {}

  // Queues a request, and calls `start` in a later task when the request may run. `start` gets
  // OVERLOADED if `deadline` or kLongestWait passes first. The caller must limit the memory of the
  // waiting requests.
  void Add(std::string client, std::string method, MonotonicTime deadline, Start start);

 private:
  // The client and the method.
  using Key = std::pair<std::string, std::string>;
  struct Waiting {
    Start start;
    TimerId timer;
  };
  struct Queue {
    // The requests that have not started, by their sequence number of arrival.
    std::map<uint64_t, Waiting> waiting;
    int running = 0;
    // True while the queue is in `ready_`.
    bool is_ready = false;
  };
  using Queues = std::map<Key, Queue>;

  void StartNext();
  void Expire(Queues::iterator queue, uint64_t number);
  Turn TurnOf(Queues::iterator queue);
  // Schedules a queue that can start a request, or removes one that is not used any more.
  void Update(Queues::iterator queue) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  Executor& executor_;
  Mutex mutex_;
  Queues queues_ ABSL_GUARDED_BY(mutex_);
  std::deque<Queues::iterator> ready_ ABSL_GUARDED_BY(mutex_);
  uint64_t last_number_ ABSL_GUARDED_BY(mutex_) = 0;
  bool has_task_ ABSL_GUARDED_BY(mutex_) = false;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_RPC_REQUEST_QUEUE_H_
