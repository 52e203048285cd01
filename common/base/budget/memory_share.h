#ifndef CONCLAVE_COMMON_BASE_BUDGET_MEMORY_SHARE_H_
#define CONCLAVE_COMMON_BASE_BUDGET_MEMORY_SHARE_H_

#include <atomic>
#include <cstddef>
#include <memory>

namespace conclave {

// One thread's share of a memory limit for several threads. A thread may always use an equal share
// of the limit. It may use more while the total stays within the limit, so that a large request can
// pass even if the shares are small. The threads share one atomic counter, and no lock.
//
// Each thread uses its own copy of this object. Make the copies before the first call of Add().
class MemoryShare {
 public:
  explicit MemoryShare(size_t limit_bytes, size_t threads = 1) : threads_(threads) {
    SetLimit(limit_bytes);
  }

  // Changes the limit only in this object. Each thread must call it on its own MemoryShare.
  void SetLimit(size_t limit_bytes) {
    limit_ = limit_bytes;
    part_ = limit_bytes / threads_;
  }

  void Add(size_t bytes) {
    used_ += bytes;
    total_->fetch_add(bytes, std::memory_order_relaxed);
  }
  void Remove(size_t bytes) {
    used_ -= bytes;
    total_->fetch_sub(bytes, std::memory_order_relaxed);
  }

  // Returns true if this thread must free memory. `has_one_user` means that all its bytes belong to
  // one connection. That connection may exceed the limit, unless the other threads exceed it
  // already.
  bool IsExceeded(bool has_one_user) const {
    return used_ > part_ && total() - (has_one_user ? used_ : 0) > limit_;
  }
  // Returns true if this thread uses at least half of its per-thread share, and all threads
  // together use at least half of the limit.
  bool IsHalfUsed() const { return used_ >= part_ / 2 && IsTotalHalfUsed(); }
  size_t limit_bytes() const { return limit_; }
  bool is_shared() const { return threads_ > 1; }
  // Returns true if all threads together use half of the limit.
  bool IsTotalHalfUsed() const { return total() >= limit_ / 2; }
  // Returns the bytes of memory that this thread uses.
  size_t used_bytes() const { return used_; }

 private:
  size_t total() const { return total_->load(std::memory_order_relaxed); }

  size_t threads_;
  size_t limit_ = 0;
  size_t part_ = 0;
  size_t used_ = 0;
  std::shared_ptr<std::atomic<size_t>> total_ = std::make_shared<std::atomic<size_t>>(0);
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_BUDGET_MEMORY_SHARE_H_
