#include "common/security/access/password_checker.h"

#include "absl/strings/str_cat.h"
#include "common/config/ip_address.h"
#include "common/error/error.h"
#include "common/security/scram/scram_keys.h"

namespace conclave::security {
namespace {

constexpr size_t kMaxRememberedPasswords = 100'000;
constexpr size_t kMaxWaitersOfCheck = 1000;
constexpr v1::ScramMechanism kDigestHash = v1::SCRAM_MECHANISM_SHA_256;

// Returns a false credential for an unknown user, so that clients cannot find out which users
// exist. It resembles the credential of the first user. That user's secret key makes the salt
// unpredictable, and the same on all nodes.
v1::ScramCredential DecoyFor(const UserSet& users, const std::string& user,
                             v1::ScramMechanism mechanism) {
  v1::ScramCredential model;
  model.set_iterations(8192);
  model.set_salt(std::string(24, 's'));
  if (!users.users().empty()) model = *users.users().begin()->second.credentials().rbegin();
  v1::ScramCredential decoy;
  decoy.set_mechanism(mechanism == v1::SCRAM_MECHANISM_UNSPECIFIED ? model.mechanism() : mechanism);
  decoy.set_iterations(model.iterations());
  decoy.set_salt(ScramHmac(v1::SCRAM_MECHANISM_SHA_512, model.server_key(),
                           absl::StrCat("decoy ", static_cast<int>(mechanism), " ", user))
                     .substr(0, model.salt().size()));
  return decoy;
}

}  // namespace

PasswordChecker::PasswordChecker(const PolicyStore& policy, Executor& hashing)
    : policy_(policy), hashing_(hashing), digest_key_(SecretRandomBytes(32)) {}

absl::Status PasswordChecker::WrongPassword() {
  return MakeError(v1::AUTHENTICATION_FAILED, "the user name or the password is wrong");
}

v1::ScramCredential PasswordChecker::CredentialFor(const std::string& user,
                                                   v1::ScramMechanism mechanism) const {
  const SecurityMetadata security = policy_.Get();
  v1::ScramCredential result = DecoyFor(*security.users, user, mechanism);
  const v1::User* found = security.users->Find(user);
  for (int i = 0; found != nullptr && i < found->credentials_size(); ++i) {
    if (mechanism == v1::SCRAM_MECHANISM_UNSPECIFIED ||
        found->credentials(i).mechanism() == mechanism) {
      result = found->credentials(i);
    }
  }
  return result;
}

absl::Status PasswordChecker::BeginAttempt(const std::string& user, const std::string& peer) {
  const Duration debt = failures_.Take(
      {HostOfPeer(peer), user}, {kFailuresPerSecond, kFailureBurst}, 1, hashing_.clock().Now());
  if (debt <= Duration()) return absl::OkStatus();
  EndGoodAttempt(user, peer);
  return MakeError(v1::OVERLOADED,
                   "too many logins of this user from this address have failed. Find the client "
                   "with the wrong password, and try again in a moment");
}

void PasswordChecker::EndGoodAttempt(const std::string& user, const std::string& peer) {
  failures_.Take({HostOfPeer(peer), user}, {kFailuresPerSecond, kFailureBurst}, -1,
                 hashing_.clock().Now());
}

void PasswordChecker::Check(const std::string& user, const std::string& password,
                            const std::string& peer, Executor& executor, Done done) {
  Attempt attempt{user, peer, CredentialFor(user, v1::SCRAM_MECHANISM_UNSPECIFIED), ""};
  const std::string stored_key = attempt.credential.stored_key();
  attempt.digest =
      ScramHmac(kDigestHash, digest_key_,
                absl::StrCat(user.size(), " ", user, stored_key.size(), " ", stored_key, password));
  Waiter waiter{&executor, std::move(done)};
  MutexLock lock(mutex_);
  const std::optional<absl::Status> known = Start(attempt, password, waiter);
  lock.Unlock();
  if (known) waiter.done(known->ok() ? absl::StatusOr<std::string>(stored_key) : *known);
}

std::optional<absl::Status> PasswordChecker::Start(const Attempt& attempt,
                                                   const std::string& password, Waiter& waiter) {
  if (accepted_.contains(attempt.digest + attempt.peer)) return absl::OkStatus();
  const auto running = waiting_.find(attempt.digest);
  if (running != waiting_.end() && running->second.size() < kMaxWaitersOfCheck) {
    running->second.push_back(std::move(waiter));
    return std::nullopt;
  }
  // The limits are checked before the cache of correct passwords. Otherwise a client that has
  // reached a limit could still tell a right guess from a wrong one.
  const std::string host = HostOfPeer(attempt.peer);
  if (running != waiting_.end() || waiting_.size() >= kMaxChecks ||
      waiting_hosts_.count(host) >= kMaxChecksOfHost) {
    return MakeError(v1::OVERLOADED, "the node is checking too many passwords; try again");
  }
  if (absl::Status allowed = BeginAttempt(attempt.user, attempt.peer); !allowed.ok())
    return allowed;
  if (accepted_.contains(attempt.digest)) {
    Remember(attempt);
    return absl::OkStatus();
  }
  waiting_[attempt.digest].push_back(std::move(waiter));
  waiting_hosts_.insert(host);
  hashing_.Post(
      [this, attempt, password] { Finish(attempt, IsPasswordOf(attempt.credential, password)); });
  return std::nullopt;
}

void PasswordChecker::Remember(const Attempt& attempt) {
  EndGoodAttempt(attempt.user, attempt.peer);
  if (accepted_.size() >= kMaxRememberedPasswords) accepted_.clear();
  accepted_.insert({attempt.digest, attempt.digest + attempt.peer});
}

void PasswordChecker::Finish(const Attempt& attempt, bool is_right) {
  MutexLock lock(mutex_);
  if (is_right) Remember(attempt);
  waiting_hosts_.erase(waiting_hosts_.find(HostOfPeer(attempt.peer)));
  std::vector<Waiter> waiters = std::move(waiting_.extract(attempt.digest).mapped());
  lock.Unlock();
  const auto result =
      is_right ? absl::StatusOr<std::string>(attempt.credential.stored_key()) : WrongPassword();
  for (Waiter& waiter : waiters) {
    waiter.executor->Post([done = std::move(waiter.done), result]() mutable { done(result); });
  }
}

}  // namespace conclave::security
