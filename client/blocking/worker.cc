#include "client/blocking/worker.h"

#include <utility>

#include "common/base/error/status_macros.h"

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
  return runner.Run(options_);
}

}  // namespace conclave::client
