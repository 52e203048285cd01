#ifndef CONCLAVE_COMMON_DATA_METADATA_USER_SET_H_
#define CONCLAVE_COMMON_DATA_METADATA_USER_SET_H_

#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "conclave/v1/security_types.pb.h"

namespace conclave {

// Returns UNACCEPTABLE_CREDENTIAL unless Kafka's clients would accept these parameters of SCRAM.
absl::Status CheckScramParameters(v1::ScramMechanism mechanism, int iterations,
                                  const std::string& salt);

// The users that have a password.
class UserSet {
 public:
  using Users = std::map<std::string, v1::User, std::less<>>;

  // Replaces the user. A user without credentials is removed.
  void Put(const v1::User& user);

  // Returns nullptr if there is no such user.
  const v1::User* Find(std::string_view name) const;
  const Users& users() const { return users_; }

  friend bool operator==(const UserSet& a, const UserSet& b);

 private:
  Users users_;
};

// Returns the principals of the roles of the user `principal`, and those of `token_groups`.
std::vector<std::string> MembershipsOf(const UserSet& users, std::string_view principal,
                                       std::span<const std::string> token_groups);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_METADATA_USER_SET_H_
