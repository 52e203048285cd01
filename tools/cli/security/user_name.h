#ifndef CONCLAVE_TOOLS_CLI_SECURITY_USER_NAME_H_
#define CONCLAVE_TOOLS_CLI_SECURITY_USER_NAME_H_

#include <string>

#include "common/data/metadata/acl.h"
#include "tools/cli/base/command_line.h"

namespace conclave::tools {

// Accepts the name of a user, without "User:". With `is_for_acls`, also accepts "*" and
// "ANONYMOUS".
inline ValueCheck UserName(bool is_for_acls = false) {
  return {[is_for_acls](const std::string& text) -> std::string {
    if (text.starts_with(kUserPrefix)) return "write the name without \"User:\"";
    if (text.starts_with(kRolePrefix) || text.starts_with(kTokenGroupPrefix))
      return "this is not a user. An ACL names a role with --role, and a group with --token-group";
    if (!is_for_acls && (text == "*" || text == "ANONYMOUS"))
      return "no user can have this name. For a quota of all users, use --default-user";
    if (text.starts_with(' ') || text.ends_with(' ')) return "the name begins or ends with a space";
    return std::string(CheckUserName(text).message());
  }};
}

// Accepts the name of a role or of a group in an OIDC token, without "Role:" or "Group:".
inline ValueCheck RoleOrGroupName() {
  return {[](const std::string& text) -> std::string {
    if (text.starts_with(kRolePrefix) || text.starts_with(kTokenGroupPrefix))
      return "write the name without \"Role:\" or \"Group:\"";
    if (text.starts_with(' ') || text.ends_with(' ')) return "the name begins or ends with a space";
    return std::string(CheckRoleName(text).message());
  }};
}

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_SECURITY_USER_NAME_H_
