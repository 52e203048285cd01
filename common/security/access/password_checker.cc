#include "common/security/access/password_checker.h"

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/data/config/ip_address.h"
#include "common/security/scram/scram_keys.h"

namespace conclave::security {
namespace {

constexpr Duration kPasswordMemory = Duration::Seconds(600);
constexpr size_t kMaxPasswordsInPeriod = 100'000;
constexpr size_t kMaxWaitersOfCheck = 1000;
constexpr v1::ScramMechanism kDigestHash = v1::SCRAM_MECHANISM_SHA_256;

// Returns the user's credential for a mechanism, or the newest one if that is unspecified.
const v1::ScramCredential* FindCredential(const v1::User* user, v1::ScramMechanism mechanism) {
  for (int i = user == nullptr ? 0 : user->credentials_size(); i-- > 0;) {
    if (mechanism == v1::SCRAM_MECHANISM_UNSPECIFIED ||
        user->credentials(i).mechanism() == mechanism)
      return &user->credentials(i);
  }
  return nullptr;
}

// Returns a false credential for an unknown user, so that clients cannot find out which users
// exist. It resembles the credential of a user that the name selects, so every number of iterations
// occurs among unknown users, too. The secret key of the first user makes that choice and the salt
// unpredictable, and the same on all nodes.
v1::ScramCredential DecoyFor(const UserSet& users, const std::string& user,
                             v1::ScramMechanism mechanism) {
  v1::ScramCredential model;
  model.set_iterations(8192);
  model.set_salt(std::string(24, 's'));
  std::string secret;
  if (const auto& all = users.users(); !all.empty()) {
    secret = all.begin()->second.credentials().rbegin()->server_key();
    const size_t choice = std::hash<std::string>()(ScramHmac(kDigestHash, secret, "model " + user));
    const v1::User& chosen =
        std::next(all.begin(), static_cast<std::ptrdiff_t>(choice % all.size()))->second;
    const v1::ScramCredential* similar = FindCredential(&chosen, mechanism);
    model = similar != nullptr ? *similar : *chosen.credentials().rbegin();
  }
  v1::ScramCredential decoy;
  decoy.set_mechanism(mechanism == v1::SCRAM_MECHANISM_UNSPECIFIED ? model.mechanism() : mechanism);
  decoy.set_iterations(model.iterations());
  decoy.set_salt(ScramHmac(v1::SCRAM_MECHANISM_SHA_512, secret,
                           absl::StrCat("decoy ", static_cast<int>(mechanism), " ", user))
                     .substr(0, model.salt().size()));
  return decoy;
}

}  // namespace

PasswordChecker::PasswordChecker(const PolicyStore& policy, Executor& hashing)
    : policy_(policy),
      hashing_(hashing),
      digest_key_(SecretRandomBytes(32)),
      accepted_(kPasswordMemory, kMaxPasswordsInPeriod) {}

absl::Status PasswordChecker::WrongPassword() {
  return MakeError(v1::AUTHENTICATION_FAILED, "the user name or the password is wrong");
}

v1::ScramCredential PasswordChecker::CredentialFor(const std::string& user,
                                                   v1::ScramMechanism mechanism) const {
  const SecurityMetadata security = policy_.Get();
  const v1::ScramCredential* found = FindCredential(security.users->Find(user), mechanism);
  // The first reply of SCRAM must take equally long for all names. Other logins hash the password,
  // which takes much longer than a decoy.
  if (found != nullptr && mechanism == v1::SCRAM_MECHANISM_UNSPECIFIED) return *found;
  const v1::ScramCredential decoy = DecoyFor(*security.users, user, mechanism);
  return found != nullptr ? *found : decoy;
}

absl::StatusOr<Duration> PasswordChecker::BeginAttempt(const std::string& user,
                                                       const std::string& peer) {
  const Duration debt = failures_.Take(
      {HostOfPeer(peer), user}, {kFailuresPerSecond, kFailureBurst}, 1, hashing_.clock().Now());
  if (debt <= kLongestDelay) return debt;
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
  const MonotonicTime now = hashing_.clock().Now();
  if (!attempt.has_waited) {
    if (accepted_.Use(attempt.connection(), now) &&
        accepted_.Use(attempt.digest + attempt.peer, now))
      return absl::OkStatus();
    // An attacker may reuse the address and port of an earlier login. After one wrong password,
    // that connection is therefore rate-limited like any other.
    accepted_.Remove(attempt.connection());
  }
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
  const absl::StatusOr<Duration> delay =
      attempt.has_waited ? Duration() : BeginAttempt(attempt.user, attempt.peer);
  if (!delay.ok()) return delay.status();
  if (*delay > Duration()) {
    StartAfter(*delay, attempt, password, std::move(waiter));
    return std::nullopt;
  }
  if (accepted_.Use(attempt.digest, now)) {
    Remember(attempt);
    return absl::OkStatus();
  }
  waiting_[attempt.digest].push_back(std::move(waiter));
  waiting_hosts_.insert(host);
  hashing_.Post(
      [this, attempt, password] { Finish(attempt, IsPasswordOf(attempt.credential, password)); });
  return std::nullopt;
}

void PasswordChecker::StartAfter(Duration delay, Attempt attempt, std::string password,
                                 Waiter waiter) {
  attempt.has_waited = true;
  hashing_.PostAfter(delay, [this, attempt, password, waiter = std::move(waiter)]() mutable {
    MutexLock lock(mutex_);
    const std::optional<absl::Status> known = Start(attempt, password, waiter);
    lock.Unlock();
    if (!known) return;
    const auto result =
        known->ok() ? absl::StatusOr<std::string>(attempt.credential.stored_key()) : *known;
    waiter.executor->Post([done = std::move(waiter.done), result]() mutable { done(result); });
  });
}

void PasswordChecker::Remember(const Attempt& attempt) {
  EndGoodAttempt(attempt.user, attempt.peer);
  const MonotonicTime now = hashing_.clock().Now();
  accepted_.Add(attempt.digest, now);
  accepted_.Add(attempt.digest + attempt.peer, now);
  accepted_.Add(attempt.connection(), now);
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
