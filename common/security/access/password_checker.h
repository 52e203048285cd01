#ifndef CONCLAVE_COMMON_SECURITY_ACCESS_PASSWORD_CHECKER_H_
#define CONCLAVE_COMMON_SECURITY_ACCESS_PASSWORD_CHECKER_H_

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/mutex.h"
#include "common/security/access/policy_store.h"
#include "common/security/access/rate_buckets.h"
#include "common/security/access/recent_keys.h"
#include "conclave/v1/security_types.pb.h"

namespace conclave::security {

// Checks passwords, and limits how fast a client can guess them. Hashing a password takes
// milliseconds, so it runs on an executor of its own, and a good result is remembered. An unknown
// user and a wrong password give the same error after the same work. Thread-safe.
class PasswordChecker {
 public:
  // The limits for wrong passwords from one address for one user: a first burst, and then a rate
  // per second. The user can still log in from other addresses, and keeps the connections that have
  // logged in.
  static constexpr double kFailureBurst = 20;
  static constexpr double kFailuresPerSecond = 2;
  // The longest delay of a login attempt above kFailuresPerSecond. A correct password is delayed,
  // too. Otherwise the delay itself would reveal a wrong guess, and an attacker would not need to
  // wait.
  static constexpr Duration kLongestDelay = Duration::Seconds(5);
  // The maximum number of distinct passwords that wait to be hashed: per client host, and in total.
  static constexpr size_t kMaxChecksOfHost = 32;
  static constexpr size_t kMaxChecks = 512;

  // Receives the SCRAM StoredKey of the password. Errors: AUTHENTICATION_FAILED, and OVERLOADED.
  using Done = absl::AnyInvocable<void(absl::StatusOr<std::string>)>;

  // The references must outlive this object, and `hashing` must stop before it is destroyed.
  PasswordChecker(const PolicyStore& policy, Executor& hashing);

  // Verifies a user's password. `done` is called before this returns, or later on `executor`.
  void Check(const std::string& user, const std::string& password, const std::string& peer,
             Executor& executor, Done done);

  // Returns the user's credential for a mechanism, or the newest one if that is unspecified. If
  // there is none, returns a fake credential that no password matches, and that looks the same on
  // every broker.
  v1::ScramCredential CredentialFor(const std::string& user, v1::ScramMechanism mechanism) const;
  // Starts a login attempt, which counts as failed until it succeeds. Returns how long the caller
  // must wait before it checks the password. Returns OVERLOADED if too many attempts are waiting.
  // Call EndGoodAttempt() if the attempt succeeds.
  absl::StatusOr<Duration> BeginAttempt(const std::string& user, const std::string& peer);
  void EndGoodAttempt(const std::string& user, const std::string& peer);

  static absl::Status WrongPassword();

 private:
  struct Waiter {
    Executor* executor;
    Done done;
  };
  struct Attempt {
    std::string user;
    std::string peer;
    v1::ScramCredential credential;
    // A hash of the credential and the password. It does not reveal the password.
    std::string digest;
    // True if the attempt has been counted, and its rate-limit delay has passed.
    bool has_waited = false;

    std::string connection() const { return peer + " " + user; }
  };

  // Starts to verify a password. Returns the result if it is known at once. Otherwise stores
  // `waiter`, which gets the result later.
  std::optional<absl::Status> Start(const Attempt& attempt, const std::string& password,
                                    Waiter& waiter) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void StartAfter(Duration delay, Attempt attempt, std::string password, Waiter waiter);
  void Finish(const Attempt& attempt, bool is_right);
  void Remember(const Attempt& attempt) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  const PolicyStore& policy_;
  Executor& hashing_;
  const std::string digest_key_;
  RateBuckets<std::pair<std::string, std::string>> failures_;
  Mutex mutex_;
  // The digests of correct passwords. The set has one entry for each digest, and one for each pair
  // of a digest and a connection that has sent the password. It also has the Attempt::connection()
  // of each connection whose last password was correct.
  RecentKeys accepted_ ABSL_GUARDED_BY(mutex_);
  std::map<std::string, std::vector<Waiter>> waiting_ ABSL_GUARDED_BY(mutex_);
  std::multiset<std::string> waiting_hosts_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace conclave::security

#endif  // CONCLAVE_COMMON_SECURITY_ACCESS_PASSWORD_CHECKER_H_
