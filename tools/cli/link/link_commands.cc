#include <memory>

#include "tools/cli/balance/rate.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/cut_text.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/link/commands.h"
#include "tools/cli/link/link_actions.h"

namespace conclave::tools {
namespace {

// Adds commands that share one set of options.
struct LinkCommandGroup {
  using Action = absl::StatusOr<int> (*)(const LinkContext&);

  Command& Add(const char* verb, Action action, const char* help) {
    const Run in_session = [&globals = globals, options = options, action] {
      return WithSession(globals, [&](AdminSession& session) {
        const absl::StatusOr<int> code = action({globals, *options, session});
        return code.ok() ? *code : Report(code.status());
      });
    };
    Command* command = group.AddCommand(verb, help);
    command->OnParsed([&run = run, in_session] { run = in_session; });
    return *command;
  }

  Command& AddWithName(const char* verb, Action action, const char* help) {
    Command& command = Add(verb, action, help);
    command.AddOption("name", options->name, "Name of the link")
        ->Required()
        ->Check(NotEmpty())
        ->Check(Utf8Text());
    return command;
  }

  Command& AddWithTopics(const char* verb, Action action, const char* help) {
    Command& command = AddWithName(verb, action, help);
    command.AddOption("topics", options->topics, "Names of topics (default: all of the link)")
        ->Check(NotEmpty())
        ->Check(Utf8Text())
        ->Suggest(Suggestion::kTopics);
    return command;
  }

  Command& group;
  const Globals& globals;
  Run& run;
  const std::shared_ptr<LinkOptions> options = std::make_shared<LinkOptions>();
};

// Returns the option --from.
Option* AddSourceOptions(Command& command, LinkOptions& options) {
  Option* from = command.AddOption(
      "--from", options.from, "Addresses of Kafka listeners of the source, separated by commas");
  command
      .AddOption("--command-config", options.command_config,
                 "Properties file of a Java client or of librdkafka, with the settings for TLS and "
                 "the login at the source (default: neither)")
      ->ValueName("FILE")
      ->Check(NotEmpty())
      ->Suggest(Suggestion::kFiles)
      ->Needs(from);
  command.AddFlag("--allow-plaintext-secret", options.allows_plain_secret,
                  "Send the password or the key to this cluster even if it has no TLS");
  return from->ValueName("HOST:PORT")->Check(NotEmpty());
}

void AddSelectionOptions(Command& command, LinkOptions& options) {
  const auto add = [&](const char* name, std::optional<std::string>& pattern, const char* help) {
    command.AddOption(name, pattern, help)->ValueName("PATTERN")->Check(Utf8Text());
  };
  add("--topics", options.topic_pattern,
      "Copy only the topics whose whole names match this regular expression");
  add("--exclude-topics", options.excluded_pattern, "Do not copy the topics that match this one");
  add("--groups", options.group_pattern, "Copy only the offsets of the groups that match this one");
  command
      .AddOption("--acls", options.acls,
                 "ACLs to copy for linked topics and groups. 'exact', the default of a new link, "
                 "copies all denials, and what is allowed to one user on one name. 'wildcards' "
                 "also copies what is allowed for a prefix, for all names or to all users")
      ->Check(OneOf({"exact", "wildcards", "none"}));
}

void AddRateOption(Command& command, LinkOptions& options) {
  command
      .AddOption("--rate", options.rate,
                 "Limit for the bytes that each broker fetches in a second, such as 50MiB, or none")
      ->ValueName("SIZE")
      ->Transform(ConvertRate);
}

void AddYesOption(Command& command, LinkOptions& options) {
  command.AddFlag("--yes", options.yes, "Do not ask for confirmation");
}

void AddSetupCommands(LinkCommandGroup& commands, LinkOptions& options) {
  Command& check = commands.Add("check", CheckLink,
                                "Show what a link would copy, and what would be different here");
  AddSourceOptions(check, options)->Required();
  AddSelectionOptions(check, options);
  check.Footer(
      "The command changes nothing. Its exit code is 1 if it finds a problem, or cannot examine "
      "something.");

  Command& create = commands.AddWithName(
      "create", CreateLink, "Start to copy topics with their offsets, settings, ACLs and groups");
  AddSourceOptions(create, options)->Required();
  AddSelectionOptions(create, options);
  AddRateOption(create, options);
  create.AddFlag("--take-over", options.takes_over,
                 "Make existing topics copies of the source's topics with the same names. The "
                 "brokers set the records aside that the source lacks");
  AddYesOption(create, options);
}

void AddWatchingCommands(LinkCommandGroup& commands, LinkOptions& options) {
  commands.Add("list", ListLinks, "List the links with their sources and their lag");
  Command& status =
      commands.Add("describe", ShowLinks, "Show the progress, the lag and the problems of links");
  status.AddOption("name", options.name, "Name of the link (default: all links)")
      ->Check(NotEmpty())
      ->Check(Utf8Text());
  status.AddFlag("--partitions", options.with_partitions, "List each partition");
  status.AddFlag("--watch", options.watches, "Show the status again every second");
  status.AddFlag("--wait", options.waits,
                 "Wait until all topics have caught up, or until --timeout if that is given. The "
                 "exit code is 1 if a topic is paused, stopped, or gone at the source");
  commands.AddWithTopics("verify", VerifyLink, "Compare the copy with the source, record by record")
      .Footer(
          "The exit code is 1 if the command finds a difference, or cannot examine a partition.");
}

void AddCutOverCommands(LinkCommandGroup& commands, LinkOptions& options) {
  constexpr char kWaiting[] =
      "The command prints what is in the way, and waits for 10 minutes, or as long as you say with "
      "--timeout 30s.";
  Command& move = commands.AddWithName(
      "move-group", MoveLinkGroups,
      "Wait until groups have stopped at the source, and copy their final offsets");
  move.AddOption("groups", options.groups, "Names of groups")->Required()->Check(GroupName());
  move.AddOption("--quiet-seconds", options.quiet_seconds,
                 "If a group commits without members, its offsets at the source must stay the same "
                 "for so long (default: 15)");
  move.Footer(kWaiting);

  Command& promote = commands.AddWithTopics(
      "promote", PromoteLink,
      "Wait until the source stands still and everything is here, and open topics for producers");
  promote.AddOption("--ignore-group", options.groups, "Do not wait for this group (repeatable)")
      ->ValueName("GROUP")
      ->OneValuePerUse()
      ->Check(GroupName());
  promote.AddFlag("--accept-repeats", options.accepts_repeats,
                  "Promote even if share groups get finished records again, deleted records stay "
                  "in the bucket, or Flink cannot repeat its last commit");
  promote.AddOption("--quiet-seconds", options.quiet_seconds,
                    "If the command has seen a producer, the source must then get no record for so "
                    "long. A group with unread records that commits without members must keep its "
                    "offsets for so long, too (default: 15)");
  promote.AddFlag("--force", options.forces,
                  "Do not ask the source, because it is lost. The copy may lack its last records");
  for (const char* name : {"--ignore-group", "--quiet-seconds", "--accept-repeats"})
    promote.OptionNamed("--force")->Excludes(promote.OptionNamed(name));
  AddYesOption(promote, options);
  promote.Footer(kWaiting);
}

void AddMaintenanceCommands(LinkCommandGroup& commands, LinkOptions& options) {
  Command& alter = commands.AddWithName(
      "alter", AlterLink, "Change the settings of a link, or its addresses and its login");
  AddSourceOptions(alter, options);
  AddSelectionOptions(alter, options);
  AddRateOption(alter, options);
  alter.AddOption("--exclude-from-cut", options.excluded_from_cut, kExcludeFromCutHelp)
      ->ValueName("NAME")
      ->OneValuePerUse()
      ->Check(Utf8Text());
  alter.AddFlag("--newest-offsets", options.uses_newest_offsets, kNewestOffsetsHelp);
  alter.AddFlag("--consistent-offsets", options.uses_whole_cut, "Undo the two previous options")
      ->Excludes(alter.OptionNamed("--newest-offsets"))
      ->Excludes(alter.OptionNamed("--exclude-from-cut"));
  alter.OptionNamed("--allow-plaintext-secret")->Needs(alter.OptionNamed("--from"));
  alter.Footer(
      "--from also replaces the login, so repeat --command-config with it. A changed pattern does "
      "not affect topics that are linked already.");
  commands.AddWithName("pause", PauseLink, "Stop copying until 'link resume'");
  commands.AddWithName("resume", ResumeLink, "Continue copying after a pause");
  AddYesOption(commands.AddWithTopics("repair", RepairLink,
                                      "Let stopped partitions follow the source again"),
               options);
  AddYesOption(commands.AddWithName("delete", DeleteLink,
                                    "Delete a link. Its topics stay, and accept records"),
               options);
}

}  // namespace

void AddLinkCommands(Command& app, const Globals& globals, Run& run) {
  LinkCommandGroup commands = {
      *app.AddGroup("link", "Copy topics from Kafka or another Conclave, with the same offsets"),
      globals, run};
  AddSetupCommands(commands, *commands.options);
  AddWatchingCommands(commands, *commands.options);
  AddCutOverCommands(commands, *commands.options);
  AddMaintenanceCommands(commands, *commands.options);
}

}  // namespace conclave::tools
