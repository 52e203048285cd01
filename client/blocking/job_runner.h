#ifndef CONCLAVE_CLIENT_BLOCKING_JOB_RUNNER_H_
#define CONCLAVE_CLIENT_BLOCKING_JOB_RUNNER_H_

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <utility>

#include "absl/status/status.h"
#include "client/share/job.h"
#include "client/share/share_consumer.h"
#include "client/share/share_options.h"
#include "common/base/executor/cond_var.h"
#include "common/base/executor/mutex.h"

namespace conclave::client {

// Runs the jobs of a ShareConsumer on `concurrency` threads. Worker documents the behaviour.
class JobRunner {
 public:
  using Handler = std::function<JobOutcome(const Job&)>;
  using ResultHandler = std::function<void(const Job&, JobOutcome, const absl::Status&)>;

  struct Callbacks {
    Handler handle;
    // Receives the result of each acknowledgement. May be null.
    ResultHandler on_result;
    // Returns true if the runner must stop. The runner calls it often, from several threads. Once
    // it is true, it must stay true.
    std::function<bool()> should_stop;
  };

  // The transport and the executor must outlive the runner.
  JobRunner(Callbacks callbacks, Transport& transport, Executor& executor)
      : callbacks_(std::move(callbacks)), transport_(transport), executor_(executor) {}

  // Blocks until the member has left its group. Call it once, and not on the executor.
  absl::Status Run(const ShareOptions& options);

 private:
  void StartConsumer(const ShareOptions& options);
  absl::Status WaitForStop();
  void CloseConsumer();
  // Returns nullopt when no further job can come.
  std::optional<Job> NextJob();
  JobOutcome Handle(const Job& job) const;
  void Acknowledge(Job job, JobOutcome outcome);

  const Callbacks callbacks_;
  Transport& transport_;
  Executor& executor_;
  // This member is accessed only on the executor's thread.
  std::unique_ptr<ShareConsumer> consumer_;
  Mutex mutex_;
  CondVar jobs_changed_;
  CondVar failed_;
  std::deque<Job> jobs_ ABSL_GUARDED_BY(mutex_);
  bool is_drained_ ABSL_GUARDED_BY(mutex_) = false;
  absl::Status failure_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_BLOCKING_JOB_RUNNER_H_
