#include "broker/server/transaction/peer_call_limiter.h"

#include <algorithm>
#include <utility>

namespace conclave::broker {

void PeerCallLimiter::Add(const Key& key, size_t weight, Start start) {
  const auto queue = queues_.try_emplace(key).first;
  // A huge call fills its own queue, but must leave room for the others.
  queue->second.waiting.push_back(
      {std::clamp<size_t>(weight, 1, kWeightOfQueue), std::move(start)});
  StartWaiting(queue);
}

bool PeerCallLimiter::HasRoom(const Queue& queue) const {
  return queue.running_weight == 0 || (queue.running_weight < kWeightOfQueue &&
                                       queue.running_weight + running_weight_ < kTotalWeight);
}

void PeerCallLimiter::StartWaiting(Queues::iterator queue) {
  std::list<Waiting>& waiting = queue->second.waiting;
  while (!waiting.empty() && HasRoom(queue->second)) {
    const Waiting next = std::move(waiting.front());
    waiting.pop_front();
    queue->second.running_weight += next.weight;
    running_weight_ += next.weight;
    // The release is a task of its own, so a long queue of obsolete calls blocks no other work.
    next.start([this, queue, weight = next.weight](Duration pause) {
      const auto release = [this, queue, weight] { Release(queue, weight); };
      if (pause == Duration()) return executor_.Post(release);
      executor_.PostAfter(pause, release);
    });
  }
}

void PeerCallLimiter::Release(Queues::iterator queue, size_t weight) {
  queue->second.running_weight -= weight;
  running_weight_ -= weight;
  StartWaiting(queue);
  if (queue->second.running_weight == 0) queues_.erase(queue);
}

}  // namespace conclave::broker
