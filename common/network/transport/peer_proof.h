#ifndef CONCLAVE_COMMON_NETWORK_TRANSPORT_PEER_PROOF_H_
#define CONCLAVE_COMMON_NETWORK_TRANSPORT_PEER_PROOF_H_

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "common/base/types/ids.h"
#include "common/base/types/node_name.h"
#include "common/network/transport/library_name.h"

namespace conclave {

// The certificate that a client has shown. The transport has verified its chain and the client's
// key. Thread-safe.
struct PeerCertificate {
  // Empty if the subject has no common name, or several.
  std::string common_name = {};
  // The whole subject, as Kafka writes it.
  std::string subject = {};
  // `node` and `admin_of` are set only if one of the cluster's own CAs has signed the certificate
  // (docs/decisions/0050). Their cluster id may still differ from this node's cluster id.
  std::optional<NodeName> node = std::nullopt;
  std::optional<ClusterId> admin_of = std::nullopt;
  // Returns false after a certificate of the chain has expired, or after its authority has been
  // removed from the node's files. It is cheap enough for every request.
  std::function<bool()> is_valid = [] { return true; };
  // A revocation names the certificate by this id; see Certificate::Id().
  std::string id = {};
};

// What a client has presented to prove who it is.
struct PeerProof {
  bool is_encrypted = false;
  // Is nullptr if the client has presented no certificate.
  std::shared_ptr<const PeerCertificate> certificate = nullptr;
  // The header "authorization": "Basic …" or "Bearer …". It is a secret, and is not verified yet.
  std::string authorization = {};
  // The header "conclave-client-id". Its bytes are not checked.
  std::string client_id = {};
  // From the header "user-agent".
  LibraryName library = {};
  // The header "conclave-forwarded-for". Its bytes are not checked.
  std::string forwarded_for = {};
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_TRANSPORT_PEER_PROOF_H_
