#ifndef CONCLAVE_BROKER_SERVER_TRANSACTION_PEER_CALL_LIMITER_H_
#define CONCLAVE_BROKER_SERVER_TRANSACTION_PEER_CALL_LIMITER_H_

#include <compare>
#include <cstddef>
#include <functional>
#include <list>
#include <map>
#include <string>

#include "common/base/executor/executor.h"
#include "common/base/types/time.h"

namespace conclave::broker {

// Limits the calls to brokers that stored state causes, such as the markers of transactions. A
// running call needs about 32 KiB, which is far more than the state that causes it.
//
// Each user has separate queues for each broker, so neither a busy user nor a slow broker delays
// the calls of the other queues. A queue may always run one call. It may run more only while it
// uses less of kTotalWeight than is still free.
//
// Not thread-safe; use it on `executor`, and destroy it after that has stopped.
class PeerCallLimiter {
 public:
  // These limits apply to the running calls. A small call has the weight 1.
  static constexpr size_t kTotalWeight = 1024;
  static constexpr size_t kWeightOfQueue = 128;

  struct Key {
    std::string user;
    // The address of the broker; empty if there is no leader to call.
    std::string endpoint;
    // Retries have their own queue, so that they do not delay first attempts.
    bool is_retry = false;

    friend auto operator<=>(const Key&, const Key&) = default;
  };
  // Reports that a call has ended. It must be called exactly once. The call still counts for
  // `pause`, which limits the rate of calls that fail at once.
  using Finish = std::function<void(Duration pause)>;
  using Start = std::function<void(const Finish&)>;

  explicit PeerCallLimiter(Executor& executor) : executor_(executor) {}

  // Runs `start` at once if the queue has room, and otherwise after the earlier calls of the queue.
  // The caller must limit the memory of the waiting calls.
  void Add(const Key& key, size_t weight, Start start);

 private:
  struct Waiting {
    size_t weight = 0;
    Start start;
  };
  struct Queue {
    std::list<Waiting> waiting;
    size_t running_weight = 0;
  };
  using Queues = std::map<Key, Queue>;

  bool HasRoom(const Queue& queue) const;
  void StartWaiting(Queues::iterator queue);
  void Release(Queues::iterator queue, size_t weight);

  Executor& executor_;
  // The queues that have a running call. When a call ends, the waiting calls of its queue start.
  Queues queues_;
  size_t running_weight_ = 0;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_TRANSACTION_PEER_CALL_LIMITER_H_
