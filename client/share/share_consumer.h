#ifndef CONCLAVE_CLIENT_SHARE_SHARE_CONSUMER_H_
#define CONCLAVE_CLIENT_SHARE_SHARE_CONSUMER_H_

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "client/metadata/metadata_cache.h"
#include "client/share/job.h"
#include "client/share/job_queue.h"
#include "client/share/session_ledger.h"
#include "client/share/share_connection.h"
#include "client/share/share_membership.h"
#include "client/share/share_options.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/lifetime.h"
#include "common/base/random/random.h"
#include "common/network/transport/transport.h"

namespace conclave::client {

// A member of a share group (KIP-932). It gets single records of its topics as jobs, at least once
// and in no fixed order. It renews the lock of a job until the application acknowledges the job.
// Programs without executors use Worker.
//
// Create the consumer and call all methods on the executor. Callbacks run on it, too, but never
// inside a call of a method. Destroy the consumer either on the executor, but not from one of its
// callbacks, or after the executor has stopped. Without Close(), that acts like a crash, and drops
// the outstanding callbacks. The transport and the executor must outlive the consumer.
class ShareConsumer {
 public:
  // Both callbacks are required, and must not block.
  struct Callbacks {
    // Starts a job. At most `concurrency` jobs are started and not acknowledged.
    std::function<void(Job)> on_job;
    // Reports an error that somebody must correct, such as a denied permission, a cluster without
    // share groups, or no first join within `timeout`. Unless the options are wrong, the consumer
    // goes on trying, and reports the error again. It only logs other errors.
    std::function<void(const absl::Status&)> on_failure;
  };

  // Joins the group. The member's id comes from `random`, so each consumer needs another seed.
  ShareConsumer(ShareOptions options, Callbacks callbacks, Transport& transport, Executor& executor,
                const Random& random);
  ~ShareConsumer();

  const std::string& member_id() const { return membership_.member_id(); }

  // Reports the outcome of a job to the leader. The next job may start before the leader has
  // answered. `done` is required, and is called once, after about `timeout` at most. It gets
  // INVALID_REQUEST if the job is not running, or after Close().
  void Acknowledge(JobId id, JobOutcome outcome, AcknowledgementDone done);

  // Starts no more jobs, and gives the waiting jobs back to their leaders. Running jobs keep their
  // locks.
  void Drain();

  // Calls Drain(), waits for the results of all acknowledgements, and leaves the group. Jobs that
  // are still running are retried as after a crash. `done` gets an error if the coordinator has not
  // confirmed the leave, or if this is a second call.
  void Close(absl::AnyInvocable<void(absl::Status)> done);

 private:
  // Schedules a call of Serve(), so that the changes of several events share one message.
  void Wake();
  void Serve();
  void PlacePartitions();
  void CheckTopic(const std::string& name);
  ShareConnection& ConnectionTo(BrokerId leader);
  // Returns the session state that holds the job's lock; nullptr if the member has lost the lock.
  SessionLedger* LedgerOf(JobId id);
  void MoveLocks();
  // Passes a job to the application. For a job that runs alone, the leader must know that first.
  void StartJob(Job job, bool is_announced);
  void GiveBack(const Job& job);
  void HandleOutput(MonotonicTime now);
  void Flush(MonotonicTime now);
  void ContinueClosing(MonotonicTime now);
  void WakeAt(MonotonicTime when);
  void HandleMembership(const absl::Status& status);
  void HandleLeaderError(const absl::Status& error);
  void Fail(const absl::Status& error);
  void WarnIfLasting(const absl::Status& error);

  const ShareOptions options_;
  const Callbacks callbacks_;
  Transport& transport_;
  Executor& executor_;
  Random random_;
  const MonotonicTime join_deadline_;
  MetadataCache metadata_;
  ShareMembership membership_;
  JobQueue jobs_;
  SessionLedger::Output output_;
  std::map<BrokerId, std::unique_ptr<ShareConnection>> connections_;
  // The missing topics about which the consumer has warned.
  std::set<std::string> missing_topics_;
  bool has_warned_of_discards_ = false;
  bool needs_placement_ = false;
  bool is_serve_posted_ = false;
  MonotonicTime tick_at_;
  MonotonicTime flushed_at_;
  // An error before this time counts as part of the same outage as the previous error.
  MonotonicTime trouble_until_;
  MonotonicTime warn_at_;
  std::optional<MonotonicTime> close_deadline_;
  absl::AnyInvocable<void(absl::Status)> closed_;
  TimerId timer_;
  MonotonicTime timer_at_ = MonotonicTime::Never();
  Lifetime lifetime_;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_SHARE_SHARE_CONSUMER_H_
