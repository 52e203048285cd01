#ifndef CONCLAVE_TOOLS_CLI_SECURITY_ACL_OPTIONS_H_
#define CONCLAVE_TOOLS_CLI_SECURITY_ACL_OPTIONS_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "conclave/v1/security.pb.h"

namespace conclave::tools {

// The options with which the commands of 'conclave acl' name ACLs. All errors are INVALID_REQUEST.
struct AclOptions {
  // User names, without the prefix "User:".
  std::vector<std::string> users = {};
  std::vector<std::string> principals = {};
  // The names of roles and of OIDC token groups, without the prefixes "Role:" and "Group:".
  std::vector<std::string> roles = {};
  std::vector<std::string> token_groups = {};
  // The client IP addresses to which the ACLs apply. Empty: all hosts.
  std::vector<std::string> hosts = {};
  bool deny = false;
  // The names of operations, from OperationWords().
  std::vector<std::string> operations = {};
  // The flags --producer, --consumer and --admin. Each flag stands for several operations.
  bool producer = false;
  bool consumer = false;
  bool admin = false;

  std::vector<std::string> topics = {};
  std::vector<std::string> topic_prefixes = {};
  std::vector<std::string> groups = {};
  std::vector<std::string> group_prefixes = {};
  std::vector<std::string> transactional_ids = {};
  std::vector<std::string> transactional_id_prefixes = {};
  bool cluster = false;

  // Returns the ACLs that the options name, each once. Fails unless they name a user, an operation
  // and a resource that fit together.
  absl::StatusOr<std::vector<v1::Acl>> ToAcls() const;

  // Returns filters for the ACLs of the users and the resources; options that are left out select
  // everything. With `also_wider`, the filters also select the ACLs that apply through a prefix,
  // "*" or "User:*".
  std::vector<v1::AclFilter> ToFilters(bool also_wider) const;
};

// Returns a filter that selects only this ACL.
v1::AclFilter FilterFor(const v1::Acl& acl);

// Returns the options that name this ACL, quoted for a shell.
std::string OptionsFor(const v1::Acl& acl);

// Returns the names of all operations, such as "describe-configs".
std::vector<std::string> OperationWords();

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_SECURITY_ACL_OPTIONS_H_
