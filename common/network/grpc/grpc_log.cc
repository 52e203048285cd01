#include "common/network/grpc/grpc_log.h"

#include <glog/logging.h>
#include <grpc/support/log.h>
#include <grpcpp/version_info.h>

#include <atomic>
#include <cstdlib>
#include <string_view>

#include "common/base/bytes/printable.h"
#include "common/network/tls/handshake_failure.h"

#if GRPC_CPP_VERSION_MINOR != 51
#include "absl/log/globals.h"
#include "absl/log/initialize.h"
#include "absl/log/log_sink_registry.h"
#endif

namespace conclave {
namespace {

std::atomic<bool> is_grpc_silenced = false;

void ForwardGrpcMessage(std::string_view message) {
  if (is_grpc_silenced) return;
  if (message.starts_with("Handshake failed")) {
    // This error is expected, because a node that moves to TLS tries TLS with every peer.
    if (message.find("wrong version number") != message.npos) return;
    const size_t reason = message.rfind(':') + 1;
    return ReportHandshakeFailure("", message.substr(reason, message.find('.', reason) - reason));
  }
  LOG_EVERY_T(WARNING, 1) << "gRPC: " << Printable(message.substr(0, 200));
}

#if GRPC_CPP_VERSION_MINOR == 51

void CaptureGrpcLog() {
  gpr_set_log_function([](gpr_log_func_args* entry) {
    if (!std::string_view(entry->message).starts_with("assertion failed"))
      return ForwardGrpcMessage(entry->message);
    // gRPC ends the process after such a message.
    LOG(ERROR) << "gRPC, " << entry->file << ":" << entry->line << ": " << entry->message;
  });
}

#else

// A current gRPC logs with Abseil. Abseil itself still prints a fatal error.
class AbseilLogSink : public absl::LogSink {
 public:
  AbseilLogSink() {
    absl::InitializeLog();
    absl::SetStderrThreshold(absl::LogSeverityAtLeast::kFatal);
    absl::AddLogSink(this);
  }

  void Send(const absl::LogEntry& entry) override {
    if (entry.log_severity() == absl::LogSeverity::kError ||
        entry.text_message().starts_with("Handshake failed"))
      ForwardGrpcMessage(entry.text_message());
  }
};

void CaptureGrpcLog() {
  // The sink is never destroyed, because gRPC's threads may outlive main().
  [[maybe_unused]] static auto* const sink = new AbseilLogSink;
}

#endif

}  // namespace

void LogGrpcErrors() {
  is_grpc_silenced = false;
  if (std::getenv("GRPC_VERBOSITY") == nullptr) CaptureGrpcLog();
}

void SilenceGrpcLog() {
  is_grpc_silenced = true;
  if (std::getenv("GRPC_VERBOSITY") == nullptr) CaptureGrpcLog();
}

}  // namespace conclave
