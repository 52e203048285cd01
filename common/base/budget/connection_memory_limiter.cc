#include "common/base/budget/connection_memory_limiter.h"

#include <string_view>
#include <utility>

namespace conclave {

// The mutex of the ConnectionMemoryLimiter guards all members that are not atomic.
struct ConnectionMemoryLimiter::Account {
  std::string host;
  std::atomic<size_t> bytes = 0;
  std::atomic<uint64_t> delivered_bytes = 0;
  // The number of registered connections, and the callbacks of those that are still open.
  int connections = 0;
  std::map<const void*, std::function<void()>> open;
};

ConnectionMemoryLimiter::Charge::Charge(ConnectionMemoryLimiter& memory, const std::string& peer)
    : memory_(memory) {
  const MutexLock lock(memory.mutex_);
  const auto found = memory.accounts_.find(peer);
  if (found != memory.accounts_.end()) account_ = found->second;
}

void ConnectionMemoryLimiter::Charge::Set(size_t bytes) {
  const size_t before = std::exchange(bytes_, bytes);
  if (account_ == nullptr) return;
  // A negative difference wraps around, and so do the sums.
  account_->bytes += bytes - before;
  const size_t used = memory_.used_ += bytes - before;
  if (bytes > before && used > memory_.limit_) memory_.MakeRoom(*account_);
}

void ConnectionMemoryLimiter::Charge::CountDelivered(size_t bytes) {
  if (account_ != nullptr) account_->delivered_bytes += bytes;
}

uint64_t ConnectionMemoryLimiter::Charge::delivered_bytes() const {
  return account_ == nullptr ? 0 : account_->delivered_bytes.load();
}

void ConnectionMemoryLimiter::Add(const void* id, const std::string& peer, const std::string& host,
                                  std::function<void()> close) {
  const MutexLock lock(mutex_);
  std::shared_ptr<Account>& account = accounts_[peer];
  if (account == nullptr) account = std::make_shared<Account>();
  account->host = host;
  ++account->connections;
  account->open[id] = std::move(close);
}

void ConnectionMemoryLimiter::Remove(const void* id, const std::string& peer) {
  const MutexLock lock(mutex_);
  Account& account = *accounts_.at(peer);
  account.open.erase(id);
  if (--account.connections == 0) accounts_.erase(peer);
}

void ConnectionMemoryLimiter::Close(Account& account) {
  closed_ += account.open.size();
  for (const auto& [id, close] : std::exchange(account.open, {})) close();
}

void ConnectionMemoryLimiter::MakeRoom(Account& growing) {
  const MutexLock lock(mutex_);
  // A client could reconnect and send faster than closed connections release their bytes.
  if (used_ > limit_ + limit_ / 2 && growing.bytes > limit_ / 256) Close(growing);
  for (;;) {
    size_t total = 0;
    std::map<std::string_view, size_t> hosts;
    for (const auto& [peer, account] : accounts_) {
      const size_t bytes = account->open.empty() ? 0 : account->bytes.load();
      total += bytes;
      hosts[account->host] += bytes;
    }
    if (total <= limit_) return;
    const auto rank = [&](const Account& of) { return std::pair(hosts[of.host], of.bytes.load()); };
    Account* largest = nullptr;
    for (const auto& [peer, account] : accounts_) {
      if (account->open.empty()) continue;
      if (largest == nullptr || rank(*account) > rank(*largest)) largest = account.get();
    }
    Close(*largest);
  }
}

}  // namespace conclave
