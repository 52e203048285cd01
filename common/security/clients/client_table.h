#ifndef CONCLAVE_COMMON_SECURITY_CLIENTS_CLIENT_TABLE_H_
#define CONCLAVE_COMMON_SECURITY_CLIENTS_CLIENT_TABLE_H_

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>

#include "absl/base/thread_annotations.h"
#include "common/base/executor/mutex.h"
#include "common/base/types/time.h"
#include "common/security/clients/client_activity.h"
#include "common/security/clients/client_key.h"

namespace conclave::security {

// The recent clients of a broker. Each thread counts in its own stripe, so its lock is contended
// only while the table is read. Counting for a known client allocates no memory.
//
// The table has at most kMaxClients + kStripes * kReservedClients entries. If it is full, a stripe
// evicts the clients with the lowest load. Their counts are added to one aggregate entry per user,
// so that a user cannot hide its load behind many client ids.
//
// Thread-safe.
class ClientTable {
 public:
  using Clients = std::map<ClientKey, ClientActivity, std::less<>>;

  static constexpr size_t kStripes = 32;
  static constexpr size_t kMaxClients = 8192;
  // Each stripe (one thread's part of the table) may hold this many clients, even if the table is
  // full.
  static constexpr size_t kReservedClients = 256;
  // The table forgets a client that has been idle for this time.
  static constexpr Duration kMaxIdle = Duration::Seconds(600);

  // Calls `update` with the ClientActivity of the client, under a lock. `key` must have its hash.
  template <class Function>
  void Update(const ClientKeyView& key, MonotonicTime now, Function update) {
    Stripe& stripe = StripeOfThisThread();
    const MutexLock lock(stripe.mutex);
    if (now >= stripe.next_expiry) {
      stripe.next_expiry = now + kExpiryInterval;
      Expire(stripe.clients, now);
    }
    update(FindOrAdd(stripe.clients, key, now));
  }

  // Returns a copy of the statistics of all clients, as of `now`.
  Clients Snapshot(MonotonicTime now);

  // The number of entries. A client has one for each thread that has served it.
  size_t size() const { return size_; }
  // The number of clients that the table has removed because it was full.
  uint64_t evictions() const { return evictions_; }

 private:
  static constexpr Duration kExpiryInterval = Duration::Seconds(60);

  // The alignment keeps the locks of two threads out of one cache line.
  struct alignas(64) Stripe {
    Mutex mutex;
    Clients clients ABSL_GUARDED_BY(mutex);
    MonotonicTime next_expiry ABSL_GUARDED_BY(mutex);
  };

  Stripe& StripeOfThisThread();
  ClientActivity& FindOrAdd(Clients& clients, const ClientKeyView& key, MonotonicTime now);
  // Removes the idle clients, and advances the time windows of the remaining clients.
  void Expire(Clients& clients, MonotonicTime now);
  // Frees at least an eighth of the entries, so that the cost of an eviction is spread over many
  // new clients.
  void Evict(Clients& clients, MonotonicTime now);

  std::array<Stripe, kStripes> stripes_;
  std::atomic<size_t> size_ = 0;
  std::atomic<uint64_t> evictions_ = 0;
};

}  // namespace conclave::security

#endif  // CONCLAVE_COMMON_SECURITY_CLIENTS_CLIENT_TABLE_H_
