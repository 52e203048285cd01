#ifndef CONCLAVE_BROKER_SERVER_SHARE_SHARE_CREDIT_H_
#define CONCLAVE_BROKER_SERVER_SHARE_SHARE_CREDIT_H_

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <optional>

#include "common/base/executor/mutex.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"
#include "common/data/metadata/partition.h"
#include "conclave/v1/share_session.pb.h"

namespace conclave {

// Counts the records that the member of a share session may still get. All shards of the session
// spend the same credit, so none locks a record that the member has not asked for. Thread-safe.
class ShareCredit {
 public:
  struct Balance {
    int64_t records = 0;
    int64_t bytes = 0;
    // True until the first records of a poll are locked. While it is true, one batch may exceed
    // `bytes`.
    bool is_untouched = true;
    // The time at which the member last asked for more records.
    MonotonicTime granted_at = {};
  };

  // Adds the request's credit, the number of further records that the member asks for.
  void Grant(const v1::ShareSessionRequest& request, MonotonicTime now) {
    const MutexLock lock(mutex_);
    balance_ = {
        std::min<int64_t>(std::max<int64_t>(balance_.records, 0) + request.credit(), INT32_MAX),
        request.has_poll() ? std::max(request.poll().max_bytes(), 1) : INT64_MAX,
        /*is_untouched=*/true, now};
  }

  // Restores the credit that was spent on records that the member will not get.
  void Refund(int64_t records) {
    const MutexLock lock(mutex_);
    balance_.records += records;
  }

  void End() {
    const MutexLock lock(mutex_);
    balance_ = {};
  }

  // Calls `spend` with the balance, which it may lower. Returns false instead if no credit is left.
  // Other shards wait meanwhile, so `spend` must be short.
  template <class Function>
  bool Spend(Function spend) {
    const MutexLock lock(mutex_);
    if (balance_.records <= 0 || balance_.bytes <= 0) return false;
    spend(balance_);
    return true;
  }

  // Returns the number of records that the member may still receive.
  int64_t Left() {
    int64_t records = 0;
    Spend([&](const Balance& balance) { records = balance.records; });
    return records;
  }

  // Keeps other partitions from delivering to the member for 200 ms, while partition `id` is still
  // reading its records. If a reservation expires unused, new reservations are ignored for a
  // second, so that a slow disk or bucket does not starve the other partitions.
  void Reserve(const PartitionId& id, MonotonicTime now) {
    const MutexLock lock(mutex_);
    if (reserved_for_ && now < reserved_until_ + Duration::Seconds(1)) return;
    reserved_for_ = id;
    reserved_until_ = now + Duration::Milliseconds(200);
  }

  void EndReservation(const PartitionId& id) {
    const MutexLock lock(mutex_);
    if (reserved_for_ == id) reserved_for_.reset();
  }

  bool IsReservedForOther(const PartitionId& id, MonotonicTime now) {
    const MutexLock lock(mutex_);
    return reserved_for_ && reserved_for_ != id && now < reserved_until_;
  }

  // The number of requests from the router that still wait in the queues of shards.
  std::atomic<int> queued_requests = 0;

 private:
  Mutex mutex_;
  Balance balance_ ABSL_GUARDED_BY(mutex_);
  std::optional<PartitionId> reserved_for_ ABSL_GUARDED_BY(mutex_);
  MonotonicTime reserved_until_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace conclave

#endif  // CONCLAVE_BROKER_SERVER_SHARE_SHARE_CREDIT_H_
