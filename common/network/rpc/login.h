#ifndef CONCLAVE_COMMON_NETWORK_RPC_LOGIN_H_
#define CONCLAVE_COMMON_NETWORK_RPC_LOGIN_H_

#include <atomic>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/types/node_name.h"
#include "common/base/types/time.h"
#include "common/network/transport/peer_proof.h"

namespace conclave {

// The principal of clients that have not logged in, by Kafka's name for it.
inline constexpr char kAnonymousPrincipal[] = "User:ANONYMOUS";

// Who a client is, and how it has proved that.
struct Login {
  enum class Proof {
    kNone,
    kCertificate,
    kPassword,
    kToken,
    // A node has checked the client's proof, and forwards its request.
    kForwarded,
  };

  // The user as "type:name", as in Kafka's ACLs.
  std::string principal = kAnonymousPrincipal;
  Proof proof = Proof::kNone;
  // An administrator needs no ACLs.
  bool is_admin = false;
  // Set if the client is a node of this cluster. A node needs no ACLs either.
  std::optional<NodeName> node = std::nullopt;

  // The subject of the user's certificate, as an additional principal, such as
  // "User:CN=app,O=shop".
  std::string subject = {};
  // The groups in the user's token, without "Group:". It is nullptr if there are none.
  std::shared_ptr<const std::vector<std::string>> token_groups = nullptr;

  // The client's certificate, kept to detect that it has expired or was revoked. The next fields do
  // the same for a password or a token; only those that match `proof` are set. For a forwarded
  // request, only the certificate's id is known.
  std::shared_ptr<const PeerCertificate> certificate = nullptr;
  // The SCRAM StoredKey of the password that the client has used.
  std::string password_key = {};
  WallTime token_expiry = {};
  // Becomes false when the key that has signed the token leaves the node's key set.
  std::shared_ptr<const std::atomic<bool>> is_token_key_trusted = nullptr;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_RPC_LOGIN_H_
