#include "client/blocking/worker.h"

#include <utility>

#include "common/base/error/status_macros.h"
#include "glog/logging.h"

namespace conclave::client {

Worker::Worker(ShareOptions options, const absl::StatusOr<ClientConfig>& config)
    : runtime_(config), options_(std::move(options)) {
  if (options_.bootstrap.empty()) options_.bootstrap = runtime_.bootstrap();
}

absl::Status Worker::Run(JobRunner::Handler handle, JobRunner::ResultHandler on_result) {
  RETURN_IF_ERROR(runtime_.CheckCanWait());
  RETURN_IF_ERROR(runtime_.status());
  JobRunner runner({std::move(handle), std::move(on_result), [this] { return is_stopped_.load(); }},
                   runtime_.transport(), runtime_.executor());
  static std::atomic<int> running = 0;
  if (++running == 2)
    LOG(WARNING) << "this process runs several workers, so a job that crashes it can use up the "
                    "attempts of another worker's job; give each worker its own process";
  const absl::Status status = runner.Run(options_);
  --running;
  return status;
}

}  // namespace conclave::client
