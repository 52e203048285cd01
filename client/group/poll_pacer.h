#ifndef CONCLAVE_CLIENT_GROUP_POLL_PACER_H_
#define CONCLAVE_CLIENT_GROUP_POLL_PACER_H_

#include <cstddef>
#include <optional>

#include "common/base/types/time.h"

namespace conclave::client {

// Limits the records of one Poll() to what a program can process in time. Without this limit, a
// slow program would lose its partitions before each commit, and get the same records again
// forever. Not thread-safe.
class PollPacer {
 public:
  explicit PollPacer(Duration max_poll_interval) : interval_(max_poll_interval) {}

  // Call Returned() when a Poll() returns records, and Finished() when the program has processed
  // them.
  void Returned(size_t records, MonotonicTime now);
  void Finished(MonotonicTime now);
  // Sets a second time limit for processing the records of one Poll(), beside `max_poll_interval`.
  // The member loses its partitions if the program exceeds it.
  void SetWorkLimit(Duration limit) { work_limit_ = limit; }

  // Returns how many records the next Poll() may return; at least 1, unless `wanted` is 0.
  size_t Limit(size_t wanted) const;
  // How long the member waits for the next Poll(). This is `max_poll_interval`, or more after the
  // program has needed more than that for a single record.
  Duration interval() const { return interval_; }

 private:
  Duration interval_;
  Duration work_limit_ = Duration::Infinite();
  size_t records_ = 0;
  std::optional<MonotonicTime> returned_at_;
  // The maximum number of records for one Poll(); nullopt until the program has been too slow once.
  std::optional<size_t> max_records_;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_GROUP_POLL_PACER_H_
