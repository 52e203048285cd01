#ifndef CONCLAVE_COMMON_NETWORK_GRPC_GRPC_TLS_FAILURE_H_
#define CONCLAVE_COMMON_NETWORK_GRPC_GRPC_TLS_FAILURE_H_

#include <string>
#include <string_view>

#include "common/network/tls/tls_files.h"

namespace conclave::grpc_transport {

// Why a channel with TLS could not connect.
enum class TlsFailure {
  // The reason has nothing to do with TLS; for example, the server is down.
  kNone,
  kServerHasNoTls,
  // The server's certificate has an unknown authority, or has expired. gRPC does not tell which.
  kServerNotTrusted,
  kWrongHost,
  kNotGrpc,
  // The server has ended the handshake, or the connection right after it.
  kRefusedByServer,
};

// Recognizes the reason from the message of gRPC's status.
TlsFailure ClassifyTlsFailure(std::string_view message);

// Returns what has happened and what to do. `failure` must not be kNone.
std::string ExplainTlsFailure(TlsFailure failure, const std::string& endpoint,
                              const TlsFiles& files);

}  // namespace conclave::grpc_transport

#endif  // CONCLAVE_COMMON_NETWORK_GRPC_GRPC_TLS_FAILURE_H_
