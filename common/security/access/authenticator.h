#ifndef CONCLAVE_COMMON_SECURITY_ACCESS_AUTHENTICATOR_H_
#define CONCLAVE_COMMON_SECURITY_ACCESS_AUTHENTICATOR_H_

#include <string>
#include <utility>

#include "absl/functional/any_invocable.h"
#include "absl/status/statusor.h"
#include "common/base/executor/executor.h"
#include "common/network/rpc/login.h"
#include "common/network/rpc/request_context.h"
#include "common/network/transport/peer_proof.h"
#include "common/security/access/password_checker.h"
#include "common/security/access/security_context.h"
#include "common/security/oidc/token_verifier.h"
#include "common/security/scram/scram_exchange.h"

namespace conclave::security {

// Turns the credentials of a client into a Login, for all protocols, and writes the outcome to the
// audit log. Wrong credentials give AUTHENTICATION_FAILED; all other errors are retriable.
// `mechanism` names the kind of login in the audit log. Thread-safe.
class Authenticator {
 public:
  using Done = absl::AnyInvocable<void(absl::StatusOr<Login>)>;

  // `tokens` is nullptr if the node accepts no tokens. All arguments must outlive this object, and
  // `hashing` must stop before it is destroyed.
  Authenticator(SecurityContext& shared, Executor& hashing, const TokenVerifier* tokens)
      : shared_(shared), passwords_(shared.policy, hashing), tokens_(tokens) {}

  bool accepts_tokens() const { return tokens_ != nullptr; }

  // Authenticates a client. Uses the header "authorization" if there is one, and otherwise the
  // certificate. With neither, the login is anonymous. `done` is called on `executor`, possibly
  // before this returns.
  void FromProof(const PeerProof& proof, const RequestContext& client, Executor& executor,
                 Done done);

  absl::StatusOr<Login> FromCertificate(const PeerProof& proof, const RequestContext& client);
  // Returns AUTHENTICATION_FAILED if the certificate is revoked. A node's certificate is never
  // treated as revoked.
  absl::Status CheckNotRevoked(const PeerCertificate& certificate) const;
  absl::StatusOr<Login> FromToken(const std::string& token, const char* mechanism,
                                  const RequestContext& client);
  void FromPassword(const std::string& user, const std::string& password, const char* mechanism,
                    const RequestContext& client, Executor& executor, Done done);

  // The three steps of SCRAM. When the client's proof has arrived, call BeginScram(), and wait for
  // the time that it returns. FromScram() then sets `reply` to the server's final message.
  //
  // The first step fails while the node's metadata is outdated. Otherwise a user who is missing
  // from the stale metadata would get a fake challenge, and even the correct password would then
  // fail.
  absl::StatusOr<v1::ScramCredential> ScramCredentialOf(const std::string& user,
                                                        v1::ScramMechanism mechanism) const;
  absl::StatusOr<Duration> BeginScram(const std::string& user, const ScramExchange& exchange,
                                      const RequestContext& client);
  absl::StatusOr<Login> FromScram(const std::string& user, const ScramExchange& exchange,
                                  const std::string& message, const RequestContext& client,
                                  std::string& reply);

  // Records a login that has failed before its credentials could be checked, and returns `why`.
  absl::Status Refuse(absl::Status why, const char* mechanism, const RequestContext& client);

 private:
  absl::StatusOr<Login> LoginOf(const PeerCertificate& certificate) const;
  // Writes the outcome of a login to the audit log. `user` is the name that the client has claimed;
  // it may be empty.
  absl::StatusOr<Login> Conclude(absl::StatusOr<Login> login, const std::string& user,
                                 const char* mechanism, const RequestContext& client);

  SecurityContext& shared_;
  PasswordChecker passwords_;
  const TokenVerifier* const tokens_;
};

}  // namespace conclave::security

#endif  // CONCLAVE_COMMON_SECURITY_ACCESS_AUTHENTICATOR_H_
