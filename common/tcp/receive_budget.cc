#include "common/tcp/receive_budget.h"

#include <algorithm>
#include <utility>
#include <vector>

namespace conclave {

ReceiveBudget::~ReceiveBudget() {
  if (timer_) executor_.Cancel(*timer_);
}

bool ReceiveBudget::TryGrant(uint64_t connection, Claim& claim) {
  if (used_ > 0 && used_ + claim.bytes > limit_) return false;
  used_ += claim.bytes;
  claim.since = executor_.clock().Now();
  granted_.emplace(connection, std::move(claim));
  return true;
}

bool ReceiveBudget::Reserve(uint64_t connection, size_t bytes, Callbacks callbacks) {
  Claim claim{bytes, std::move(callbacks), executor_.clock().Now()};
  if (TryGrant(connection, claim)) return true;
  waiting_.emplace(connection, std::move(claim));
  WatchSlowConnections();
  return false;
}

void ReceiveBudget::Release(uint64_t connection) {
  waiting_.erase(connection);
  const auto claim = granted_.extract(connection);
  if (claim.empty()) return;
  used_ -= claim.mapped().bytes;
  if (!waiting_.empty()) GrantWaiting();
}

// The connection that has waited longest goes first, but a frame that does not fit lets smaller
// ones pass.
void ReceiveBudget::GrantWaiting() {
  std::vector<std::pair<MonotonicTime, uint64_t>> order;
  for (const auto& [connection, claim] : waiting_) order.emplace_back(claim.since, connection);
  std::ranges::sort(order);
  for (const auto& [since, connection] : order) {
    if (!TryGrant(connection, waiting_.at(connection))) continue;
    waiting_.erase(connection);
    granted_.at(connection).callbacks.on_granted();
  }
}

void ReceiveBudget::WatchSlowConnections() {
  if (timer_ || waiting_.empty()) return;
  timer_ = executor_.PostAfter(kPatience / 5, [this] {
    timer_.reset();
    for (const auto& [connection, claim] : granted_) {
      if (!waiting_.empty() && executor_.clock().Now() - claim.since >= kPatience) {
        claim.callbacks.on_too_slow();
      }
    }
    WatchSlowConnections();
  });
}

}  // namespace conclave
