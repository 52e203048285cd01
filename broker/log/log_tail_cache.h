#ifndef CONCLAVE_BROKER_LOG_LOG_TAIL_CACHE_H_
#define CONCLAVE_BROKER_LOG_LOG_TAIL_CACHE_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <utility>

#include "common/base/budget/memory_share.h"
#include "common/base/buffer/buffer.h"
#include "common/base/types/ids.h"

namespace conclave::log {

class LogTailCache;

// A common memory limit for the LogTailCaches of many logs. When it is exceeded, the oldest batches
// of all logs are dropped first. Each shard has a budget, which may use the memory that other
// shards leave free. Not thread-safe. Must outlive the caches.
class TailCacheBudget {
 public:
  // A shard keeps a batch for at least this many calls of Tick(), unless it needs the memory
  // itself.
  static constexpr int kTicksToKeep = 5;

  explicit TailCacheBudget(MemoryShare memory) : memory_(std::move(memory)) {}

  size_t bytes() const { return memory_.limit_bytes(); }
  size_t used() const { return memory_.used_bytes(); }

  // Call this once a second. It drops old batches if other shards may need their memory.
  void Tick();

 private:
  friend class LogTailCache;

  uint64_t Register(LogTailCache* tail);
  void Unregister(uint64_t id) { tails_.erase(id); }
  void Add(uint64_t id, uint64_t entry, size_t bytes);
  void Release(size_t bytes) { memory_.Remove(bytes); }
  void DropOldest();

  struct EntryId {
    uint64_t tail;
    uint64_t entry;
  };

  MemoryShare memory_;
  int ticks_ = 0;
  // The number of entries at the front of `order_` that Tick() may evict, because they already
  // existed at its previous eviction check.
  size_t old_entries_ = 0;
  uint64_t last_tail_ = 0;
  std::map<uint64_t, LogTailCache*> tails_;
  // The entries of all caches in the order of their appends. An entry may already be gone from its
  // cache.
  std::deque<EntryId> order_;
};

// Keeps the newest batches of a log in memory. Followers and consumers that keep up with the log
// are served from it without reading the file. Not thread-safe.
class LogTailCache {
 public:
  // `budget` is the common memory limit. With nullptr, the cache never keeps any batches.
  explicit LogTailCache(TailCacheBudget* budget);
  ~LogTailCache();
  LogTailCache(const LogTailCache&) = delete;
  LogTailCache& operator=(const LogTailCache&) = delete;

  // Adds a batch in its stored form. If it does not follow the previous batch, all previous ones
  // are dropped.
  void Append(Offset base, Offset next, const Buffer& batch);
  // Drops all batches that end after `end`.
  void TruncateTo(Offset end);
  void Clear();

  struct Found {
    // One or more whole batches.
    Buffer batches;
    Offset next_offset;
  };
  // Returns batches below `limit`, starting with the one that contains `from`. Returns at most
  // `max_bytes`, but at least one batch if `limit` allows it. Returns nullopt if the cache does not
  // contain `from`.
  std::optional<Found> Read(Offset from, size_t max_bytes, Offset limit) const;

 private:
  friend class TailCacheBudget;

  struct Entry {
    uint64_t number;
    Offset base;
    Offset next;
    Buffer batch;
  };

  void DropFirst(uint64_t number);

  TailCacheBudget* const budget_;
  uint64_t id_ = 0;
  uint64_t last_number_ = 0;
  std::deque<Entry> entries_;
};

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_LOG_TAIL_CACHE_H_
