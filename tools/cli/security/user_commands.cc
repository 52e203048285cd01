#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <iostream>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_join.h"
#include "client/admin/security_requests.h"
#include "client/config/secret_file.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/security/scram/scram_keys.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/security/commands.h"
#include "tools/cli/security/password_input.h"
#include "tools/cli/security/user_name.h"
#include "tools/cli/session/admin_session.h"
#include "tools/cluster/password_file.h"

namespace conclave::tools {
namespace {

struct UserArguments {
  std::string name;
  std::string password_file;
  std::string generated_file;
  std::string role;
};

absl::Status ChangeUser(AdminSession& session, v1::UserChange change) {
  v1::AlterUsersRequest request;
  *request.add_changes() = std::move(change);
  ASSIGN_OR_RETURN(const auto response,
                   session.Call(&client::AdminClient::AlterUsers, std::move(request)));
  return response.errors().empty() ? absl::OkStatus() : StatusFromError(response.errors(0));
}

// Checks that the user exists, or that it does not exist if it `is_new`.
absl::Status CheckUser(AdminSession& session, const std::string& name, bool is_new) {
  ASSIGN_OR_RETURN(const auto response,
                   session.Call(&client::AdminClient::DescribeUsers, v1::DescribeUsersRequest()));
  const bool exists = std::any_of(response.users().begin(), response.users().end(),
                                  [&](const v1::User& user) { return user.name() == name; });
  if (exists != is_new) return absl::OkStatus();
  if (exists) {
    return MakeError(v1::DUPLICATE_RESOURCE, "user ", name,
                     " exists already; 'conclave user passwd' changes its password");
  }
  return MakeError(v1::RESOURCE_NOT_FOUND, "there is no user ", name,
                   "; 'conclave user create' creates one");
}

absl::StatusOr<std::string> NewPasswordOf(const UserArguments& arguments) {
  if (!arguments.generated_file.empty()) return CreatePasswordFile(arguments.generated_file);
  client::WarnIfOthersCanRead(arguments.password_file);
  ASSIGN_OR_RETURN(auto password, arguments.password_file.empty()
                                      ? AskForPassword(STDIN_FILENO)
                                      : client::ReadSecret(arguments.password_file));
  RETURN_IF_ERROR(client::CheckNewPassword(password));
  return password;
}

int SetPassword(const Globals& globals, const UserArguments& arguments, bool is_new) {
  return WithSession(globals, [&](AdminSession& session) -> int {
    const absl::Status possible = CheckUser(session, arguments.name, is_new);
    if (!possible.ok()) return Report(possible);
    const auto password = NewPasswordOf(arguments);
    if (!password.ok()) return Report(password.status());
    const std::string& file = arguments.generated_file;
    const absl::Status changed =
        ChangeUser(session, client::PasswordChange(arguments.name, *password));
    if (!changed.ok()) {
      // If the outcome is unknown, the file may have the only copy of the user's password.
      if (!file.empty() && HasNoEffect(ErrorCodeOf(changed))) std::remove(file.c_str());
      return Report(changed);
    }
    if (globals.json()) {
      PrintJson({{"name", arguments.name}, {"password_file", file.empty() ? Json() : Json(file)}});
      return kDone;
    }
    std::cout << "user " << Printable(arguments.name)
              << (is_new ? " was created" : " has a new password")
              << (file.empty() ? "" : "; the password is in " + file) << std::endl;
    if (is_new)
      std::cout << "To give the user permissions, see 'conclave acl create --help'." << std::endl;
    return kDone;
  });
}

// Reports the ACLs that a removed user leaves behind, because a new user of that name gets them.
void ReportRemainingAcls(AdminSession& session, const std::string& name) {
  v1::DescribeAclsRequest request;
  request.mutable_filter()->set_principal("User:" + name);
  const auto response = session.Call(&client::AdminClient::DescribeAcls, std::move(request));
  if (response.ok() && response->acls().empty()) return;
  std::cerr << "conclave: the ACLs of " << Printable(name)
            << " still apply to certificates, tokens and new users with this name. To remove them, "
               "use 'conclave acl delete --all --user "
            << Printable(name) << "'" << std::endl;
}

int RemoveUser(const Globals& globals, const std::string& name) {
  return WithSession(globals, [&](AdminSession& session) -> int {
    v1::UserChange change;
    change.set_name(name);
    change.set_remove_all(true);
    const absl::Status removed = ChangeUser(session, std::move(change));
    if (!removed.ok()) return Report(removed);
    if (globals.json()) {
      PrintJson({{"name", name}, {"removed", true}});
    } else {
      std::cout << "user " << Printable(name) << " was removed" << std::endl;
    }
    std::cerr << "conclave: a certificate or a token with this name can still log in. To block it, "
                 "use 'conclave acl create --deny'"
              << std::endl;
    ReportRemainingAcls(session, name);
    return kDone;
  });
}

int ChangeRole(const Globals& globals, const UserArguments& arguments, bool remove) {
  return WithSession(globals, [&](AdminSession& session) -> int {
    v1::AlterRolesRequest request;
    v1::RoleChange& change = *request.add_changes();
    change.set_user(arguments.name);
    change.set_role(arguments.role);
    change.set_remove(remove);
    const auto response = session.Call(&client::AdminClient::AlterRoles, std::move(request));
    if (!response.ok()) return Report(response.status());
    if (globals.json()) {
      PrintJson({{"name", arguments.name}, {"role", arguments.role}, {"removed", remove}});
    } else {
      std::cout << "user " << arguments.name << (remove ? " no longer has" : " has") << " the role "
                << arguments.role << std::endl;
    }
    return kDone;
  });
}

int ListUsers(const Globals& globals) {
  return WithSession(globals, [&](AdminSession& session) -> int {
    const auto response =
        session.Call(&client::AdminClient::DescribeUsers, v1::DescribeUsersRequest());
    if (!response.ok()) return Report(response.status());
    Json users = Json::Array();
    std::vector<std::vector<std::string>> rows;
    for (const v1::User& user : response->users()) {
      std::vector<std::string> names;
      for (const v1::ScramCredential& credential : user.credentials()) {
        names.push_back(security::MechanismName(credential.mechanism()));
      }
      std::ranges::sort(names);
      Json mechanisms = Json::Array();
      for (const std::string& name : names) mechanisms.Add(name);
      Json roles = Json::Array();
      for (const std::string& role : user.roles()) roles.Add(role);
      users.Add({{"name", user.name()}, {"mechanisms", mechanisms}, {"roles", roles}});
      rows.push_back({user.name(), absl::StrJoin(names, ","),
                      user.roles().empty() ? "-" : absl::StrJoin(user.roles(), ",")});
    }
    if (globals.json()) {
      PrintJson({{"users", users}});
    } else {
      PrintTable({"USER", "MECHANISMS", "ROLES"}, rows);
    }
    return kDone;
  });
}

}  // namespace

void AddUserCommands(Command& app, const Globals& globals, Run& run) {
  Command* group = app.AddGroup("user", "Manage the users who log in with a password");
  auto arguments = std::make_shared<UserArguments>();
  const auto add = [&](const char* verb, const char* help) {
    Command* command = group->AddCommand(verb, help);
    command->AddOption("name", arguments->name, "Name of the user")->Required()->Check(UserName());
    return command;
  };
  for (const bool is_new : {true, false}) {
    Command* command =
        is_new ? add("create", "Create a user, for Conclave's and Kafka's clients")
               : add("passwd", "Change the password of a user, and end its open logins");
    Option* file = command->AddOption("--password-file", arguments->password_file,
                                      "Read the password from this file");
    Option* generate =
        command->AddOption("--generate-password", arguments->generated_file,
                           "Write a random password to this new file, which only you can read");
    for (Option* option : {file, generate}) {
      option->ValueName("FILE")->Check(NotEmpty())->Suggest(Suggestion::kFiles);
    }
    generate->Excludes(file);
    command->Footer(
        "Without these options, the command asks for the password, or reads it from stdin.");
    command->OnParsed([&globals, &run, arguments, is_new] {
      if (is_new && (arguments->name == "*" || arguments->name.find(':') != std::string::npos)) {
        throw WrongUsage("the name of a user must not be '*' or contain ':'");
      }
      run = [&globals, arguments, is_new] { return SetPassword(globals, *arguments, is_new); };
    });
  }
  add("delete",
      "Delete the password and the roles of a user, and end its open logins. Its ACLs stay")
      ->OnParsed([&globals, &run, arguments] {
        run = [&globals, arguments] { return RemoveUser(globals, arguments->name); };
      });
  for (const bool remove : {false, true}) {
    Command* command =
        remove ? add("remove-role", "Take a role away from a user")
               : add("add-role", "Give a user the ACLs of a role; see 'acl create --role'");
    command->AddOption("role", arguments->role, "Name of the role")
        ->Required()
        ->Check(RoleOrGroupName());
    command->OnParsed([&globals, &run, arguments, remove] {
      run = [&globals, arguments, remove] { return ChangeRole(globals, *arguments, remove); };
    });
  }
  group->AddCommand("list", "List the users who have a password")->OnParsed([&globals, &run] {
    run = [&globals] { return ListUsers(globals); };
  });
}

}  // namespace conclave::tools
