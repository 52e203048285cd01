#ifndef CONCLAVE_COMMON_NETWORK_GRPC_GRPC_LISTENER_SECURITY_H_
#define CONCLAVE_COMMON_NETWORK_GRPC_GRPC_LISTENER_SECURITY_H_

#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "common/network/sockets/pending_logins.h"
#include "common/network/transport/peer_proof.h"
#include "common/network/transport/transport.h"

namespace grpc {
class ServerContext;
class ServerCredentials;
}  // namespace grpc

namespace conclave::grpc_transport {

// Applies ServerOptions to the connections and calls of one gRPC listener. Thread-safe.
class ListenerSecurity {
 public:
  explicit ListenerSecurity(const ServerOptions& options);

  bool has_tls() const { return tls_ != nullptr; }
  bool needs_login() const { return pending_ != nullptr; }
  // Returns credentials that give each new connection the current certificate. Needs has_tls().
  std::shared_ptr<grpc::ServerCredentials> TlsCredentials() const;

  // Returns false if a new connection must be closed.
  bool Admit(int connection) const { return pending_ == nullptr || pending_->Admit(connection); }

  // Returns the credentials that the client of a call has presented, or AUTHENTICATION_FAILED if it
  // must use TLS. Plain-text connections are not closed earlier, so that the client receives this
  // error. If the call is meant for another node, sets the trailer kNodeMetadata and returns
  // NOT_READY.
  absl::StatusOr<PeerProof> ProofOf(grpc::ServerContext& context) const;

  // Lifts the limits for unauthenticated clients from the connection of `peer`. `peer` has gRPC's
  // form, such as "ipv4:10.0.0.1:5000".
  void MarkLoggedIn(const std::string& peer) const;
  void CountRefusedCall(const std::string& peer) const;

 private:
  const std::shared_ptr<TlsFiles> tls_;
  // Limits the unauthenticated connections; nullptr if the listener does not require a login.
  const std::shared_ptr<PendingLogins> pending_;
  const std::string node_;
};

}  // namespace conclave::grpc_transport

#endif  // CONCLAVE_COMMON_NETWORK_GRPC_GRPC_LISTENER_SECURITY_H_
