#include "common/data/metadata/user_set.h"

#include <algorithm>

#include "common/base/error/error.h"
#include "common/data/metadata/acl.h"

namespace conclave {

absl::Status CheckScramParameters(v1::ScramMechanism mechanism, int iterations,
                                  const std::string& salt) {
  if (mechanism != v1::SCRAM_MECHANISM_SHA_256 && mechanism != v1::SCRAM_MECHANISM_SHA_512) {
    return MakeError(v1::UNACCEPTABLE_CREDENTIAL,
                     "the mechanism must be SCRAM-SHA-256 or SCRAM-SHA-512");
  }
  if (iterations >= 4096 && iterations <= 16384 && !salt.empty() && salt.size() <= 256)
    return absl::OkStatus();
  return MakeError(v1::UNACCEPTABLE_CREDENTIAL,
                   "a password needs 4096 to 16384 iterations, and a salt of 1 to 256 bytes");
}

void UserSet::Put(const v1::User& user) {
  if (user.credentials().empty()) {
    users_.erase(user.name());
  } else {
    users_[user.name()] = user;
  }
}

const v1::User* UserSet::Find(std::string_view name) const {
  const auto found = users_.find(name);
  return found == users_.end() ? nullptr : &found->second;
}

bool operator==(const UserSet& a, const UserSet& b) {
  return std::ranges::equal(a.users_, b.users_, [](const auto& left, const auto& right) {
    return left.second.SerializeAsString() == right.second.SerializeAsString();
  });
}

std::vector<std::string> MembershipsOf(const UserSet& users, std::string_view principal,
                                       std::span<const std::string> token_groups) {
  std::vector<std::string> memberships;
  if (const v1::User* user = users.Find(UserNameIn(principal))) {
    for (const std::string& role : user->roles())
      memberships.push_back(std::string(kRolePrefix) + role);
  }
  for (const std::string& group : token_groups)
    memberships.push_back(std::string(kTokenGroupPrefix) + group);
  return memberships;
}

}  // namespace conclave
