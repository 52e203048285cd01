#include <cstdint>
#include <iostream>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/error/error.h"
#include "common/data/config/ip_address.h"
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
  std::string ip;
  bool default_user = false;
  bool default_client_id = false;
  bool default_ip = false;
  std::optional<int64_t> produce;
  std::optional<int64_t> fetch;
  std::optional<int64_t> requests;
  std::optional<int64_t> connections;
  bool removes_produce = false;
  bool removes_fetch = false;
  bool removes_requests = false;
};

v1::QuotaEntity EntityOf(const QuotaArguments& arguments) {
  v1::QuotaEntity entity;
  if (arguments.default_user || !arguments.user.empty()) entity.set_user(arguments.user);
  if (arguments.default_client_id || !arguments.client_id.empty())
    entity.set_client_id(arguments.client_id);
  if (arguments.default_ip) entity.set_ip("");
  if (!arguments.ip.empty()) {
    const std::optional<std::string> ip = CanonicalIpAddress(arguments.ip);
    if (!ip) throw WrongUsage("--ip needs one IP address, such as 10.0.0.7");
    entity.set_ip(*ip);
  }
  if (entity.has_user() || entity.has_client_id() || entity.has_ip()) return entity;
  throw WrongUsage(
      "add --user, --client-id, --default-user or --default-client-id. To limit connections, add "
      "--ip or --default-ip");
}

v1::QuotaChange SettingOf(const QuotaArguments& arguments) {
  if (!arguments.produce && !arguments.fetch && !arguments.requests && !arguments.connections)
    throw WrongUsage("add --produce, --fetch, --requests or --connections");
  v1::QuotaChange change;
  *change.mutable_entity() = EntityOf(arguments);
  if (arguments.produce) change.set_produce_bytes_per_second(*arguments.produce);
  if (arguments.fetch) change.set_fetch_bytes_per_second(*arguments.fetch);
  if (arguments.requests) change.set_requests_per_second(*arguments.requests);
  if (arguments.connections) change.set_connections_per_second(*arguments.connections);
  return change;
}

v1::QuotaChange RemovalOf(const QuotaArguments& arguments) {
  const bool all =
      !arguments.removes_produce && !arguments.removes_fetch && !arguments.removes_requests;
  v1::QuotaChange change;
  *change.mutable_entity() = EntityOf(arguments);
  if (all || arguments.removes_produce) change.set_produce_bytes_per_second(0);
  if (all || arguments.removes_fetch) change.set_fetch_bytes_per_second(0);
  if (all || arguments.removes_requests) change.set_requests_per_second(0);
  if (all) change.set_connections_per_second(0);
  return change;
}

Json QuotaJson(const v1::Quota& quota) {
  const auto name = [](bool has, const std::string& text) { return has ? Json(text) : Json(); };
  const auto limit = [](int64_t value) { return value > 0 ? Json(value) : Json(); };
  const v1::QuotaEntity& of = quota.entity();
  return {{"user", name(of.has_user(), of.user())},
          {"client_id", name(of.has_client_id(), of.client_id())},
          {"ip", name(of.has_ip(), of.ip())},
          {"produce_bytes_per_second", limit(quota.produce_bytes_per_second())},
          {"fetch_bytes_per_second", limit(quota.fetch_bytes_per_second())},
          {"requests_per_second", limit(quota.requests_per_second())},
          {"connections_per_second", limit(quota.connections_per_second())}};
}

std::vector<std::string> QuotaRow(const v1::Quota& quota) {
  const auto name = [](bool has, const std::string& text) {
    return !has ? "-" : text.empty() ? "(default)" : text;
  };
  const auto bytes = [](int64_t limit) {
    return limit > 0 ? SizeText(static_cast<uint64_t>(limit)) + "/s" : "-";
  };
  const auto count = [](int64_t limit) { return limit > 0 ? std::to_string(limit) + "/s" : "-"; };
  const v1::QuotaEntity& of = quota.entity();
  return {name(of.has_user(), of.user()),
          name(of.has_client_id(), of.client_id()),
          name(of.has_ip(), of.ip()),
          bytes(quota.produce_bytes_per_second()),
          bytes(quota.fetch_bytes_per_second()),
          count(quota.requests_per_second()),
          count(quota.connections_per_second())};
}

// Prints all quotas, or only the one of `entity`. Returns the exit code.
int PrintQuotas(const Globals& globals, AdminSession& session, const v1::QuotaEntity* entity) {
  const auto response =
      session.Call(&client::AdminClient::DescribeQuotas, v1::DescribeQuotasRequest());
  if (!response.ok()) return Report(response.status());
  Json quotas = Json::Array();
  std::vector<std::vector<std::string>> rows;
  for (const v1::Quota& quota : response->quotas()) {
    if (entity != nullptr && entity->SerializeAsString() != quota.entity().SerializeAsString())
      continue;
    quotas.Add(QuotaJson(quota));
    rows.push_back(QuotaRow(quota));
  }
  if (globals.json()) {
    PrintJson({{"quotas", quotas}});
  } else {
    PrintTable({"USER", "CLIENT ID", "IP", "PRODUCE", "FETCH", "REQUESTS", "CONNECTIONS"}, rows);
    if (!rows.empty()) {
      std::cerr << "The limits apply to each broker separately, not to the cluster as a whole."
                << std::endl;
    }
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
  Option* ip = command.AddOption("--ip", arguments.ip, "IP address whose connections are limited")
                   ->Check(NotEmpty());
  command
      .AddFlag("--default-ip", arguments.default_ip, "Each IP address that has no quota of its own")
      ->Excludes(ip);
}

}  // namespace

void AddQuotaCommands(Command& app, const Globals& globals, Run& run) {
  Command* group = app.AddGroup("quota", "Limit the bytes, requests and connections of clients");
  auto arguments = std::make_shared<QuotaArguments>();

  Command* set = group->AddCommand(
      "set", "Set limits per second, for each broker. Faster clients are slowed down");
  AddEntityOptions(*set, *arguments);
  for (Option* limit :
       {set->AddOption("--produce", arguments->produce,
                       "Bytes per second that the clients may send, such as 10MiB"),
        set->AddOption("--fetch", arguments->fetch,
                       "Bytes per second that the clients may read, such as 10MiB")}) {
    limit->ValueName("SIZE")->Transform(SizeToBytes())->Check(WholeNumber(1));
  }
  set->AddOption("--requests", arguments->requests, "Requests per second that the clients may send")
      ->Check(WholeNumber(1));
  set->AddOption("--connections", arguments->connections,
                 "Connections per second that the IP address may open to Kafka listeners")
      ->Check(WholeNumber(1));
  set->OnParsed([&globals, &run, arguments] {
    run = [&globals, change = SettingOf(*arguments)] { return ChangeQuota(globals, change); };
  });

  Command* remove = group->AddCommand(
      "delete", "Delete all limits of a quota or some of them, and show what is left");
  AddEntityOptions(*remove, *arguments);
  remove->AddFlag("--produce", arguments->removes_produce, "Remove only the limit for producing");
  remove->AddFlag("--fetch", arguments->removes_fetch, "Remove only the limit for fetching");
  remove->AddFlag("--requests", arguments->removes_requests, "Remove only the limit for requests");
  remove->OnParsed([&globals, &run, arguments] {
    run = [&globals, change = RemovalOf(*arguments)] { return ChangeQuota(globals, change); };
  });

  Command* list = group->AddCommand("list", "List all quotas");
  list->Footer("In JSON, an empty user, client id or IP address stands for the default.");
  list->OnParsed([&globals, &run] {
    run = [&globals] {
      return WithSession(
          globals, [&](AdminSession& session) { return PrintQuotas(globals, session, nullptr); });
    };
  });
}

}  // namespace conclave::tools
