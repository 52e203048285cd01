#include "tools/cli/security/acl_options.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/strip.h"
#include "client/admin/security_requests.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/metadata/acl.h"
#include "tools/cli/base/shell_word.h"

namespace conclave::tools {
namespace {

using Words = std::vector<std::string>;

absl::Status WrongOptions(const std::string& why) { return MakeError(v1::INVALID_REQUEST, why); }

v1::AclOperation OperationOf(const std::string& word) {
  for (int number = v1::AclOperation_MIN; number <= v1::AclOperation_MAX; ++number) {
    const auto operation = static_cast<v1::AclOperation>(number);
    if (OperationName(operation) == word) return operation;
  }
  return v1::ACL_OPERATION_UNSPECIFIED;
}

// Returns the operations that have a meaning for a type of resource, as in kafka-acls.sh.
Words OperationsOn(v1::ResourceType type) {
  switch (type) {
    case v1::RESOURCE_TYPE_TOPIC:
      return {"all",          "read",  "write",    "create",
              "delete",       "alter", "describe", "describe-configs",
              "alter-configs"};
    case v1::RESOURCE_TYPE_GROUP:
      return {"all", "read", "delete", "describe", "describe-configs", "alter-configs"};
    case v1::RESOURCE_TYPE_CLUSTER:
      return {"all",           "create",          "alter",
              "describe",      "cluster-action",  "describe-configs",
              "alter-configs", "idempotent-write"};
    default:
      return {"all", "write", "describe"};
  }
}

// Returns ACLs in which only the resource is set.
std::vector<v1::Acl> ResourcesOf(const AclOptions& options) {
  std::vector<v1::Acl> resources;
  const auto add = [&](v1::ResourceType type, const Words& names, bool prefixed) {
    for (const std::string& name : names) {
      v1::Acl& resource = resources.emplace_back();
      resource.set_resource_type(type);
      resource.set_name(name);
      resource.set_prefixed(prefixed);
    }
  };
  add(v1::RESOURCE_TYPE_TOPIC, options.topics, false);
  add(v1::RESOURCE_TYPE_TOPIC, options.topic_prefixes, true);
  add(v1::RESOURCE_TYPE_GROUP, options.groups, false);
  add(v1::RESOURCE_TYPE_GROUP, options.group_prefixes, true);
  add(v1::RESOURCE_TYPE_TRANSACTIONAL_ID, options.transactional_ids, false);
  add(v1::RESOURCE_TYPE_TRANSACTIONAL_ID, options.transactional_id_prefixes, true);
  if (options.cluster) add(v1::RESOURCE_TYPE_CLUSTER, {std::string(kClusterResource)}, false);
  return resources;
}

Words PrincipalsOf(const AclOptions& options) {
  Words principals = options.principals;
  for (const std::string& user : options.users) principals.push_back("User:" + user);
  for (const std::string& role : options.roles) principals.push_back("Role:" + role);
  for (const std::string& group : options.token_groups) principals.push_back("Group:" + group);
  return principals;
}

// Returns the operations that the options name for a type of resource.
absl::StatusOr<Words> OperationsFor(const AclOptions& options, v1::ResourceType type) {
  const Words possible = OperationsOn(type);
  Words words = options.operations;
  for (const std::string& word : words) {
    if (std::ranges::find(possible, word) != possible.end()) continue;
    return WrongOptions(absl::StrCat("the operation ", word, " does not apply to --",
                                     ResourceTypeName(type), "; use ",
                                     absl::StrJoin(possible, ", ")));
  }
  const auto add = [&](bool applies, const Words& more) {
    if (applies) words.insert(words.end(), more.begin(), more.end());
  };
  add(options.producer && type == v1::RESOURCE_TYPE_TOPIC, {"write", "describe", "create"});
  add(options.producer && type == v1::RESOURCE_TYPE_TRANSACTIONAL_ID, {"write", "describe"});
  add(options.consumer && type == v1::RESOURCE_TYPE_TOPIC, {"read", "describe"});
  add(options.consumer && type == v1::RESOURCE_TYPE_GROUP, {"read"});
  if (!words.empty()) return words;
  return WrongOptions(
      absl::StrCat("no operation is named for --", ResourceTypeName(type), "; add --operation",
                   options.producer || options.consumer ? " in a command of its own"
                                                        : ", --producer or --consumer"));
}

// Returns ACLs in which only the resource and the operation count.
absl::StatusOr<std::vector<v1::Acl>> PermissionsOf(const AclOptions& options) {
  const std::vector<v1::Acl> resources = ResourcesOf(options);
  if (options.admin) {
    if (resources.empty() && options.operations.empty() && !options.producer && !options.consumer) {
      return client::AclsForEverything("");
    }
    return WrongOptions("--admin stands for all operations on all resources; name none of them");
  }
  if ((options.producer || options.consumer) && options.topics.empty() &&
      options.topic_prefixes.empty()) {
    return WrongOptions("--producer and --consumer need --topic or --topic-prefix");
  }
  if (options.consumer && options.groups.empty() && options.group_prefixes.empty()) {
    return WrongOptions(
        "--consumer needs --group or --group-prefix. For a consumer without a group, use "
        "--operation read");
  }
  if (resources.empty())
    return WrongOptions("name a resource, such as --topic, --group or --cluster");
  std::vector<v1::Acl> permissions;
  for (const v1::Acl& resource : resources) {
    ASSIGN_OR_RETURN(const Words words, OperationsFor(options, resource.resource_type()));
    for (const std::string& word : words) {
      permissions.emplace_back(resource).set_operation(OperationOf(word));
    }
  }
  return permissions;
}

// A list with commas would become one name that matches nothing, which is dangerous with --deny.
absl::Status CheckSingleNames(const AclOptions& options) {
  for (const Words* names : {&options.users, &options.roles, &options.token_groups, &options.topics,
                             &options.topic_prefixes}) {
    const bool is_topic = names == &options.topics || names == &options.topic_prefixes;
    for (const std::string& name : *names) {
      if (name.find(',') == std::string::npos) continue;
      return WrongOptions(
          absl::StrCat("\"", name, "\" has a comma; repeat the option for each name",
                       !is_topic ? ". If the comma is part of the name, use --principal" : ""));
    }
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<std::vector<v1::Acl>> AclOptions::ToAcls() const {
  if (PrincipalsOf(*this).empty())
    return WrongOptions("name a user with --user, or use --role or --token-group");
  RETURN_IF_ERROR(CheckSingleNames(*this));
  ASSIGN_OR_RETURN(const auto permissions, PermissionsOf(*this));
  std::vector<v1::Acl> acls;
  std::set<std::string> seen;
  for (const std::string& principal : PrincipalsOf(*this)) {
    for (const std::string& host : hosts.empty() ? Words{"*"} : hosts) {
      for (v1::Acl acl : permissions) {
        acl.set_principal(principal);
        acl.set_host(host);
        acl.set_deny(deny);
        RETURN_IF_ERROR(CheckAcl(acl));
        if (seen.insert(acl.SerializeAsString()).second) acls.push_back(std::move(acl));
      }
    }
  }
  return acls;
}

std::vector<v1::AclFilter> AclOptions::ToFilters(bool also_wider) const {
  std::vector<v1::AclFilter> by_resource;
  for (const v1::Acl& resource : ResourcesOf(*this)) {
    v1::AclFilter& filter = by_resource.emplace_back();
    filter.set_resource_type(resource.resource_type());
    filter.set_name(resource.name());
    filter.set_pattern(also_wider ? v1::AclFilter::MATCH : v1::AclFilter::LITERAL);
    if (resource.prefixed()) filter.set_pattern(v1::AclFilter::PREFIXED);
  }
  if (by_resource.empty()) by_resource.emplace_back();
  Words names = PrincipalsOf(*this);
  if (names.empty()) return by_resource;
  if (also_wider) names.push_back("User:*");
  std::vector<v1::AclFilter> filters;
  for (const std::string& principal : names) {
    for (const v1::AclFilter& filter : by_resource)
      filters.emplace_back(filter).set_principal(principal);
  }
  return filters;
}

v1::AclFilter FilterFor(const v1::Acl& acl) {
  v1::AclFilter filter;
  filter.set_resource_type(acl.resource_type());
  filter.set_name(acl.name());
  filter.set_pattern(acl.prefixed() ? v1::AclFilter::PREFIXED : v1::AclFilter::LITERAL);
  filter.set_principal(acl.principal());
  filter.set_host(acl.host());
  filter.set_operation(acl.operation());
  filter.set_deny(acl.deny());
  return filter;
}

std::string OptionsFor(const v1::Acl& acl) {
  absl::string_view name = acl.principal();
  std::string text = absl::ConsumePrefix(&name, "User:") ? "--user " : "--principal ";
  absl::StrAppend(&text, ShellWord(std::string(name)), acl.deny() ? " --deny" : "");
  if (acl.host() != "*") absl::StrAppend(&text, " --host ", ShellWord(acl.host()));
  absl::StrAppend(&text, " --operation ", OperationName(acl.operation()), " --",
                  ResourceTypeName(acl.resource_type()));
  if (acl.resource_type() == v1::RESOURCE_TYPE_CLUSTER) return text;
  return absl::StrCat(text, acl.prefixed() ? "-prefix " : " ", ShellWord(acl.name()));
}

std::vector<std::string> OperationWords() {
  Words words;
  for (int number = v1::ACL_OPERATION_ALL; number <= v1::AclOperation_MAX; ++number) {
    words.push_back(OperationName(static_cast<v1::AclOperation>(number)));
  }
  return words;
}

}  // namespace conclave::tools
