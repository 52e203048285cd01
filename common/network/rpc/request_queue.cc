#include "common/network/rpc/request_queue.h"

#include <algorithm>

#include "common/base/error/error.h"

namespace conclave {

void RequestQueue::Add(std::string client, std::string method, MonotonicTime deadline,
                       Start start) {
  const MutexLock lock(mutex_);
  const auto queue = queues_.try_emplace({std::move(client), std::move(method)}).first;
  const uint64_t number = ++last_number_;
  Waiting& waiting = queue->second.waiting[number];
  waiting.start = std::move(start);
  Update(queue);
  waiting.timer = executor_.PostAt(std::min(deadline, executor_.clock().Now() + kLongestWait),
                                   [weak = weak_from_this(), queue, number] {
                                     if (const auto self = weak.lock()) self->Expire(queue, number);
                                   });
}

void RequestQueue::Update(Queues::iterator queue) {
  auto& [waiting, running, is_ready] = queue->second;
  if (!is_ready && !waiting.empty() && running < kMaxRunning) {
    is_ready = true;
    ready_.push_back(queue);
  }
  if (!is_ready && running == 0) queues_.erase(queue);
  if (ready_.empty() || std::exchange(has_task_, true)) return;
  executor_.Post([weak = weak_from_this()] {
    if (const auto self = weak.lock()) self->StartNext();
  });
}

void RequestQueue::StartNext() {
  Start start;
  Turn turn;
  {
    const MutexLock lock(mutex_);
    has_task_ = false;
    const auto queue = ready_.front();
    ready_.pop_front();
    auto& [waiting, running, is_ready] = queue->second;
    is_ready = false;
    if (!waiting.empty()) {
      const auto first = waiting.extract(waiting.begin());
      executor_.Cancel(first.mapped().timer);
      start = std::move(first.mapped().start);
      ++running;
      turn = TurnOf(queue);
    }
    Update(queue);
  }
  if (start) start(std::move(turn));
}

RequestQueue::Turn RequestQueue::TurnOf(Queues::iterator queue) {
  return {this, [weak = weak_from_this(), queue](void*) {
            const auto self = weak.lock();
            if (self == nullptr) return;
            const MutexLock lock(self->mutex_);
            --queue->second.running;
            self->Update(queue);
          }};
}

void RequestQueue::Expire(Queues::iterator queue, uint64_t number) {
  const auto [client, method] = queue->first;
  Start start;
  {
    const MutexLock lock(mutex_);
    start = std::move(queue->second.waiting.extract(number).mapped().start);
  }
  start(MakeError(v1::OVERLOADED, "the request has waited too long behind other calls of ", method,
                  " by ", client,
                  ". Send fewer at a time; if they are slow, see 'conclave cluster health'"));
}

}  // namespace conclave
