#ifndef CONCLAVE_CLIENT_BLOCKING_WORKER_H_
#define CONCLAVE_CLIENT_BLOCKING_WORKER_H_

#include <atomic>
#include <exception>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "client/base/client_runtime.h"
#include "client/blocking/job_runner.h"
#include "client/config/client_config.h"
#include "client/share/job.h"
#include "client/share/share_options.h"

namespace conclave::client {

// Does the jobs of a queue, as a member of a share group. This is ShareConsumer for programs
// without executors. It has its own threads and its own connections. docs/queues.md has the
// guarantees.
//
//   Worker worker({.bootstrap = {"127.0.0.1:7401"}, .group = "mailers", .topics = {"mail"}});
//   absl::Status status = worker.Run([](const Job& job) {
//     return Send(job.record.value()) ? JobOutcome::Accept() : JobOutcome::Release();
//   });
class Worker {
 public:
  // `config` supplies the credentials. Its bootstrap addresses are used if `options` has no
  // addresses.
  explicit Worker(ShareOptions options,
                  const absl::StatusOr<ClientConfig>& config = LoadClientConfig());

  // Joins the group, and calls `handle` for each job, on `concurrency` other threads. The worker
  // renews the job's lock meanwhile. If `handle` throws a std::exception, the worker logs it and
  // releases the job.
  //
  // `on_result` gets the result of each acknowledgement (see AcknowledgementDone), and must not
  // block. Without `on_result`, the worker logs failed acknowledgements.
  //
  // Returns OK after Stop(), or an error that somebody must correct, such as a denied permission.
  // Before that, it waits for the running jobs and their results, and leaves the group.
  absl::Status Run(JobRunner::Handler handle, JobRunner::ResultHandler on_result = nullptr);

  // Makes the current Run() and any later Run() return. Any thread and any signal handler may call
  // it.
  void Stop() { is_stopped_ = true; }

 private:
  ClientRuntime runtime_;
  ShareOptions options_;
  std::atomic<bool> is_stopped_ = false;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_BLOCKING_WORKER_H_
