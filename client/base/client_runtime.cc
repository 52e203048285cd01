#include "client/base/client_runtime.h"

#include <glog/logging.h>
#include <unistd.h>

#include <atomic>
#include <tuple>

#include "absl/strings/str_cat.h"
#include "client/base/refusing_transport.h"
#include "client/config/credentials.h"
#include "common/base/error/error.h"
#include "common/network/grpc/grpc_transport.h"

namespace conclave::client {
namespace {

// The number of runtimes, and the process that created the first of them. A child process inherits
// both, and so notices that gRPC's threads are missing even for its own new runtimes.
std::atomic<int> g_runtimes = 0;
std::atomic<pid_t> g_process = 0;

pid_t AddRuntime() {
  if (g_runtimes == 0) g_process = getpid();
  ++g_runtimes;
  return g_process;
}

}  // namespace

ClientRuntime::ClientRuntime(const absl::StatusOr<ClientConfig>& config)
    : process_(AddRuntime()), parts_(std::make_unique<Parts>()) {
  if (config.ok()) bootstrap_ = config->bootstrap;
  auto security = config.ok() ? LoadCredentials(*config) : config.status();
  status_ = security.status();
  if (status_.ok()) {
    parts_->transport = std::make_unique<GrpcTransport>(*std::move(security));
    return;
  }
  const std::string why =
      absl::StrCat("the client cannot use its credentials: ", status_.message());
  LOG(ERROR) << why;
  parts_->transport =
      std::make_unique<RefusingTransport>(MakeError(v1::AUTHENTICATION_FAILED, why));
}

ClientRuntime::~ClientRuntime() {
  if (IsForked()) {
    // The destructors would wait for threads that this process does not have.
    std::ignore = parts_.release();
    return;
  }
  DieUnlessCanWait();
  parts_.reset();
  --g_runtimes;
}

bool ClientRuntime::IsForked() const { return getpid() != process_; }

absl::Status ClientRuntime::CheckCanWait() const {
  if (IsForked()) {
    return MakeError(v1::INVALID_REQUEST,
                     "this process was forked while its parent had a Conclave client, so it cannot "
                     "use clients; fork before you create the first client, or call exec");
  }
  if (parts_->executor.IsCurrent()) {
    return MakeError(v1::INVALID_REQUEST,
                     "a callback of the client made a blocking call, which would wait forever; "
                     "make the call on another thread");
  }
  return absl::OkStatus();
}

void ClientRuntime::DieUnlessCanWait() const {
  const absl::Status status = CheckCanWait();
  CHECK(status.ok()) << Describe(status);
}

}  // namespace conclave::client
