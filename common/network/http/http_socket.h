#ifndef CONCLAVE_COMMON_NETWORK_HTTP_HTTP_SOCKET_H_
#define CONCLAVE_COMMON_NETWORK_HTTP_HTTP_SOCKET_H_

#include <cstddef>
#include <optional>
#include <span>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/network/tls/tls_session.h"
#include "common/network/transport/transport.h"

namespace conclave {

// Reads and writes a non-blocking socket. If the listener has TLS, the client's first byte decides
// between TLS and plain text. The socket and the options must outlive it. Not thread-safe.
class HttpSocket {
 public:
  HttpSocket(int socket, const ServerOptions& options)
      : socket_(socket), options_(options), awaits_first_byte_(options.tls != nullptr) {}

  // Reads bytes, and returns their number. Returns 0 if there are no bytes for now, and an error at
  // the end of the connection.
  absl::StatusOr<size_t> Read(std::span<char> into);
  // Queues bytes for Flush(). `is_last` says that no more will follow.
  absl::Status Write(std::string bytes, bool is_last);
  // Sends as much as the socket takes.
  absl::Status Flush();
  bool has_unsent_bytes() const { return tls_ ? tls_->unsent_bytes() > 0 : sent_ < unsent_.size(); }

  PeerProof proof() const { return tls_ ? tls_->proof() : PeerProof(); }

 private:
  const int socket_;
  const ServerOptions& options_;
  bool awaits_first_byte_;
  std::optional<TlsSession> tls_;
  // The output buffer of a connection without TLS.
  std::string unsent_;
  size_t sent_ = 0;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_HTTP_HTTP_SOCKET_H_
