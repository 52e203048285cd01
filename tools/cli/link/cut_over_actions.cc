#include <chrono>
#include <cstdint>
#include <iostream>
#include <string>
#include <thread>

#include "absl/strings/str_cat.h"
#include "common/base/clock/system_clock.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "tools/cli/balance/move_text.h"
#include "tools/cli/base/cut_text.h"
#include "tools/cli/base/stop_signal.h"
#include "tools/cli/link/link_actions.h"
#include "tools/cli/link/link_output.h"

namespace conclave::tools {
namespace {

constexpr int kDefaultWaitSeconds = 600;
constexpr auto kPauseBetweenAttempts = std::chrono::milliseconds(250);
// Obstacles contain numbers that may change with each attempt.
constexpr Duration kObstacleInterval = Duration::Seconds(3);

// Repeats the request until its response has no obstacles.
template <class Request, class Response>
absl::StatusOr<Response> AttemptUntilDone(
    const LinkContext& context,
    void (client::LinkAdmin::*method)(Request, client::LinkAdmin::Done<Response>),
    Request request) {
  const Globals& globals = context.globals;
  const SystemClock clock;
  const MonotonicTime deadline =
      clock.Now() +
      Duration::Seconds(globals.timeout_given ? globals.timeout_seconds : kDefaultWaitSeconds);
  // The last attempt needs the time to finish, so that its outcome is known.
  AdminSession session(context.session.access(), Duration::Seconds(Globals().timeout_seconds));
  // The broker finishes an attempt even without this command, so the command waits for its outcome.
  const StopSignal stop;
  const int64_t quiet_ms = int64_t{1000} * context.options.quiet_seconds;
  request.set_group_quiet_ms(quiet_ms);
  std::string shown;
  for (MonotonicTime next_output = clock.Now();;) {
    ASSIGN_OR_RETURN(Response response, session.Call(method, request));
    if (response.obstacles().empty()) return response;
    if constexpr (requires { request.quiet_ms(); }) {
      if (response.has_seen_writes()) request.set_quiet_ms(quiet_ms);
    }
    const bool is_last = clock.Now() >= deadline;
    const std::string text = ListText("conclave: waiting, because:", response.obstacles());
    if (text != shown && (is_last || clock.Now() >= next_output)) {
      std::cerr << (shown = text);
      next_output = clock.Now() + kObstacleInterval;
    }
    if (is_last) {
      context.Print(LinkJson(response), "");
      return MakeError(
          v1::REQUEST_TIMED_OUT,
          "the time limit has passed. Remove what is in the way, and repeat this command");
    }
    std::this_thread::sleep_for(kPauseBetweenAttempts);
    if (stop.received() != 0)
      return MakeError(v1::POLICY_VIOLATION, SignalName(stop.received()),
                       " has ended the command. Nothing has moved");
  }
}

absl::StatusOr<bool> ConfirmForce(const LinkContext& context, v1::PromoteLinkRequest request) {
  request.set_validate_only(true);
  ASSIGN_OR_RETURN(const auto plan, context.session.Call(&client::LinkAdmin::Promote, request));
  ASSIGN_OR_RETURN(const v1::LinkStatus link, context.GetLink());
  return context.Confirm(
      "A forced promotion does not ask the source. Records that are not here yet will not be "
      "copied.\n" +
      ListText("Warnings:", plan.warnings()) +
      ListText("This is not copied:", link.sync().omissions()) +
      (link.sync().has_age_ms() ? ""
                                : "It is unknown which topics, settings and ACLs are not copied, "
                                  "because the link has not completed a "
                                  "comparison with the source since it last started. Check them "
                                  "before you start the applications.\n") +
      CutConsequences(link.sync().cut(), link.link().settings().cut()) +
      (link.sync().cut().held_back_by().empty()
           ? ""
           : "For newer offsets, first run 'conclave link alter --exclude-from-cut', and check "
             "'conclave link describe'.\n"));
}

}  // namespace

absl::StatusOr<int> MoveLinkGroups(const LinkContext& context) {
  v1::MoveLinkGroupsRequest request;
  request.set_name(context.options.name);
  for (const std::string& group : context.options.groups) request.add_groups(group);
  ASSIGN_OR_RETURN(const auto response,
                   AttemptUntilDone(context, &client::LinkAdmin::MoveGroups, request));
  return context.Print(
      LinkJson(response),
      absl::StrCat("The final offsets of ", CountText(request.groups_size(), "group"),
                   " are here. Start the consumers with the address of this cluster.\n",
                   ListText("\nWarnings:", response.warnings())));
}

absl::StatusOr<int> PromoteLink(const LinkContext& context) {
  v1::PromoteLinkRequest request;
  request.set_name(context.options.name);
  for (const std::string& topic : context.options.topics) request.add_topics(topic);
  for (const std::string& group : context.options.groups) request.add_ignored_groups(group);
  request.set_force(context.options.forces);
  request.set_accepts_repeats(context.options.accepts_repeats);
  if (request.force()) {
    ASSIGN_OR_RETURN(const bool is_confirmed, ConfirmForce(context, request));
    if (!is_confirmed) return kRefused;
  }
  ASSIGN_OR_RETURN(const auto response,
                   AttemptUntilDone(context, &client::LinkAdmin::Promote, request));
  std::string text = "Promoted " + CountText(response.topics_size(), "topic");
  if (response.groups() > 0)
    text += ", with the offsets of " + CountText(response.groups(), "group");
  text += request.topics().empty() ? ". Start the applications with the address of this cluster.\n"
                                   : ". Producers of these topics can now use this cluster.\n";
  if (!request.force()) text += ListText("\nWarnings:", response.warnings());
  return context.Print(LinkJson(response), text);
}

}  // namespace conclave::tools
