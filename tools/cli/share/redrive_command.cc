#include "tools/cli/share/redrive_command.h"

#include <iostream>
#include <memory>

#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/config/group_config.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/base/stop_signal.h"
#include "tools/redrive/dead_letter_log.h"
#include "tools/redrive/redrive.h"

namespace conclave::tools {
namespace {

absl::Status CompleteRedriveOptions(AdminSession& session, Redrive::Options& options) {
  if (options.destinations.empty() && !options.dry_run) {
    // No worker can choose the name of the queue, so the topic with that name is a safe default.
    ASSIGN_OR_RETURN(const auto progress, session.DescribeShareOffsets(options.group));
    for (const auto& each : progress.partitions()) {
      if (each.topic() == options.group) options.destinations = {options.group};
    }
  }
  if (options.destinations.empty() && !options.dry_run) {
    return MakeError(v1::INVALID_REQUEST,
                     "name the topics of the queue with --to, because a worker can forge dead "
                     "letters for other topics. --dry-run shows which topics the letters name");
  }
  if (options.progress_group.empty()) options.progress_group = ProgressGroupOf(options.group);
  if (!options.topic.empty()) return absl::OkStatus();
  ASSIGN_OR_RETURN(auto settings, session.SettingsOfGroup(options.group));
  options.topic = settings[kDeadLetterTopic];
  if (!options.topic.empty()) return absl::OkStatus();
  return MakeError(v1::INVALID_CONFIG, "group \"", options.group, "\" has no setting ",
                   kDeadLetterTopic,
                   "; check its name, or name the topic of its dead letters with --from");
}

void PrintRedriveCounts(const Globals& globals, const Redrive::Options& options,
                        const Redrive::Counts& counts) {
  if (globals.json()) {
    Json sent = Json::Object();
    for (const auto& [topic, count] : counts.sent) sent.Set(topic, count);
    return PrintJson({{"group", options.group},
                      {"from", options.topic},
                      {"dry_run", options.dry_run},
                      {"sent", sent},
                      {"invalid", counts.invalid},
                      {"duplicates", counts.duplicates}});
  }
  const char* verb = options.dry_run ? "would send " : "sent ";
  for (const auto& [topic, count] : counts.sent) {
    std::cout << verb << count << (count == 1 ? " record" : " records") << " back to "
              << Printable(topic)
              << "; all other readers of this topic get such records again, too\n";
  }
  if (counts.sent.empty()) std::cout << verb << "no records back\n";
  if (counts.invalid + counts.duplicates > 0)
    std::cout << "left out: " << counts.invalid << " invalid, " << counts.duplicates
              << " duplicate\n";
}

int RunRedrive(const Globals& globals, Redrive::Options options) {
  return WithSession(globals, [&](AdminSession& session) -> int {
    if (const auto status = CompleteRedriveOptions(session, options); !status.ok())
      return Report(status);
    const StopSignal stop;
    Redrive redrive(options, session, Duration::Seconds(globals.timeout_seconds),
                    [&stop] { return stop.received() != 0; });
    const absl::Status status = redrive.Run();
    PrintRedriveCounts(globals, options, redrive.counts());
    if (!status.ok()) return Report(status);
    return stop.received() == 0 ? kDone : ExitCodeForSignal(stop.received());
  });
}

}  // namespace

void AddRedriveCommand(Command& group, const Globals& globals, Run& run) {
  auto options = std::make_shared<Redrive::Options>();
  Command* command =
      group.AddCommand("redrive", "Send the dead letters of a share group back to their topics");
  command->Footer(
      "The command appends each original record to its partition again, with your permissions.\n"
      "All other readers of the topic therefore get it again, too. The command continues where "
      "its\n"
      "last run has stopped, and ends after the dead letters that existed at its start.\n"
      "Do not run it twice at the same time.");
  command->AddOption("group", options->group, "Name of the queue, which is a share group")
      ->Required()
      ->Check(GroupName())
      ->Suggest(Suggestion::kGroups);
  command
      ->AddOption("--to", options->destinations,
                  "Topic to which records may be sent back (repeatable; default: the topic with "
                  "the name of the queue)")
      ->ValueName("TOPIC")
      ->Check(Utf8Text())
      ->Suggest(Suggestion::kTopics);
  command
      ->AddOption("--id", options->ids,
                  "Send only this letter (repeatable); 'conclave queue dead-letters' shows the ids")
      ->OneValuePerUse()
      ->Check(NotEmpty());
  command
      ->AddOption("--error", options->error, "Send only the letters whose error contains this text")
      ->ValueName("TEXT")
      ->Check(NotEmpty());
  command->AddFlag("--dry-run", options->dry_run,
                   "Check and count the dead letters without changing anything");
  command
      ->AddOption("--from", options->topic,
                  "Topic with the dead letters (default: the one in the group's settings)")
      ->ValueName("TOPIC")
      ->Check(Utf8Text())
      ->Suggest(Suggestion::kTopics);
  command
      ->AddOption("--progress-group", options->progress_group,
                  "Consumer group that stores how far the command has got (default: GROUP.redrive)")
      ->Check(GroupName())
      ->Suggest(Suggestion::kGroups);
  command->AddFlag("--trust-copies", options->trusts_copies,
                   "Send the copy in a dead letter if the original is deleted, unreadable or "
                   "different. Every worker can forge such a copy");
  command->AddFlag(
      "--skip-invalid", options->skips_invalid,
      "Pass over dead letters that cannot be sent back, instead of stopping at the first one");
  command->OnParsed([&globals, &run, options] {
    run = [&globals, options] { return RunRedrive(globals, *options); };
  });
}

}  // namespace conclave::tools
