#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <iostream>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <utility>

#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/clients/client_report.h"
#include "tools/cli/clients/commands.h"
#include "tools/cli/session/admin_session.h"

namespace conclave::tools {
namespace {

constexpr size_t kAllClients = std::numeric_limits<size_t>::max();
constexpr size_t kTopRowsWithoutTerminal = 20;
constexpr size_t kTopWastefulClients = 3;
constexpr char kClearScreen[] = "\x1b[H\x1b[2J";
constexpr char kClientsFooter[] =
    "Rates are averages of the last 5 to 10 seconds, summed over all brokers. LOAD is the client's "
    "share of the listed load, in which a request counts like 16 KiB of records. THROTTLED/S is "
    "how often the client was over a quota. To limit a client, use 'conclave quota set'.";

struct ClientArguments {
  bool watches = false;
  std::string user;
  std::string client_id;
  std::string topic;
  std::string sort = "load";
  std::optional<int64_t> limit;
  int interval_seconds = 2;
  std::optional<int64_t> count;
};

absl::StatusOr<v1::ListClientsResponse> AskForClients(AdminSession& session,
                                                      const ClientArguments& arguments) {
  v1::ListClientsRequest request;
  request.set_user(arguments.user);
  request.set_client_id(arguments.client_id);
  request.set_topic(arguments.topic);
  return session.Call(&client::AdminClient::ListClients, std::move(request));
}

int ListClients(const Globals& globals, AdminSession& session, const ClientArguments& arguments) {
  auto response = AskForClients(session, arguments);
  if (!response.ok()) return Report(response.status());
  const ClientReport report(*std::move(response), arguments.sort,
                            arguments.limit ? static_cast<size_t>(*arguments.limit) : kAllClients);
  if (globals.json()) {
    PrintJson(report.ToJson());
  } else {
    const std::string notes = report.Notes(kAllClients);
    std::cout << report.Table(/*is_narrow=*/false) << (notes.empty() ? "" : "\n") << notes;
  }
  std::cerr << report.Failures();
  return report.Failures().empty() ? kDone : kUnreachable;
}

// Returns how many clients fit on the terminal, together with the summary and the notes.
size_t TopRows(const ClientArguments& arguments) {
  if (arguments.limit) return static_cast<size_t>(*arguments.limit);
  winsize size = {};
  if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) != 0 || size.ws_row == 0)
    return kTopRowsWithoutTerminal;
  // A row wraps on a narrow terminal.
  const int lines_per_row = size.ws_col < 160 ? 2 : 1;
  return static_cast<size_t>(std::max((size.ws_row - 12) / lines_per_row, 3));
}

void PrintTopFrame(const Globals& globals, const ClientReport& report) {
  if (globals.json()) {
    std::cout << PrintableJson(report.ToJson().text()) << "\n";
    return;
  }
  std::cout << (isatty(STDOUT_FILENO) ? kClearScreen : "") << report.Summary() << report.Failures()
            << "\n"
            << report.Table(/*is_narrow=*/true) << "\n"
            << report.Notes(kTopWastefulClients);
}

// After the first answer, an unreachable cluster does not end the command, because operators watch
// a cluster most when it is in trouble.
int RunTop(const Globals& globals, AdminSession& session, const ClientArguments& arguments) {
  for (int64_t frame = 1;; ++frame) {
    auto response = AskForClients(session, arguments);
    const int exit_code = response.ok() ? kDone : Report(response.status());
    if (response.ok()) {
      PrintTopFrame(globals,
                    ClientReport(*std::move(response), arguments.sort, TopRows(arguments)));
    } else if (frame == 1 || exit_code != kUnreachable) {
      return exit_code;
    }
    if (!std::cout.flush() || frame == arguments.count) return exit_code;
    std::this_thread::sleep_for(std::chrono::seconds(arguments.interval_seconds));
  }
}

void AddClientOptions(Command& command, ClientArguments& arguments) {
  for (Option* filter :
       {command.AddOption("--user", arguments.user, "Show only the clients of this user"),
        command.AddOption("--client-id", arguments.client_id, "Show only clients with this id"),
        command.AddOption("--topic", arguments.topic,
                          "Show only clients that produce to or fetch from this topic")}) {
    filter->Check(NotEmpty())->Check(Utf8Text());
  }
  command.AddOption("--sort", arguments.sort, "Show the highest of these rates first")
      ->ValueName("RATE")
      ->Check(OneOf(ClientReport::SortNames()))
      ->ShowDefault();
  command
      .AddOption("--limit", arguments.limit,
                 "Number of clients to show (default: all, or one screen with --watch)")
      ->Check(WholeNumber(1));
  command.Footer(kClientsFooter);
}

}  // namespace

void AddClientCommands(Command& app, const Globals& globals, Run& run) {
  auto arguments = std::make_shared<ClientArguments>();
  const auto run_with = [&globals, &run, arguments](auto function) {
    return [&globals, &run, arguments, function] {
      run = [&globals, arguments, function] {
        return WithSession(
            globals, [&](AdminSession& session) { return function(globals, session, *arguments); });
      };
    };
  };

  Command* list =
      app.AddGroup("client", "Find the clients that cause load")
          ->AddCommand("list", "List the clients of the last 10 minutes, and what they waste");
  Option* watch =
      list->AddFlag("--watch", arguments->watches,
                    "Show the list again and again. JSON output has one line for each update");
  Command* top =
      app.AddCommand("top", "This is the old spelling of 'conclave client list --watch'");
  top->Hide();
  for (Command* command : {list, top}) {
    AddClientOptions(*command, *arguments);
    command->AddOption("--interval", arguments->interval_seconds, "Seconds between two updates")
        ->Transform(DurationToSeconds())
        ->Check(Range(1, 3600))
        ->ShowDefault();
    command
        ->AddOption("--count", arguments->count,
                    "Exit after this many updates (default: run until Ctrl-C)")
        ->Check(WholeNumber(1));
  }
  for (const char* name : {"--interval", "--count"}) list->OptionNamed(name)->Needs(watch);
  list->OnParsed(
      [run_with, arguments] { run_with(arguments->watches ? &RunTop : &ListClients)(); });
  top->OnParsed(run_with(&RunTop));
}

}  // namespace conclave::tools
