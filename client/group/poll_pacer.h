#ifndef CONCLAVE_CLIENT_GROUP_POLL_PACER_H_
#define CONCLAVE_CLIENT_GROUP_POLL_PACER_H_

#include <cstddef>
#include <optional>

#include "common/types/time.h"

namespace conclave {

// Limits the records of one Poll() to what a program can process in time. Without this limit, a
// slow program would lose its partitions before each commit, and get the same records again
// forever. Not thread-safe.
class PollPacer {
 public:
  // The work for one Poll() should take at most `budget`.
  PollPacer(Duration max_poll_interval, Duration budget)
      : interval_(max_poll_interval), budget_(budget) {}

  // Reports that a Poll() has returned records, and that the program has finished its work on them.
  void Returned(size_t records, MonotonicTime now);
  void Finished(MonotonicTime now);
  void LowerBudget(Duration budget);

  // Returns how many records the next Poll() may return; at least 1, unless `wanted` is 0.
  size_t Limit(size_t wanted) const;
  // How long the member waits for the next Poll(). This is `max_poll_interval`, or more after the
  // program has needed more than that for a single record.
  Duration interval() const { return interval_; }

 private:
  Duration interval_;
  Duration budget_;
  size_t records_ = 0;
  std::optional<MonotonicTime> returned_at_;
  // The estimated time for one record. It rises at once and falls slowly.
  Duration per_record_;
};

}  // namespace conclave

#endif  // CONCLAVE_CLIENT_GROUP_POLL_PACER_H_
