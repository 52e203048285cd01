#include "common/network/tcp/receive_budget.h"

#include <algorithm>
#include <utility>
#include <vector>

namespace conclave {

ReceiveBudget::~ReceiveBudget() {
  if (timer_) executor_.Cancel(*timer_);
}

bool ReceiveBudget::Admit(uint64_t connection, Callbacks callbacks) {
  executor_.CheckCurrent();
  if (HasRoom()) {
    admitted_[connection] = {std::move(callbacks), 0, executor_.clock().Now()};
    return true;
  }
  waiting_[connection] = {std::move(callbacks)};
  WatchSlowConnections();
  return false;
}

void ReceiveBudget::Add(uint64_t connection, size_t bytes) {
  executor_.CheckCurrent();
  const auto frame = admitted_.find(connection);
  if (frame == admitted_.end()) return;
  frame->second.bytes += bytes;
  memory_.Add(bytes);
  while (memory_.IsExceeded(/*has_one_user=*/admitted_.size() == 1)) {
    const auto largest = std::ranges::max_element(
        admitted_, {}, [](const auto& entry) { return entry.second.bytes; });
    GiveUp(largest->first);
  }
}

void ReceiveBudget::GiveUp(uint64_t connection) {
  admitted_.at(connection).callbacks.give_up();
  Release(connection);
}

void ReceiveBudget::Release(uint64_t connection) {
  executor_.CheckCurrent();
  waiting_.erase(connection);
  if (const auto frame = admitted_.extract(connection)) memory_.Remove(frame.mapped().bytes);
  AdmitWaiting();
}

void ReceiveBudget::AdmitWaiting() {
  if (!HasRoom()) return;
  for (auto& [id, frame] : waiting_) {
    frame.admitted_at = executor_.clock().Now();
    frame.callbacks.on_admitted();
  }
  admitted_.merge(waiting_);
}

void ReceiveBudget::WatchSlowConnections() {
  if (timer_ || waiting_.empty()) return;
  timer_ = executor_.PostAfter(kPatience / 5, [this] {
    timer_.reset();
    // Other executors may have freed memory.
    AdmitWaiting();
    std::vector<uint64_t> slow;
    for (const auto& [connection, frame] : admitted_) {
      if (frame.admitted_at + kPatience <= executor_.clock().Now()) slow.push_back(connection);
    }
    for (const uint64_t connection : slow) {
      if (!waiting_.empty()) GiveUp(connection);
    }
    WatchSlowConnections();
  });
}

}  // namespace conclave
