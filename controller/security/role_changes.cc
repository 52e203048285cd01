#include "controller/security/role_changes.h"

#include <map>
#include <set>
#include <string>
#include <utility>

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/metadata/acl.h"
#include "controller/core/base/batch_builder.h"

namespace conclave::controller {
namespace {

constexpr int kMaxRoleChanges = 1000;
constexpr size_t kMaxRolesOfUser = 100;

absl::Status ApplyRoleChange(const v1::RoleChange& change, v1::User& user) {
  RETURN_IF_ERROR(CheckRoleName(change.role()));
  std::set<std::string> roles(user.roles().begin(), user.roles().end());
  if (!change.remove()) {
    roles.insert(change.role());
  } else if (roles.erase(change.role()) == 0) {
    return MakeError(v1::RESOURCE_NOT_FOUND, "user ", user.name(), " does not have the role ",
                     change.role(), "; see 'conclave user list'");
  }
  if (roles.size() > kMaxRolesOfUser) {
    return MakeError(v1::POLICY_VIOLATION, "user ", user.name(), " can have at most ",
                     kMaxRolesOfUser, " roles; remove one first");
  }
  user.mutable_roles()->Assign(roles.begin(), roles.end());
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<Change<v1::AlterRolesResponse>> AlterRoles(const UserSet& users,
                                                          const v1::AlterRolesRequest& request,
                                                          Now now) {
  if (request.changes_size() > kMaxRoleChanges) {
    return MakeError(v1::INVALID_REQUEST, "one request can change at most ", kMaxRoleChanges,
                     " roles");
  }
  std::map<std::string, v1::User> changed;
  for (const v1::RoleChange& change : request.changes()) {
    RETURN_IF_ERROR(CheckUserName(change.user()));
    const v1::User* user = users.Find(change.user());
    if (user == nullptr) {
      return MakeError(
          v1::RESOURCE_NOT_FOUND, "user ", change.user(),
          " has no password, so it cannot have roles; 'conclave user create' creates the user");
    }
    RETURN_IF_ERROR(
        ApplyRoleChange(change, changed.try_emplace(user->name(), *user).first->second));
  }
  if (request.validate_only()) return Change<v1::AlterRolesResponse>();
  BatchBuilder builder(now.wall);
  for (auto& [name, user] : changed) {
    v1::MetadataRecord record;
    *record.mutable_user() = std::move(user);
    builder.Add(std::move(record));
  }
  return Change<v1::AlterRolesResponse>{builder.Take(), {}};
}

}  // namespace conclave::controller
