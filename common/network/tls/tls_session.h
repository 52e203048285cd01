#ifndef CONCLAVE_COMMON_NETWORK_TLS_TLS_SESSION_H_
#define CONCLAVE_COMMON_NETWORK_TLS_TLS_SESSION_H_

#include <cstddef>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/network/tls/tls_files.h"
#include "common/network/transport/peer_proof.h"

struct ssl_ctx_st;
struct ssl_st;

namespace conclave {

// One end of TLS on a non-blocking socket, which must outlive it. A client may show a
// certificate; if it does, the certificate must be valid. Not thread-safe.
class TlsSession {
 public:
  // Creates the server's end. `files` must have a certificate.
  TlsSession(int socket, std::shared_ptr<TlsFiles> files);
  // Creates the client's end. `context` decides how the server is verified. The session sends
  // `server_name` unless it is empty. The first Read() starts the handshake.
  TlsSession(int socket, ssl_ctx_st* context, const std::string& server_name);
  ~TlsSession();
  TlsSession(const TlsSession&) = delete;
  TlsSession& operator=(const TlsSession&) = delete;

  // Continues the handshake, and decrypts bytes into `into`. Returns 0 if the socket has no more
  // bytes for now, CANCELLED if the peer has closed the connection, and UNAVAILABLE for other
  // errors. The handshake may leave unsent bytes.
  absl::StatusOr<size_t> Read(std::span<char> into);
  // Makes reads faster at the cost of more memory.
  void UseLargeReads();

  // Encrypts bytes, and keeps them until Flush() has sent them. Call it only if
  // is_established(). Returns UNAVAILABLE if the session is broken.
  absl::Status Write(std::string_view bytes);
  // Reserves buffer space for encrypting this many bytes, so that Write() need not reallocate.
  void Reserve(size_t bytes) { unsent_.reserve(unsent_.size() + bytes + bytes / 64 + 64); }
  // Queues the TLS alert close_notify.
  void WriteEnd();
  // Sends as much as the socket takes. Returns UNAVAILABLE if the connection is broken.
  absl::Status Flush();
  size_t unsent_bytes() const { return unsent_.size() - sent_; }

  // These report how far the handshake has come.
  bool is_established() const;
  bool has_peer_certificate() const;
  bool has_refused_certificate() const;

  // The client's TLS credentials. At the server's end, they are available once Read() has returned
  // bytes.
  const PeerProof& proof() const { return proof_; }

 private:
  absl::Status ReadError(int error);
  void IdentifyClient();

  const int socket_;
  // The server's certificate, key and trusted CAs; nullptr at the client's end.
  const std::shared_ptr<TlsFiles> files_;
  ssl_st* const ssl_;
  // OpenSSL appends its TLS records here, so that one system call sends many of them.
  std::string unsent_;
  size_t sent_ = 0;
  PeerProof proof_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_TLS_TLS_SESSION_H_
