#include "controller/security/user_changes.h"

#include <map>
#include <set>
#include <string>
#include <utility>

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/metadata/acl.h"
#include "common/data/metadata/secrets.h"
#include "controller/core/base/batch_builder.h"

namespace conclave::controller {
namespace {

constexpr int kMaxUserChanges = 1000;
constexpr size_t kMaxUsers = 100'000;

absl::Status CheckNewPassword(const v1::NewPassword& password) {
  RETURN_IF_ERROR(
      CheckScramParameters(password.mechanism(), password.iterations(), password.salt()));
  const size_t bytes = password.mechanism() == v1::SCRAM_MECHANISM_SHA_256 ? 32 : 64;
  if (password.salted_password().size() == bytes) return absl::OkStatus();
  return MakeError(v1::UNACCEPTABLE_CREDENTIAL, "the salted password must have ", bytes, " bytes");
}

absl::Status CheckUserChange(const v1::UserChange& change) {
  const std::string& name = change.name();
  if (!CheckUserName(name).ok() || name == "*" || name == "ANONYMOUS" ||
      name.find(':') != std::string::npos) {
    return MakeError(v1::UNACCEPTABLE_CREDENTIAL,
                     "the name of a user must have 1 to 255 printable bytes without a colon, and "
                     "must not be * or ANONYMOUS");
  }
  std::set<int> mechanisms(change.remove().begin(), change.remove().end());
  for (const v1::NewPassword& password : change.set()) {
    RETURN_IF_ERROR(CheckNewPassword(password));
    mechanisms.insert(password.mechanism());
  }
  if (std::ssize(mechanisms) == change.remove_size() + change.set_size()) return absl::OkStatus();
  return MakeError(v1::DUPLICATE_RESOURCE, "the request changes a password of user ", name,
                   " twice");
}

// Returns false if the user has no password for the mechanism.
bool RemoveCredential(v1::User& user, int mechanism) {
  for (int i = 0; i < user.credentials_size(); ++i) {
    if (user.credentials(i).mechanism() != mechanism) continue;
    user.mutable_credentials()->DeleteSubrange(i, 1);
    return true;
  }
  return false;
}

absl::StatusOr<v1::User> ChangedUser(const UserSet& users, const v1::UserChange& change,
                                     const MakeCredential& make_credential) {
  RETURN_IF_ERROR(CheckUserChange(change));
  const v1::User* before = users.Find(change.name());
  if (before == nullptr && (change.remove_all() || !change.remove().empty())) {
    return MakeError(v1::RESOURCE_NOT_FOUND, "user ", change.name(),
                     " does not exist; see 'conclave user list'");
  }
  if (before == nullptr && users.users().size() >= kMaxUsers) {
    return MakeError(v1::POLICY_VIOLATION, "the cluster has ", kMaxUsers,
                     " users, which is the maximum");
  }
  v1::User user = before == nullptr ? v1::User() : *before;
  user.set_name(change.name());
  for (const int mechanism : change.remove()) {
    if (RemoveCredential(user, mechanism)) continue;
    return MakeError(v1::RESOURCE_NOT_FOUND, "user ", change.name(),
                     " has no password for this mechanism");
  }
  if (change.remove_all()) user.clear_credentials();
  for (const v1::NewPassword& password : change.set()) {
    RemoveCredential(user, password.mechanism());
    *user.add_credentials() = make_credential(password);
  }
  return user;
}

std::set<std::string> RolesWithDenials(const AclSet& acls) {
  std::set<std::string> roles;
  for (const v1::Acl& acl : acls.ToList()) {
    if (acl.deny() && acl.principal().starts_with(kRolePrefix))
      roles.insert(acl.principal().substr(kRolePrefix.size()));
  }
  return roles;
}

// The roles of a user end with its last password, but a certificate or a token may have its name.
absl::Status CheckKeepsDenials(const v1::User& user, const std::set<std::string>& denied_roles) {
  for (const std::string& role : user.roles()) {
    if (!user.credentials().empty() || !denied_roles.contains(role)) continue;
    return MakeError(
        v1::POLICY_VIOLATION, "the role ", role, " denies something to user ", user.name(),
        ". Without that role, a certificate or a token with this name would gain permissions. "
        "Deny the user itself if necessary, and run 'conclave user remove-role' first");
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<Change<v1::AlterUsersResponse>> AlterUsers(const UserSet& users, const AclSet& acls,
                                                          const v1::AlterUsersRequest& request,
                                                          const MakeCredential& make_credential,
                                                          Now now) {
  if (request.changes_size() > kMaxUserChanges) {
    return MakeError(v1::INVALID_REQUEST, "one request can change at most ", kMaxUserChanges,
                     " users");
  }
  std::map<std::string, int> mentions;
  for (const v1::UserChange& asked : request.changes()) ++mentions[asked.name()];
  const std::set<std::string> denied_roles = RolesWithDenials(acls);
  Change<v1::AlterUsersResponse> change;
  BatchBuilder builder(now.wall);
  for (const v1::UserChange& asked : request.changes()) {
    auto user =
        mentions[asked.name()] == 1
            ? ChangedUser(users, asked, make_credential)
            : MakeError(v1::DUPLICATE_RESOURCE, "the request has several changes for this user");
    const absl::Status result = user.ok() ? CheckKeepsDenials(*user, denied_roles) : user.status();
    *change.response.add_errors() = ErrorFromStatus(result);
    if (!result.ok()) continue;
    v1::MetadataRecord record;
    *record.mutable_user() = *std::move(user);
    builder.Add(std::move(record));
  }
  change.batches = builder.Take();
  return change;
}

v1::DescribeUsersResponse DescribeUsers(const UserSet& users) {
  v1::DescribeUsersResponse response;
  for (const auto& [name, user] : users.users()) *response.add_users() = user;
  ClearSecrets(response);
  return response;
}

}  // namespace conclave::controller
