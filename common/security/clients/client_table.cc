#include "common/security/clients/client_table.h"

#include <algorithm>
#include <utility>
#include <vector>

namespace conclave::security {
namespace {

using Clients = ClientTable::Clients;

// Removes and returns the `count` clients with the lowest load. Among equal ones, it takes those
// that have been idle the longest.
std::vector<Clients::node_type> ExtractLightest(Clients& clients, size_t count) {
  std::vector<std::pair<std::pair<int64_t, MonotonicTime>, Clients::iterator>> ranked;
  ranked.reserve(clients.size());
  for (auto it = clients.begin(); it != clients.end(); ++it)
    ranked.push_back({{it->second.Recent().Load(), it->second.last_active()}, it});
  std::nth_element(ranked.begin(), ranked.begin() + static_cast<std::ptrdiff_t>(count),
                   ranked.end(), [](const auto& a, const auto& b) { return a.first < b.first; });
  std::vector<Clients::node_type> lightest;
  for (size_t i = 0; i < count; ++i) lightest.push_back(clients.extract(ranked[i].second));
  return lightest;
}

}  // namespace

ClientTable::Stripe& ClientTable::StripeOfThisThread() {
  static std::atomic<size_t> threads = 0;
  thread_local const size_t index = threads++ % kStripes;
  return stripes_[index];
}

ClientActivity& ClientTable::FindOrAdd(Clients& clients, const ClientKeyView& key,
                                       MonotonicTime now) {
  auto found = clients.find(key);
  if (found == clients.end()) {
    if (clients.size() >= kReservedClients && size_ >= kMaxClients) Evict(clients, now);
    found = clients.try_emplace(key.As<std::string>()).first;
    ++size_;
  }
  found->second.MarkActive(now);
  return found->second;
}

void ClientTable::Expire(Clients& clients, MonotonicTime now) {
  size_ -= std::erase_if(
      clients, [now](const auto& entry) { return entry.second.last_active() + kMaxIdle <= now; });
  for (auto& [key, activity] : clients) activity.AdvanceTo(now);
}

void ClientTable::Evict(Clients& clients, MonotonicTime now) {
  const size_t full = clients.size();
  const size_t wanted = full - full / 8;
  Expire(clients, now);
  if (clients.size() <= wanted) return;
  size_ -= clients.size();
  for (const Clients::node_type& evicted : ExtractLightest(clients, full / 4)) {
    ClientKey remainder = ClientKey{.user = evicted.key().user, .is_remainder = true}.Hashed();
    // If there are too many users, the further ones share one entry for their evicted clients.
    if (clients.size() + 1 >= wanted && !clients.contains(remainder))
      remainder = ClientKey{.is_remainder = true}.Hashed();
    clients[remainder].Merge(evicted.mapped());
  }
  evictions_ += full / 4;
  size_ += clients.size();
}

ClientTable::Clients ClientTable::Snapshot(MonotonicTime now) {
  Clients all;
  for (Stripe& stripe : stripes_) {
    const MutexLock lock(stripe.mutex);
    Expire(stripe.clients, now);
    for (const auto& [key, activity] : stripe.clients) all[key].Merge(activity);
  }
  return all;
}

}  // namespace conclave::security
