#ifndef CONCLAVE_TOOLS_CLI_APPLY_ROLE_MEMBERS_H_
#define CONCLAVE_TOOLS_CLI_APPLY_ROLE_MEMBERS_H_

#include <set>
#include <string>
#include <utility>

namespace conclave::tools {

// The members of all roles before and after a plan. Both sets are empty if the file has no roles.
struct RoleMembers {
  // Each pair has a role and one of its users.
  using Set = std::set<std::pair<std::string, std::string>>;

  Set current;
  Set wanted;
};

// Takes an ACL that allows something to `principal`, and that was written for the members `meant`.
// Returns true if it may allow more while the roles have the members `actual`: it then reaches a
// further user, or a user who lacks one of the `denying` roles.
bool MayAllowMore(const std::string& principal, const RoleMembers::Set& meant,
                  const RoleMembers::Set& actual, const std::set<std::string>& denying);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_APPLY_ROLE_MEMBERS_H_
