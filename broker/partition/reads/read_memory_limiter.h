#ifndef CONCLAVE_BROKER_PARTITION_READS_READ_MEMORY_LIMITER_H_
#define CONCLAVE_BROKER_PARTITION_READS_READ_MEMORY_LIMITER_H_

#include <algorithm>
#include <atomic>
#include <cstddef>

#include "common/base/budget/fair_budget.h"

namespace conclave::broker {

// Divides a fixed amount of memory evenly among the fetches that read from files. A fetch never
// waits for memory, so a client that has stopped reading cannot block the others; the shares only
// become smaller. All shards of a broker share one budget. Thread-safe. Must outlive its shares.
class ReadMemoryLimiter {
 public:
  static constexpr size_t kTotalBytes = size_t{32} << 20;
  static constexpr size_t kMinShareBytes = size_t{64} << 10;
  static constexpr size_t kMaxShareBytes = size_t{4} << 20;

  // Gives one fetch an equal part of the memory for file reads, for as long as this object exists.
  class Share {
   public:
    explicit Share(ReadMemoryLimiter& budget) : budget_(budget) { ++budget_.shares_; }
    ~Share() { --budget_.shares_; }
    Share(const Share&) = delete;
    Share& operator=(const Share&) = delete;

    // How many bytes from files the fetch may put into its next response.
    size_t bytes() const {
      return std::clamp(kTotalBytes / budget_.shares_, kMinShareBytes, kMaxShareBytes);
    }

   private:
    ReadMemoryLimiter& budget_;
  };

  size_t shares() const { return shares_; }
  // The memory for the records that fetches keep while they wait for `min_bytes`.
  FairBudget& waiting_fetches() { return waiting_fetches_; }

 private:
  std::atomic<size_t> shares_ = 0;
  FairBudget waiting_fetches_{size_t{256} << 20};
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_READS_READ_MEMORY_LIMITER_H_
