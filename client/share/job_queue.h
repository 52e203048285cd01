#ifndef CONCLAVE_CLIENT_SHARE_JOB_QUEUE_H_
#define CONCLAVE_CLIENT_SHARE_JOB_QUEUE_H_

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "client/share/job.h"
#include "client/share/share_options.h"

namespace conclave::client {

// Holds the jobs of a member until they start, and decides how many records each leader may send
// (its credit). It has no I/O. Not thread-safe.
//
// An idle member grants credit to every leader, so it can get more jobs than it can start. It gives
// the surplus jobs back after `max_wait`, and then grants no credit until it can start a job. A job
// therefore does not travel back and forth between busy members.
class JobQueue {
 public:
  explicit JobQueue(const ShareOptions& options)
      : concurrency_(options.concurrency),
        prefetch_(options.prefetch),
        max_wait_(options.max_wait) {}

  void Add(Job job, MonotonicTime now);
  // Returns the next job if the application has room for it.
  std::optional<Job> Start(MonotonicTime now);
  // Ends a job, and returns the broker that delivered it; nullopt if the job is not running.
  std::optional<BrokerId> Finish(JobId id);
  // Starts no more jobs.
  void Drain() { is_draining_ = true; }

  // Updates the state, and removes the jobs that the member must give back to the leaders. Call it
  // after Start() has returned nullopt, and before CreditFor(), has_reserve() and NextDeadline().
  std::vector<Job> TakeSurplus(MonotonicTime now);
  // Returns how many records `leader` should at least be allowed to send (its credit); nullopt if
  // it must stop sending. `leaders` is the total number of leaders.
  std::optional<int32_t> CreditFor(BrokerId leader, size_t leaders, MonotonicTime now) const;
  // Returns true if so many jobs wait that the member need not ask for more records at once.
  bool has_reserve() const { return prefetch_ > 0 && waiting_.size() > prefetch_ / 2; }
  // Returns the next time at which a timeout can change the result of TakeSurplus() or CreditFor().
  MonotonicTime NextDeadline(MonotonicTime now) const;

 private:
  struct Waiting {
    Job job;
    MonotonicTime since;
  };

  bool is_busy() const { return running_.size() >= concurrency_; }
  size_t Room() const;
  MonotonicTime StallsAt() const;

  const size_t concurrency_;
  const size_t prefetch_;
  const Duration max_wait_;
  std::deque<Waiting> waiting_;
  std::map<JobId, BrokerId> running_;
  MonotonicTime last_start_;
  bool is_stalled_ = false;
  bool is_draining_ = false;
  // The leaders whose jobs the member gave back unstarted. The member briefly requests records only
  // from each of them in turn. Otherwise the member would only ever start jobs from the fastest
  // leader.
  std::deque<BrokerId> passed_over_;
  // The end of the period in which the member requests records only from the leader
  // `passed_over_.front()`; nullopt if that period has not begun.
  std::optional<MonotonicTime> head_start_end_;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_SHARE_JOB_QUEUE_H_
