#include <algorithm>
#include <functional>
#include <iostream>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/metadata/acl.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/security/acl_options.h"
#include "tools/cli/security/commands.h"
#include "tools/cli/security/user_name.h"
#include "tools/cli/session/admin_session.h"

namespace conclave::tools {
namespace {

using Acls = std::vector<v1::Acl>;

// The most filters that one DeleteAcls request may have.
constexpr size_t kMaxFilters = 1000;

struct AclArguments {
  AclOptions options;
  // The options of 'acl delete'.
  bool all = false;
  bool yes = false;
};

Json AclJson(const v1::Acl& acl) {
  return {{"principal", acl.principal()},
          {"host", acl.host()},
          {"permission", acl.deny() ? "deny" : "allow"},
          {"operation", OperationName(acl.operation())},
          {"resource_type", ResourceTypeName(acl.resource_type())},
          {"name", acl.name()},
          {"pattern", acl.prefixed() ? "prefixed" : "literal"}};
}

// `heading` says what has happened to the ACLs.
void PrintAcls(const Globals& globals, const std::string& heading, const Acls& acls) {
  Json json = Json::Array();
  std::vector<std::vector<std::string>> rows;
  for (const v1::Acl& acl : acls) {
    json.Add(AclJson(acl));
    rows.push_back({acl.principal(), acl.deny() ? "deny" : "allow", OperationName(acl.operation()),
                    ResourceTypeName(acl.resource_type()), acl.name(),
                    acl.prefixed() ? "prefixed" : "literal", acl.host()});
  }
  if (globals.json()) return PrintJson({{"acls", json}});
  PrintTable({heading, "PERMISSION", "OPERATION", "RESOURCE", "NAME", "PATTERN", "HOST"}, rows);
}

absl::StatusOr<Acls> FindAcls(AdminSession& session, const std::vector<v1::AclFilter>& filters) {
  Acls acls;
  std::set<std::string> seen;
  for (const v1::AclFilter& filter : filters) {
    v1::DescribeAclsRequest request;
    *request.mutable_filter() = filter;
    ASSIGN_OR_RETURN(const auto response,
                     session.Call(&client::AdminClient::DescribeAcls, request));
    for (const v1::Acl& acl : response.acls()) {
      if (seen.insert(acl.SerializeAsString()).second) acls.push_back(acl);
    }
  }
  return acls;
}

int ListAcls(const Globals& globals, AdminSession& session, AclOptions options) {
  if (!options.users.empty()) {
    const auto all = session.Call(&client::AdminClient::DescribeUsers, v1::DescribeUsersRequest());
    if (!all.ok()) return Report(all.status());
    for (const v1::User& user : all->users()) {
      if (std::ranges::count(options.users, user.name()) > 0)
        options.roles.insert(options.roles.end(), user.roles().begin(), user.roles().end());
    }
  }
  const auto acls = FindAcls(session, options.ToFilters(/*also_wider=*/true));
  if (!acls.ok()) return Report(acls.status());
  PrintAcls(globals, "PRINCIPAL", *acls);
  return kDone;
}

int AddAcls(const Globals& globals, AdminSession& session, const Acls& acls) {
  v1::CreateAclsRequest request;
  request.mutable_acls()->Add(acls.begin(), acls.end());
  const auto response = session.Call(&client::AdminClient::CreateAcls, std::move(request));
  if (!response.ok()) return Report(response.status());
  int exit_code = kDone;
  Acls added;
  for (size_t i = 0; i < std::min<size_t>(acls.size(), response->errors().size()); ++i) {
    const absl::Status status = StatusFromError(response->errors(static_cast<int>(i)));
    if (status.ok()) added.push_back(acls[i]);
    exit_code = std::max(exit_code, Report(status));
  }
  PrintAcls(globals, "ADDED FOR", added);
  return exit_code;
}

// Removes exactly these ACLs. Fails if one of them does not exist, because the user may then still
// have the permission.
int RemoveAcls(const Globals& globals, AdminSession& session, const Acls& acls) {
  int exit_code = kDone;
  Acls removed;
  for (size_t first = 0; first < acls.size(); first += kMaxFilters) {
    v1::DeleteAclsRequest request;
    for (size_t i = first; i < std::min(first + kMaxFilters, acls.size()); ++i) {
      *request.add_filters() = FilterFor(acls[i]);
    }
    const auto response = session.Call(&client::AdminClient::DeleteAcls, request);
    if (!response.ok()) {
      exit_code = Report(response.status());
      break;
    }
    for (const std::string& link : response->copying_links()) {
      std::cerr << "conclave: warning: link " << link
                << " has copied such an ACL, and may copy it again. Remove it at the source, too"
                << std::endl;
    }
    for (int i = 0; i < std::min(request.filters_size(), response->results_size()); ++i) {
      const auto& deleted = response->results(i).deleted();
      removed.insert(removed.end(), deleted.begin(), deleted.end());
      if (!deleted.empty()) continue;
      exit_code = Report(MakeError(v1::RESOURCE_NOT_FOUND, "there is no ACL ",
                                   OptionsFor(acls[first + static_cast<size_t>(i)]),
                                   "; see 'conclave acl list'"));
    }
  }
  if (globals.json() || !removed.empty()) PrintAcls(globals, "REMOVED FOR", removed);
  return exit_code;
}

int RemoveAllAcls(const Globals& globals, AdminSession& session, const AclArguments& arguments) {
  const auto acls = FindAcls(session, arguments.options.ToFilters(/*also_wider=*/false));
  if (!acls.ok()) return Report(acls.status());
  if (acls->empty()) {
    return Report(MakeError(v1::RESOURCE_NOT_FOUND, "no ACL matches; see 'conclave acl list'"));
  }
  if (arguments.yes) return RemoveAcls(globals, session, *acls);
  PrintAcls(globals, "WOULD REMOVE FOR", *acls);
  std::cerr << "conclave: nothing was removed. To remove these ACLs, add --yes" << std::endl;
  return kRefused;
}

// Returns the command that changes a denial; empty if the request is allowed.
std::string CommandToAllow(v1::Acl asked, const v1::ExplainAccessResponse& answer) {
  if (answer.allowed()) return "";
  if (answer.has_acl()) return "conclave acl delete " + OptionsFor(answer.acl());
  return "conclave acl create " + OptionsFor(asked);
}

void PrintExplanation(const v1::Acl& asked, const v1::ExplainAccessResponse& answer) {
  std::cout << (answer.allowed() ? "Allowed: " : "Denied: ") << Printable(OptionsFor(asked))
            << "\n  "
            << (answer.has_acl()
                    ? "This ACL decides: " + Printable(ToText(answer.acl()))
                    : "No ACL applies. The certificate of an administrator needs none.")
            << "\n";
  if (answer.allowed()) return;
  std::cout << (answer.has_acl() ? "  It wins over all ACLs that allow. To remove it: "
                                 : "  To allow it: ")
            << Printable(CommandToAllow(asked, answer)) << "\n";
}

int ExplainAccess(const Globals& globals, AdminSession& session, const Acls& requests,
                  const std::vector<std::string>& token_groups) {
  bool allowed = true;
  Json decisions = Json::Array();
  for (const v1::Acl& asked : requests) {
    v1::ExplainAccessRequest request;
    request.set_principal(asked.principal());
    request.mutable_token_groups()->Add(token_groups.begin(), token_groups.end());
    if (asked.host() != "*") request.set_host(asked.host());
    request.set_resource_type(asked.resource_type());
    request.set_name(asked.name());
    request.set_operation(asked.operation());
    const auto answer = session.Call(&client::AdminClient::ExplainAccess, request);
    if (!answer.ok()) return Report(answer.status());
    allowed = allowed && answer->allowed();
    if (!globals.json()) PrintExplanation(asked, *answer);
    decisions.Add({{"principal", asked.principal()},
                   {"operation", OperationName(asked.operation())},
                   {"resource_type", ResourceTypeName(asked.resource_type())},
                   {"name", asked.name()},
                   {"allowed", answer->allowed()},
                   {"acl", answer->has_acl() ? AclJson(answer->acl()) : Json()},
                   {"command", answer->allowed() ? Json() : Json(CommandToAllow(asked, *answer))}});
  }
  if (globals.json()) PrintJson({{"allowed", allowed}, {"decisions", decisions}});
  return allowed ? kDone : kRefused;
}

// --- Options

Option* AddNames(Command& command, const char* name, std::vector<std::string>& names,
                 const char* help) {
  return command.AddOption(name, names, absl::StrCat(help, " (repeatable)"))
      ->OneValuePerUse()
      ->Check(NotEmpty())
      ->Check(Utf8Text());
}

// No topic has a '*' in its name, so an ACL for "orders*" would match nothing.
ValueCheck NoPartialWildcard(bool is_prefix) {
  return {[is_prefix](const std::string& text) -> std::string {
    if (text.find('*') == std::string::npos || (text == "*" && !is_prefix)) return "";
    return "write --topic '*' for all topics, or --topic-prefix without '*' for the start of a "
           "name";
  }};
}

void AddResourceOptions(Command& command, AclOptions& options, bool with_prefixes) {
  AddNames(command, "--user", options.users, "Name of the user; '*' for all users")
      ->Check(UserName(/*is_for_acls=*/true));
  AddNames(command, "--principal", options.principals,
           "A principal in Kafka's form: User:NAME, Role:NAME or Group:NAME");
  AddNames(command, "--role", options.roles, "Name of a role; see 'conclave user add-role'")
      ->Check(RoleOrGroupName());
  AddNames(command, "--token-group", options.token_groups,
           "Name of a group of users in OIDC tokens")
      ->Check(RoleOrGroupName());
  Option* topic =
      AddNames(command, "--topic", options.topics, "Name of a topic; '*' for all topics")
          ->Suggest(Suggestion::kTopics);
  AddNames(command, "--group", options.groups, "Name of a consumer group; '*' for all groups")
      ->Suggest(Suggestion::kGroups);
  AddNames(command, "--transactional-id", options.transactional_ids,
           "A transactional id; '*' for all");
  command.AddFlag("--cluster", options.cluster, "The cluster itself");
  if (!with_prefixes) return;
  topic->Check(NoPartialWildcard(false));
  AddNames(command, "--topic-prefix", options.topic_prefixes,
           "All topics whose names start like this")
      ->Check(NoPartialWildcard(true));
  AddNames(command, "--group-prefix", options.group_prefixes,
           "All groups whose names start like this");
  AddNames(command, "--transactional-id-prefix", options.transactional_id_prefixes,
           "All transactional ids that start like this");
}

Option* AddOperationOption(Command& command, AclOptions& options) {
  return command
      .AddOption("--operation", options.operations, "Operations, separated by commas (repeatable)")
      ->OneValuePerUse()
      ->SplitAt(',')
      ->Transform([](std::string& text) {
        absl::AsciiStrToLower(&text);
        return std::string();
      })
      ->Check(OneOf(OperationWords()));
}

// Adds the options that say what an ACL allows or denies, and returns them.
std::vector<Option*> AddPermissionOptions(Command& command, AclOptions& options) {
  return {AddOperationOption(command, options),
          command.AddFlag("--producer", options.producer,
                          "The operations write, describe and create on the topics, and write and "
                          "describe on the transactional ids"),
          command.AddFlag("--consumer", options.consumer,
                          "The operations read and describe on the topics, and read on the groups"),
          command.AddFlag("--admin", options.admin, "All operations on all resources"),
          command.AddFlag("--deny", options.deny,
                          "An ACL that denies the operations. It wins over all that allow them"),
          AddNames(command, "--host", options.hosts,
                   "IP address of the client; by default all addresses")};
}

// Returns the function that runs `use` with the ACLs that the options name.
Run WithAcls(const Globals& globals, const AclOptions& options,
             std::function<int(const Globals&, AdminSession&, const Acls&)> use) {
  auto acls = options.ToAcls();
  if (!acls.ok()) throw WrongUsage(std::string(acls.status().message()));
  return [&globals, acls = *std::move(acls), use] {
    return WithSession(globals, [&](AdminSession& session) { return use(globals, session, acls); });
  };
}

// If the options name a user, their groups are those in the token of that user.
Run ExplainRun(const Globals& globals, AclOptions options) {
  std::vector<std::string> groups;
  if (!options.users.empty()) groups.swap(options.token_groups);
  return WithAcls(globals, options,
                  [groups](const Globals& all, AdminSession& session, const Acls& requests) {
                    return ExplainAccess(all, session, requests, groups);
                  });
}

void AddRemoveAclsCommand(Command& group, const std::shared_ptr<AclArguments>& arguments,
                          const Globals& globals, Run& run) {
  Command* remove = group.AddCommand(
      "delete", "Delete exactly the ACLs that 'acl create' creates with the same options");
  AddResourceOptions(*remove, arguments->options, /*with_prefixes=*/true);
  const std::vector<Option*> permissions = AddPermissionOptions(*remove, arguments->options);
  Option* all = remove->AddFlag(
      "--all", arguments->all,
      "Show all ACLs that have these users and resources, and remove them with --yes");
  for (const Option* permission : permissions) all->Excludes(permission);
  remove->AddFlag("--yes", arguments->yes, "Confirm the removal of --all")->Needs(all);
  remove->OnParsed([&globals, &run, arguments] {
    if (!arguments->all) {
      run = WithAcls(globals, arguments->options, RemoveAcls);
      return;
    }
    if (arguments->options.ToFilters(false).front().ByteSizeLong() == 0) {
      throw WrongUsage("--all needs a user or a resource");
    }
    run = [&globals, arguments] {
      return WithSession(globals, [&](AdminSession& session) {
        return RemoveAllAcls(globals, session, *arguments);
      });
    };
  });
}

}  // namespace

void AddAclCommands(Command& app, const Globals& globals, Run& run) {
  Command* group = app.AddGroup("acl", "Create, delete, list and explain the permissions of users");
  auto arguments = std::make_shared<AclArguments>();
  AclOptions& options = arguments->options;

  Command* add =
      group->AddCommand("create", "Allow or deny operations on topics, groups or the cluster");
  AddResourceOptions(*add, options, /*with_prefixes=*/true);
  AddPermissionOptions(*add, options);
  add->OnParsed(
      [&globals, &run, arguments] { run = WithAcls(globals, arguments->options, AddAcls); });

  AddRemoveAclsCommand(*group, arguments, globals, run);

  Command* list = group->AddCommand(
      "list", "List all ACLs, or those that apply to the given users and resources");
  AddResourceOptions(*list, options, /*with_prefixes=*/true);
  list->OnParsed([&globals, &run, arguments] {
    run = [&globals, arguments] {
      return WithSession(globals, [&](AdminSession& session) {
        return ListAcls(globals, session, arguments->options);
      });
    };
  });

  Command* explain =
      group->AddCommand("explain",
                        "Show whether a user may do something, and which ACL decides. The exit "
                        "code is 0 if it is allowed, and 1 if not");
  AddResourceOptions(*explain, options, /*with_prefixes=*/false);
  AddOperationOption(*explain, options)->Required();
  AddNames(*explain, "--host", options.hosts,
           "IP address of the client. Without it, only the ACLs for all addresses count");
  explain->Footer(
      "The answer includes the roles of the user. Add --token-group for each group in its "
      "token.\nA user who logs in with an administrator's certificate needs no ACLs.");
  explain->OnParsed([&globals, &run, arguments] { run = ExplainRun(globals, arguments->options); });
}

}  // namespace conclave::tools
