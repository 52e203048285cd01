#include <unistd.h>

#include <chrono>
#include <iostream>
#include <optional>
#include <thread>

#include "absl/strings/str_join.h"
#include "common/base/bytes/printable.h"
#include "common/base/clock/system_clock.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "tools/cli/balance/progress_printer.h"
#include "tools/cli/link/link_actions.h"
#include "tools/cli/link/link_output.h"
#include "tools/cli/link/status_text.h"

namespace conclave::tools {
namespace {

void PrintLinks(const LinkContext& context, const v1::GetLinksResponse& response) {
  if (context.options.watches && !context.globals.json()) {
    // This moves to the top of the terminal and clears it (ECMA-48).
    std::cout << (isatty(STDOUT_FILENO) ? "\x1b[H\x1b[J" : "\n");
  }
  context.Print(LinkJson(response), LinksText(response, context.options.with_partitions));
}

// Returns the result of --wait, or nullopt if the command must wait longer.
std::optional<absl::Status> EndOfWait(const v1::GetLinksResponse& response, Duration waited,
                                      bool is_late) {
  const absl::StatusOr<bool> has_caught_up = HaveCaughtUp(response, waited.milliseconds());
  if (has_caught_up.value_or(true)) return has_caught_up.status();
  if (!is_late) return std::nullopt;
  return MakeError(
      v1::REQUEST_TIMED_OUT,
      "the time limit has passed before the records, the offsets and the ACLs were copied");
}

}  // namespace

absl::StatusOr<int> ListLinks(const LinkContext& context) {
  ASSIGN_OR_RETURN(const auto response, context.session.Call(&client::LinkAdmin::Get, {}));
  std::vector<std::vector<std::string>> rows;
  for (const v1::LinkStatus& each : response.links()) {
    rows.push_back({each.link().name(), absl::StrJoin(each.link().bootstrap(), ","),
                    std::to_string(each.topics_size()), std::to_string(each.findings_size()),
                    each.link().is_finished()            ? "promoted"
                    : each.link().settings().is_paused() ? "paused"
                                                         : CopySummary(each.progress())});
  }
  context.globals.json() ? PrintJson(LinkJson(response))
                         : PrintTable({"LINK", "SOURCE", "TOPICS", "PROBLEMS", "STATE"}, rows);
  return kDone;
}

absl::StatusOr<int> ShowLinks(const LinkContext& context) {
  const LinkOptions& options = context.options;
  v1::GetLinksRequest request;
  request.set_name(options.name);
  request.set_with_partitions(options.with_partitions || options.waits);
  const SystemClock clock;
  const MonotonicTime begun_at = clock.Now();
  const MonotonicTime deadline =
      context.globals.timeout_given
          ? clock.Now() + Duration::Seconds(context.globals.timeout_seconds)
          : MonotonicTime::Never();
  std::optional<ProgressPrinter> progress(std::in_place, std::cerr, isatty(STDERR_FILENO) == 1);
  for (;;) {
    ASSIGN_OR_RETURN(const auto response, context.session.Call(&client::LinkAdmin::Get, request));
    std::optional<absl::Status> end;
    if (options.waits) end = EndOfWait(response, clock.Now() - begun_at, clock.Now() >= deadline);
    if (!options.waits && !(options.watches && std::cout.good())) end = absl::OkStatus();
    if (end) progress.reset();
    if (end || options.watches) {
      PrintLinks(context, response);
    } else {
      const v1::LinkProgress total = TotalProgress(response);
      std::string problem;
      for (const v1::LinkStatus& link : response.links()) {
        if (!link.findings().empty()) problem = "; " + Printable(link.findings(0).cause());
      }
      progress->Show(CopyBar(total), CopySummary(total) + problem, clock.Now());
    }
    if (end && end->ok() && TotalProgress(response).unknown_partitions() > 0) return kRefused;
    if (end) return Report(*end);
    std::this_thread::sleep_for(std::chrono::milliseconds(options.watches ? 1000 : 500));
  }
}

}  // namespace conclave::tools
