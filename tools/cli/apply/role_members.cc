#include "tools/cli/apply/role_members.h"

#include <algorithm>

#include "common/data/metadata/acl.h"

namespace conclave::tools {

bool MayAllowMore(const std::string& principal, const RoleMembers::Set& meant,
                  const RoleMembers::Set& actual, const std::set<std::string>& denying) {
  const std::string name = principal.substr(principal.find(':') + 1);
  const bool is_role = principal.starts_with(kRolePrefix);
  const auto is_further = [&](const auto& member) {
    return is_role && member.first == name && !meant.contains(member);
  };
  const auto lacks_denial = [&](const auto& member) {
    const auto& [role, user] = member;
    if (!denying.contains(role) || actual.contains(member)) return false;
    if (is_role) return actual.contains({name, user});
    // The token of any user may name a group.
    return !principal.starts_with(kUserPrefix) || name == "*" || name == user;
  };
  return std::ranges::any_of(actual, is_further) || std::ranges::any_of(meant, lacks_denial);
}

}  // namespace conclave::tools
