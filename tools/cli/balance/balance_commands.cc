#include <cstdint>
#include <iostream>
#include <memory>
#include <string>

#include "tools/cli/balance/balance_json.h"
#include "tools/cli/balance/balance_report.h"
#include "tools/cli/balance/commands.h"
#include "tools/cli/balance/rate.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/session/admin_session.h"

namespace conclave::tools {
namespace {

struct BalanceArguments {
  bool lists_all = false;
  uint64_t bytes_per_second = 0;
};

int ShowBalance(const Globals& globals, const BalanceArguments& arguments,
                std::string (BalanceReport::*text)() const) {
  return WithSession(globals, [&](AdminSession& session) -> int {
    const auto status = session.Call(&client::AdminClient::GetBalance, v1::GetBalanceRequest());
    if (!status.ok()) return Report(status.status());
    if (globals.json()) {
      PrintJson(BalanceJson(*status));
    } else {
      std::cout << (BalanceReport(*status, arguments.lists_all).*text)() << std::flush;
    }
    return kDone;
  });
}

// Sends the request, and prints `json` or `text` if the controller accepts it.
int AlterBalance(const Globals& globals, const v1::AlterBalanceRequest& request, const Json& json,
                 const std::string& text) {
  return WithSession(globals, [&](AdminSession& session) -> int {
    const auto response = session.Call(&client::AdminClient::AlterBalance, request);
    if (!response.ok()) return Report(response.status());
    if (globals.json()) {
      PrintJson(json);
    } else {
      std::cout << text << std::endl;
    }
    return kDone;
  });
}

int SetPaused(const Globals& globals, bool is_paused) {
  v1::AlterBalanceRequest request;
  request.set_is_paused(is_paused);
  return AlterBalance(
      globals, request, {{"paused_by_operator", is_paused}},
      is_paused ? "The balancer is paused. Running moves and decommissions continue, but lost "
                  "replicas are not replaced until you run 'conclave balance resume'."
                : "The balancer is resumed; 'conclave balance status' shows what it does.");
}

int SetLimit(const Globals& globals, uint64_t limit) {
  v1::AlterBalanceRequest request;
  request.set_bytes_per_second(limit);
  return AlterBalance(globals, request, {{"bytes_per_second", limit == 0 ? Json() : Json(limit)}},
                      limit == 0 ? "The balancer's moves have no limit now."
                                 : "The balancer's moves are now limited to " + RateText(limit) +
                                       " for each broker.");
}

}  // namespace

void AddBalanceCommands(Command& app, const Globals& globals, Run& run) {
  Command* balance = app.AddGroup(
      "balance", "Watch, pause or limit the balancer, which moves replicas between brokers");
  auto arguments = std::make_shared<BalanceArguments>();
  const auto add = [&](const char* name, const char* help, Run action) {
    Command* command = balance->AddCommand(name, help);
    command->OnParsed([&run, action] { run = action; });
    return command;
  };
  const auto add_report = [&](const char* name, const char* help, auto text) {
    add(name, help, [&globals, arguments, text] {
      return ShowBalance(globals, *arguments, text);
    })->AddFlag("--all", arguments->lists_all, "Do not shorten long lists; show up to 1,000 moves");
  };
  add_report("status",
             "Show the goals, the load of the brokers, the running moves, and what is blocked",
             &BalanceReport::StatusText);
  add_report("plan", "Show the moves that the balancer would start next. Changes nothing",
             &BalanceReport::PlanText);
  add("pause", "Let the balancer start no more moves, except for decommissions",
      [&globals] { return SetPaused(globals, true); });
  add("resume", "Let the balancer start moves again",
      [&globals] { return SetPaused(globals, false); });
  add("throttle",
      "Limit how fast the balancer copies replicas. This also applies to its running moves",
      [&globals, arguments] { return SetLimit(globals, arguments->bytes_per_second); })
      ->AddOption("rate", arguments->bytes_per_second,
                  "Bytes per second that each broker may send and receive for moves, such as "
                  "50MiB, or none")
      ->Transform(ConvertRate)
      ->ValueName("RATE")
      ->Required();
}

}  // namespace conclave::tools
