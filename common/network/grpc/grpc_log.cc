#include "common/network/grpc/grpc_log.h"

#include <glog/logging.h>
#include <grpc/support/log.h>

#include <cstdlib>
#include <string_view>

#include "common/base/bytes/printable.h"
#include "common/network/tls/handshake_failure.h"

namespace conclave {
namespace {

// gRPC ends the process after such a message.
bool LogIfFatal(const gpr_log_func_args& entry) {
  if (!std::string_view(entry.message).starts_with("assertion failed")) return false;
  LOG(ERROR) << "gRPC, " << entry.file << ":" << entry.line << ": " << entry.message;
  return true;
}

void ForwardGrpcMessage(gpr_log_func_args* entry) {
  const std::string_view message = entry->message;
  if (LogIfFatal(*entry)) return;
  if (message.starts_with("Handshake failed")) {
    // This error is expected, because a node that moves to TLS tries TLS with every peer.
    if (message.find("wrong version number") != message.npos) return;
    const size_t reason = message.rfind(':') + 1;
    return ReportHandshakeFailure("", message.substr(reason, message.find('.', reason) - reason));
  }
  LOG_EVERY_T(WARNING, 1) << "gRPC: " << Printable(message.substr(0, 200));
}

}  // namespace

void LogGrpcErrors() {
  if (std::getenv("GRPC_VERBOSITY") == nullptr) gpr_set_log_function(&ForwardGrpcMessage);
}

void SilenceGrpcLog() {
  if (std::getenv("GRPC_VERBOSITY") != nullptr) return;
  gpr_set_log_function([](gpr_log_func_args* entry) { LogIfFatal(*entry); });
}

}  // namespace conclave
