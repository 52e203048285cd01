#include "tools/cli/apply/acl_table.h"

#include <map>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/base/error/status_macros.h"
#include "common/data/metadata/acl.h"
#include "tools/cli/security/acl_options.h"
#include "tools/cli/security/user_name.h"

namespace conclave::tools {
namespace {

constexpr std::pair<const char*, std::vector<std::string> AclOptions::*> kAclLists[] = {
    {"user", &AclOptions::users},
    {"principal", &AclOptions::principals},
    {"role", &AclOptions::roles},
    {"token-group", &AclOptions::token_groups},
    {"host", &AclOptions::hosts},
    {"operation", &AclOptions::operations},
    {"topic", &AclOptions::topics},
    {"topic-prefix", &AclOptions::topic_prefixes},
    {"group", &AclOptions::groups},
    {"group-prefix", &AclOptions::group_prefixes},
    {"transactional-id", &AclOptions::transactional_ids},
    {"transactional-id-prefix", &AclOptions::transactional_id_prefixes}};

constexpr std::pair<const char*, bool AclOptions::*> kAclFlags[] = {
    {"deny", &AclOptions::deny},
    {"producer", &AclOptions::producer},
    {"consumer", &AclOptions::consumer},
    {"admin", &AclOptions::admin},
    {"cluster", &AclOptions::cluster}};

// Returns why the names of the options are probably a mistake; empty if they are not.
std::string NameProblem(const AclOptions& options) {
  for (const std::string& user : options.users) {
    const std::string problem = UserName(/*is_for_acls=*/true).check(user);
    if (!problem.empty()) return absl::StrCat("user \"", user, "\": ", problem);
  }
  for (const auto* names : {&options.roles, &options.token_groups}) {
    for (const std::string& name : *names) {
      const std::string problem = RoleOrGroupName().check(name);
      if (!problem.empty()) return absl::StrCat("\"", name, "\": ", problem);
    }
  }
  for (const auto* names : {&options.topics, &options.topic_prefixes}) {
    for (const std::string& name : *names) {
      if (name.find('*') == std::string::npos || (name == "*" && names == &options.topics))
        continue;
      return absl::StrCat("\"", name,
                          "\" matches no topic; write topic = \"*\" for all topics, or "
                          "topic-prefix without '*' for the start of a name");
    }
  }
  return "";
}

absl::StatusOr<std::vector<v1::Acl>> ReadUsualForm(const FileTable& table) {
  AclOptions options;
  std::vector<std::string> keys;
  for (const auto& [key, member] : kAclLists) {
    keys.push_back(key);
    ASSIGN_OR_RETURN(options.*member, table.Texts(key));
  }
  for (const auto& [key, member] : kAclFlags) {
    keys.push_back(key);
    ASSIGN_OR_RETURN(options.*member, table.Flag(key));
  }
  RETURN_IF_ERROR(table.CheckKeys(keys));
  if (const std::string problem = NameProblem(options); !problem.empty()) {
    return table.Error(problem);
  }
  auto acls = options.ToAcls();
  if (acls.ok()) return acls;
  return table.Error(
      absl::StrCat(acls.status().message(),
                   " (the keys of [[acl]] are the options of 'acl create' without --)"));
}

// Returns the value from 1 to `greatest` that has this name; 0 if there is none.
template <class Enum>
Enum EnumByName(const std::string& name, Enum greatest, std::string (*name_of)(Enum)) {
  for (int number = 1; number <= greatest; ++number) {
    if (name_of(static_cast<Enum>(number)) == name) return static_cast<Enum>(number);
  }
  return Enum();
}

absl::StatusOr<std::vector<v1::Acl>> ReadExactForm(const FileTable& table) {
  RETURN_IF_ERROR(table.CheckKeys(
      {"principal", "host", "deny", "resource-type", "name", "prefixed", "operation"}));
  ASSIGN_OR_RETURN(const auto principal, table.Text("principal"));
  ASSIGN_OR_RETURN(const auto host, table.Text("host"));
  ASSIGN_OR_RETURN(const bool deny, table.Flag("deny"));
  ASSIGN_OR_RETURN(const auto type, table.Text("resource-type"));
  ASSIGN_OR_RETURN(const auto name, table.Text("name"));
  ASSIGN_OR_RETURN(const bool prefixed, table.Flag("prefixed"));
  ASSIGN_OR_RETURN(const auto operations, table.Texts("operation"));
  if (operations.empty()) return table.Error("this ACL has no operation; add the key operation");
  std::vector<v1::Acl> acls;
  for (const std::string& operation : operations) {
    v1::Acl& acl = acls.emplace_back();
    acl.set_principal(principal.value_or(""));
    acl.set_host(host.value_or("*"));
    acl.set_deny(deny);
    acl.set_resource_type(EnumByName(*type, v1::ResourceType_MAX, &ResourceTypeName));
    acl.set_name(name.value_or(""));
    acl.set_prefixed(prefixed);
    acl.set_operation(EnumByName(operation, v1::AclOperation_MAX, &OperationName));
    if (const absl::Status valid = CheckAcl(acl); !valid.ok()) {
      return table.Error(std::string(valid.message()));
    }
  }
  return acls;
}

std::string UsualFormLines(const v1::Acl& acl) {
  const std::string user(UserNameIn(acl.principal()));
  const bool is_plain =
      user.find(',') == std::string::npos && UserName(/*is_for_acls=*/true).check(user).empty();
  const std::string who =
      is_plain ? "user = " + TomlString(user) : "principal = " + TomlString(acl.principal());
  if (acl.resource_type() == v1::RESOURCE_TYPE_CLUSTER) return who + "\ncluster = true\n";
  return absl::StrCat(who, "\n", ResourceTypeName(acl.resource_type()),
                      acl.prefixed() ? "-prefix" : "", " = ", TomlString(acl.name()), "\n");
}

std::string ExactFormLines(const v1::Acl& acl) {
  return absl::StrCat("principal = ", TomlString(acl.principal()),
                      "\nresource-type = ", TomlString(ResourceTypeName(acl.resource_type())),
                      "\nname = ", TomlString(acl.name()), "\n",
                      acl.prefixed() ? "prefixed = true\n" : "");
}

// Returns the lines of the ACL's table without the operation. It uses the usual form if that form
// can be read again.
std::string LinesWithoutOperation(const v1::Acl& acl) {
  const std::string rest =
      absl::StrCat(acl.host() == "*" ? "" : "host = " + TomlString(acl.host()) + "\n",
                   acl.deny() ? "deny = true\n" : "");
  const std::string usual = UsualFormLines(acl) + rest;
  const auto table =
      FileTable::Parse(usual + "operation = " + TomlString(OperationName(acl.operation())), "");
  return table.ok() && ReadUsualForm(*table).ok() ? usual : ExactFormLines(acl) + rest;
}

}  // namespace

absl::StatusOr<std::vector<v1::Acl>> AclsFromTable(const FileTable& table) {
  return table.Has("resource-type") ? ReadExactForm(table) : ReadUsualForm(table);
}

std::string AclsToToml(const std::vector<v1::Acl>& acls) {
  std::map<std::string, std::set<std::string>> operations_by_lines;
  for (const v1::Acl& acl : acls) {
    operations_by_lines[LinesWithoutOperation(acl)].insert(
        TomlString(OperationName(acl.operation())));
  }
  std::string text;
  for (const auto& [lines, operations] : operations_by_lines) {
    absl::StrAppend(&text, "\n[[acl]]\n", lines, "operation = [", absl::StrJoin(operations, ", "),
                    "]\n");
  }
  return text;
}

}  // namespace conclave::tools
