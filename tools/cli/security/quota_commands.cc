#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/error/error.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/base/size_text.h"
#include "tools/cli/security/commands.h"
#include "tools/cli/security/user_name.h"
#include "tools/cli/session/admin_session.h"

namespace conclave::tools {
namespace {

struct QuotaArguments {
  std::string user;
  std::string client_id;
  bool default_user = false;
  bool default_client_id = false;
  std::optional<int64_t> produce;
  std::optional<int64_t> fetch;
  bool removes_produce = false;
  bool removes_fetch = false;
};

v1::QuotaEntity EntityOf(const QuotaArguments& arguments) {
  v1::QuotaEntity entity;
  if (arguments.default_user || !arguments.user.empty()) entity.set_user(arguments.user);
  if (arguments.default_client_id || !arguments.client_id.empty())
    entity.set_client_id(arguments.client_id);
  if (entity.has_user() || entity.has_client_id()) return entity;
  throw WrongUsage("add --user, --client-id, --default-user or --default-client-id");
}

// Prints all quotas, or only the one of `entity`. Returns the exit code.
int PrintQuotas(const Globals& globals, AdminSession& session, const v1::QuotaEntity* entity) {
  const auto response =
      session.Call(&client::AdminClient::DescribeQuotas, v1::DescribeQuotasRequest());
  if (!response.ok()) return Report(response.status());
  const auto name_json = [](bool has, const std::string& name) {
    return has ? Json(name) : Json();
  };
  const auto name_cell = [](bool has, const std::string& name) {
    return !has ? "-" : name.empty() ? "(default)" : name;
  };
  const auto limit_json = [](int64_t limit) { return limit > 0 ? Json(limit) : Json(); };
  const auto limit_cell = [](int64_t limit) {
    return limit > 0 ? SizeText(static_cast<uint64_t>(limit)) + "/s" : "-";
  };
  Json quotas = Json::Array();
  std::vector<std::vector<std::string>> rows;
  for (const v1::Quota& quota : response->quotas()) {
    const v1::QuotaEntity& of = quota.entity();
    if (entity != nullptr && entity->SerializeAsString() != of.SerializeAsString()) continue;
    quotas.Add({{"user", name_json(of.has_user(), of.user())},
                {"client_id", name_json(of.has_client_id(), of.client_id())},
                {"produce_bytes_per_second", limit_json(quota.produce_bytes_per_second())},
                {"fetch_bytes_per_second", limit_json(quota.fetch_bytes_per_second())}});
    rows.push_back(
        {name_cell(of.has_user(), of.user()), name_cell(of.has_client_id(), of.client_id()),
         limit_cell(quota.produce_bytes_per_second()), limit_cell(quota.fetch_bytes_per_second())});
  }
  if (globals.json()) {
    PrintJson({{"quotas", quotas}});
  } else {
    PrintTable({"USER", "CLIENT ID", "PRODUCE", "FETCH"}, rows);
  }
  return kDone;
}

int ChangeQuota(const Globals& globals, const v1::QuotaChange& change) {
  return WithSession(globals, [&](AdminSession& session) -> int {
    v1::AlterQuotasRequest request;
    *request.add_changes() = change;
    const auto response = session.Call(&client::AdminClient::AlterQuotas, std::move(request));
    if (!response.ok()) return Report(response.status());
    for (const v1::Error& error : response->errors()) {
      if (error.code() != v1::NONE) return Report(StatusFromError(error));
    }
    return PrintQuotas(globals, session, &change.entity());
  });
}

void AddEntityOptions(Command& command, QuotaArguments& arguments) {
  Option* user = command.AddOption("--user", arguments.user, "Name of the user")->Check(UserName());
  command
      .AddFlag("--default-user", arguments.default_user, "Each user that has no quota of its own")
      ->Excludes(user);
  Option* id =
      command
          .AddOption("--client-id", arguments.client_id,
                     "The client.id of the clients. With a user: only the clients of that user")
          ->Check(NotEmpty())
          ->Check(Utf8Text());
  command
      .AddFlag("--default-client-id", arguments.default_client_id,
               "Each client id that has no quota of its own")
      ->Excludes(id);
}

}  // namespace

void AddQuotaCommands(Command& app, const Globals& globals, Run& run) {
  Command* group = app.AddGroup("quota", "Limit how fast users and clients produce and fetch");
  auto arguments = std::make_shared<QuotaArguments>();

  Command* set = group->AddCommand(
      "set", "Set limits in bytes per second, for each broker. Faster clients are slowed down");
  AddEntityOptions(*set, *arguments);
  for (Option* limit :
       {set->AddOption("--produce", arguments->produce,
                       "Bytes per second that the clients may send, such as 10MiB"),
        set->AddOption("--fetch", arguments->fetch,
                       "Bytes per second that the clients may read, such as 10MiB")}) {
    limit->ValueName("SIZE")->Transform(SizeToBytes())->Check(WholeNumber(1));
  }
  set->OnParsed([&globals, &run, arguments] {
    if (!arguments->produce && !arguments->fetch) throw WrongUsage("add --produce or --fetch");
    v1::QuotaChange change;
    *change.mutable_entity() = EntityOf(*arguments);
    if (arguments->produce) change.set_produce_bytes_per_second(*arguments->produce);
    if (arguments->fetch) change.set_fetch_bytes_per_second(*arguments->fetch);
    run = [&globals, change] { return ChangeQuota(globals, change); };
  });

  Command* remove = group->AddCommand(
      "remove", "Remove both limits of a quota or one of them, and show what is left");
  AddEntityOptions(*remove, *arguments);
  remove->AddFlag("--produce", arguments->removes_produce, "Remove only the limit for producing");
  remove->AddFlag("--fetch", arguments->removes_fetch, "Remove only the limit for fetching");
  remove->OnParsed([&globals, &run, arguments] {
    v1::QuotaChange change;
    *change.mutable_entity() = EntityOf(*arguments);
    if (arguments->removes_produce || !arguments->removes_fetch)
      change.set_produce_bytes_per_second(0);
    if (arguments->removes_fetch || !arguments->removes_produce)
      change.set_fetch_bytes_per_second(0);
    run = [&globals, change] { return ChangeQuota(globals, change); };
  });

  Command* list = group->AddCommand("list", "List all quotas");
  list->Footer("In JSON, an empty user or client id stands for the default.");
  list->OnParsed([&globals, &run] {
    run = [&globals] {
      return WithSession(
          globals, [&](AdminSession& session) { return PrintQuotas(globals, session, nullptr); });
    };
  });
}

}  // namespace conclave::tools
