#include "common/security/access/authenticator.h"

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/metadata/acl.h"
#include "common/security/scram/scram_keys.h"

namespace conclave::security {
namespace {

constexpr size_t kMaxPasswordBytes = 4096;

absl::Status LoginFailed(std::string why) {
  return MakeError(v1::AUTHENTICATION_FAILED, std::move(why));
}

// The names "*" and "ANONYMOUS" have a special meaning in principals.
absl::StatusOr<Login> UserLogin(const std::string& user, Login::Proof proof) {
  const std::string principal = std::string(kUserPrefix) + user;
  if (!CheckUserName(user).ok() || user == "*" || principal == kAnonymousPrincipal) {
    return LoginFailed(
        "the name of the user is not valid. It must have 1 to 255 printable bytes; in a "
        "certificate, it is the only common name");
  }
  return Login{.principal = principal, .proof = proof};
}

absl::StatusOr<Login> PasswordLogin(const std::string& user,
                                    const absl::StatusOr<std::string>& stored_key) {
  if (!stored_key.ok()) return stored_key.status();
  ASSIGN_OR_RETURN(Login login, UserLogin(user, Login::Proof::kPassword));
  login.password_key = *stored_key;
  return login;
}

}  // namespace

void Authenticator::FromProof(const PeerProof& proof, const RequestContext& client,
                              Executor& executor, Done done) {
  const std::string& header = proof.authorization;
  if (header.empty()) return done(FromCertificate(proof, client));
  if (!proof.is_encrypted) {
    return done(
        Refuse(LoginFailed("a password or a token is accepted only over TLS"), "header", client));
  }
  const std::string value = header.substr(header.find(' ') + 1);
  if (absl::StartsWithIgnoreCase(header, "Bearer ")) return done(FromToken(value, "token", client));
  std::string pair;
  if (!absl::StartsWithIgnoreCase(header, "Basic ") || !absl::Base64Unescape(value, &pair) ||
      pair.find(':') == std::string::npos) {
    return done(Refuse(LoginFailed("the header authorization must be 'Basic' with USER:PASSWORD in "
                                   "Base64, or 'Bearer' with a token"),
                       "header", client));
  }
  const size_t colon = pair.find(':');
  FromPassword(pair.substr(0, colon), pair.substr(colon + 1), "password", client, executor,
               std::move(done));
}

absl::Status Authenticator::CheckNotRevoked(const PeerCertificate& certificate) const {
  if (certificate.node) return absl::OkStatus();
  const SecurityMetadata security = shared_.policy.Get();
  if (security.revocations->Contains(RevocationList::kUnknownRevocations)) {
    return MakeError(
        v1::NOT_READY,
        "this controller has lost a part of its metadata, so it cannot check whether "
        "a certificate is revoked. Ask another controller, or start a majority of them");
  }
  if (!security.revocations->Contains(certificate.id)) return absl::OkStatus();
  return LoginFailed(absl::StrCat("the certificate ", certificate.id,
                                  " has been revoked; ask an administrator for a new one"));
}

absl::StatusOr<Login> Authenticator::LoginOf(const PeerCertificate& certificate) const {
  if (!certificate.is_valid()) {
    return MakeError(v1::LOGIN_EXPIRED,
                     "the certificate of this connection has expired, or its authority "
                     "is not trusted any more; connect again with a new one");
  }
  RETURN_IF_ERROR(CheckNotRevoked(certificate));
  const auto& node = certificate.node;
  const ClusterId cluster =
      node ? node->cluster_id : certificate.admin_of.value_or(shared_.cluster_id);
  if (cluster != shared_.cluster_id) {
    return LoginFailed(absl::StrCat("the certificate is for the cluster ", cluster.ToString(),
                                    ", but this node belongs to another one"));
  }
  if (node) {
    return Login{.principal = absl::StrCat("Node:", RoleName(node->role), "-", node->id),
                 .proof = Login::Proof::kCertificate,
                 .is_admin = true,
                 .node = node};
  }
  ASSIGN_OR_RETURN(Login login, UserLogin(certificate.common_name, Login::Proof::kCertificate));
  login.is_admin = certificate.admin_of.has_value();
  if (!certificate.subject.empty()) login.subject = std::string(kUserPrefix) + certificate.subject;
  return login;
}

absl::StatusOr<Login> Authenticator::FromCertificate(const PeerProof& proof,
                                                     const RequestContext& client) {
  if (proof.certificate == nullptr) return Login();
  absl::StatusOr<Login> login = LoginOf(*proof.certificate);
  if (login.ok()) login->certificate = proof.certificate;
  return Conclude(std::move(login), proof.certificate->common_name, "certificate", client);
}

absl::StatusOr<Login> Authenticator::FromToken(const std::string& token, const char* mechanism,
                                               const RequestContext& client) {
  const auto verify = [&]() -> absl::StatusOr<Login> {
    if (tokens_ == nullptr)
      return LoginFailed("this node accepts no tokens, because it has no oidc.issuer");
    ASSIGN_OR_RETURN(const VerifiedToken verified, tokens_->Verify(token, shared_.clock.WallNow()));
    ASSIGN_OR_RETURN(Login login, UserLogin(verified.user, Login::Proof::kToken));
    if (!verified.groups.empty())
      login.token_groups = std::make_shared<std::vector<std::string>>(verified.groups);
    login.token_expiry = verified.expiry;
    login.is_token_key_trusted = verified.is_key_trusted;
    return login;
  };
  return Conclude(verify(), "", mechanism, client);
}

void Authenticator::FromPassword(const std::string& user, const std::string& password,
                                 const char* mechanism, const RequestContext& client,
                                 Executor& executor, Done done) {
  if (!CheckUserName(user).ok() || password.size() > kMaxPasswordBytes) {
    return done(Refuse(PasswordChecker::WrongPassword(), mechanism, client));
  }
  passwords_.Check(user, password, client.peer, executor,
                   [this, user, mechanism, client, outdated = shared_.policy.outdated(),
                    done = std::move(done)](absl::StatusOr<std::string> key) mutable {
                     // A broker whose metadata was outdated during the check may not have known the
                     // user yet, so the client should try again.
                     if (!outdated.ok() && key.status() == PasswordChecker::WrongPassword())
                       key = outdated;
                     done(Conclude(PasswordLogin(user, key), user, mechanism, client));
                   });
}

absl::StatusOr<v1::ScramCredential> Authenticator::ScramCredentialOf(
    const std::string& user, v1::ScramMechanism mechanism) const {
  RETURN_IF_ERROR(shared_.policy.outdated());
  return passwords_.CredentialFor(user, mechanism);
}

absl::StatusOr<Duration> Authenticator::BeginScram(const std::string& user,
                                                   const ScramExchange& exchange,
                                                   const RequestContext& client) {
  // FromScram() refuses such a name, and it must not become a key of the limits.
  if (!CheckUserName(user).ok()) return Duration();
  const absl::StatusOr<Duration> delay = passwords_.BeginAttempt(user, client.peer);
  if (delay.ok()) return delay;
  return Conclude(delay.status(), user, MechanismName(exchange.credential().mechanism()), client)
      .status();
}

absl::StatusOr<Login> Authenticator::FromScram(const std::string& user,
                                               const ScramExchange& exchange,
                                               const std::string& message,
                                               const RequestContext& client, std::string& reply) {
  const auto verify = [&]() -> absl::StatusOr<std::string> {
    if (!CheckUserName(user).ok()) return PasswordChecker::WrongPassword();

    const std::optional<std::string> signature = exchange.Verify(message);
    if (!signature) return PasswordChecker::WrongPassword();
    passwords_.EndGoodAttempt(user, client.peer);
    reply = *signature;
    return exchange.credential().stored_key();
  };
  return Conclude(PasswordLogin(user, verify()), user,
                  MechanismName(exchange.credential().mechanism()), client);
}

absl::Status Authenticator::Refuse(absl::Status why, const char* mechanism,
                                   const RequestContext& client) {
  return Conclude(std::move(why), "", mechanism, client).status();
}

absl::StatusOr<Login> Authenticator::Conclude(absl::StatusOr<Login> login, const std::string& user,
                                              const char* mechanism, const RequestContext& client) {
  if (login.ok()) {
    shared_.Audit(
        {.kind = AuditEvent::Kind::kLogin,
         .outcome = "ok",
         .principal = login->principal,
         .subject = login->subject,
         .certificate_id = login->certificate && !login->node ? login->certificate->id : "",
         .method = mechanism},
        client);
    return login;
  }
  ++shared_.failed_logins;
  // The log omits a name that belongs to no user, because it may be a password that was typed into
  // the wrong field.
  const bool is_known = shared_.policy.Get().users->Find(user) != nullptr;
  shared_.Audit({.kind = AuditEvent::Kind::kFailedLogin,
                 .outcome = "failed",
                 .principal = is_known ? std::string(kUserPrefix) + user : kAnonymousPrincipal,
                 .method = mechanism,
                 .reason = std::string(login.status().message())},
                client);
  const absl::Status outdated = shared_.policy.outdated();
  if (!outdated.ok() && login.status() == PasswordChecker::WrongPassword()) return outdated;
  return login;
}

}  // namespace conclave::security
