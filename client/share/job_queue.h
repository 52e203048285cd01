#ifndef CONCLAVE_CLIENT_SHARE_JOB_QUEUE_H_
#define CONCLAVE_CLIENT_SHARE_JOB_QUEUE_H_

#include <cstdint>
#include <deque>
#include <optional>
#include <set>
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
//
// For a job that must run alone, the member gives back all waiting jobs, and lets the running ones
// end. If that takes too long, it leaves such jobs to other members for a while, and then waits
// twice as long.
class JobQueue {
 public:
  explicit JobQueue(const ShareOptions& options)
      : concurrency_(options.concurrency),
        prefetch_(options.prefetch),
        max_wait_(options.max_wait) {}

  void Add(Job job, MonotonicTime now);
  // Returns the next job if the application has room for it.
  std::optional<Job> Start(MonotonicTime now);
  // Ends a job. Returns false if it is not running. Many failures in a row cause a pause.
  bool Finish(JobId id, const JobOutcome& outcome, MonotonicTime now);
  bool is_draining() const { return is_draining_; }
  // Returns the acknowledgement with which the member gives back a job that it has not started.
  JobOutcome ReturnOf(const Job& job, MonotonicTime now) const;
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
  static constexpr Duration kFirstPatience = Duration::Seconds(1);

  struct Waiting {
    Job job;
    MonotonicTime since;
  };

  bool is_busy() const { return running_.size() >= concurrency_; }
  bool IsPaused(MonotonicTime now) const { return suspect_ || runs_alone_ || now < paused_until_; }
  size_t Room() const;
  MonotonicTime StallsAt() const;

  const size_t concurrency_;
  const size_t prefetch_;
  const Duration max_wait_;
  std::deque<Waiting> waiting_;
  std::set<JobId> running_;
  // The job that waits until it can run alone, and how long it may wait.
  std::optional<Waiting> suspect_;
  Duration patience_ = kFirstPatience;
  // The member gives back further jobs that must run alone, and all of them until `refuses_until_`.
  std::vector<Job> refused_;
  MonotonicTime refuses_until_;
  bool runs_alone_ = false;
  // The number of failures since the last accept.
  int64_t failures_ = 0;
  MonotonicTime paused_until_;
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
