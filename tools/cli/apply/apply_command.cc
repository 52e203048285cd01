#include <algorithm>
#include <atomic>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <iostream>
#include <memory>
#include <string>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "tools/cli/apply/commands.h"
#include "tools/cli/apply/sections.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/base/option_checks.h"
#include "tools/cli/session/admin_session.h"
#include "tools/cli/session/progress.h"
#include "tools/cli/topic/new_partitions.h"

namespace conclave::tools {
namespace {

constexpr size_t kMaxFileBytes = 64 << 20;

struct ApplyArguments {
  std::string file;
  bool dry_run = false;
  ApplyOptions options;
};

// Reads a file or a pipe. The path "-" stands for stdin.
absl::StatusOr<std::string> ReadInput(const std::string& path) {
  const auto error = [&path](const char* why) {
    return MakeError(v1::INVALID_REQUEST, "cannot read ", path, ": ", why);
  };
  const std::unique_ptr<FILE, int (*)(FILE*)> opened(
      path == "-" ? nullptr : std::fopen(path.c_str(), "re"), &std::fclose);
  FILE* const file = path == "-" ? stdin : opened.get();
  if (file == nullptr) return error(std::strerror(errno));
  std::string text;
  char buffer[4096];
  while (const size_t count = std::fread(buffer, 1, sizeof(buffer), file)) {
    text.append(buffer, count);
    if (text.size() > kMaxFileBytes) return error("it has more than 64 MiB; check the path");
  }
  if (std::ferror(file) != 0) return error(std::strerror(errno));
  return text;
}

absl::StatusOr<Sections> ReadWantedState(const ApplyArguments& arguments) {
  ASSIGN_OR_RETURN(const std::string text, ReadInput(arguments.file));
  ASSIGN_OR_RETURN(const FileTable file,
                   FileTable::Parse(text, arguments.file == "-" ? "stdin" : arguments.file));
  ASSIGN_OR_RETURN(Sections sections, ReadSections(file));
  if (arguments.options.delete_topics && !file.Has("topic")) {
    return file.Error(
        "--delete-topics needs a file with topics. To delete all topics, write topic = [] in the "
        "first line");
  }
  return sections;
}

absl::StatusOr<Plan> MakePlan(const Sections& sections, const ApplyOptions& options,
                              AdminSession& session) {
  Plan plan;
  for (const auto& section : sections) RETURN_IF_ERROR(section->Load(session));
  for (const auto& section : sections) RETURN_IF_ERROR(section->AddToPlan(options, &session, plan));
  for (const auto& section : sections) section->AddLastRequests(options, &session, plan);
  return plan;
}

// Calls Plan::Validate() or Plan::Execute(), and shows the progress on a terminal.
bool RunWithProgress(Plan& plan, bool (Plan::*pass)(const Plan::OnProgress&), const char* verb) {
  std::atomic<size_t> done = 0;
  const Progress progress(-1, [&done, verb, total = plan.changes().size()] {
    return absl::StrCat(verb, " ", done.load(), " of ", total, " changes");
  });
  return (plan.*pass)([&done](size_t count) { done = count; });
}

std::string Summary(const Plan& plan, bool was_executed) {
  const size_t total = plan.changes().size();
  if (total == 0) return "There is no difference.";
  const std::string changes = absl::StrCat(total, total == 1 ? " change" : " changes");
  if (!was_executed) return absl::StrCat("The file needs ", changes, ". Nothing was changed.");
  if (plan.Errors().empty()) return absl::StrCat("Applied ", changes, ".");
  return absl::StrCat("Applied ", std::ranges::count_if(plan.changes(), &PlannedChange::is_applied),
                      " of ", changes,
                      ". Remove the cause of the error, and repeat the command for the rest.");
}

int ApplyPlan(const Globals& globals, bool dry_run, AdminSession& session, Plan& plan) {
  if (!globals.json()) std::cout << plan.ToText() << std::flush;
  const bool executes = RunWithProgress(plan, &Plan::Validate, "Checked") && !dry_run;
  int exit_code = dry_run && !plan.changes().empty() ? kRefused : kDone;
  if (executes && RunWithProgress(plan, &Plan::Execute, "Applied")) {
    const Progress progress(-1, [] { return std::string("Waiting for the new partitions"); });
    exit_code = WaitForNewPartitions(session, globals, plan.growing_topics());
  }
  for (const absl::Status& error : plan.Errors()) exit_code = std::max(exit_code, Report(error));
  if (globals.json()) {
    Json json = plan.ToJson();
    json.Set("dry_run", dry_run);
    PrintJson(json);
  } else {
    std::cout << Summary(plan, executes) << std::endl;
  }
  return exit_code;
}

int ApplyFile(const Globals& globals, ApplyArguments arguments) {
  arguments.options.timeout_ms = globals.timeout_seconds * 1000;
  const auto sections = ReadWantedState(arguments);
  if (!sections.ok()) return Report(sections.status());
  return WithSession(globals, [&](AdminSession& session) -> int {
    auto plan = MakePlan(*sections, arguments.options, session);
    if (!plan.ok()) return Report(plan.status());
    return ApplyPlan(globals, arguments.dry_run, session, *plan);
  });
}

}  // namespace

void AddApplyCommand(Command& app, const Globals& globals, Run& run) {
  auto arguments = std::make_shared<ApplyArguments>();
  Command* command = app.AddCommand(
      "apply", "Show how the cluster differs from a file of 'export', and make it equal");
  command->AddOption("file", arguments->file, "The TOML file, or - for stdin")
      ->Required()
      ->Check(NotEmpty())
      ->Suggest(Suggestion::kFiles);
  command->AddFlag("--dry-run", arguments->dry_run,
                   "Show and check the changes, but do not make them. The exit code is 1 if there "
                   "is a difference");
  command->AddFlag("--delete-topics", arguments->options.delete_topics,
                   "Delete the topics that are not in the file, with all their records");
  command->AddFlag("--allow-deletion", arguments->options.allow_deletion,
                   "Allow changes that can delete records, such as a shorter retention, fewer "
                   "replicas, or the end of deletion.protection");
  command->AddFlag(
      "--allow-admin-removal", arguments->options.allow_admin_removal,
      "Allow changes of ACLs and roles that take the permission to alter the cluster from a "
      "user");
  command->AddFlag("--keep-denials", arguments->options.keep_denials,
                   "Keep the ACLs that deny something, and the members of roles that have only "
                   "such ACLs, even if they are not in the file");
  command->Footer(
      "The command checks all changes before it makes the first one. It resets the settings of a "
      "topic that the file lacks.\nIf the file has ACLs, the command removes all other ACLs. The "
      "same is true for quotas and roles.\nSee docs/topics-as-code.md.");
  command->OnParsed([&globals, &run, arguments] {
    run = [&globals, arguments] { return ApplyFile(globals, *arguments); };
  });
}

}  // namespace conclave::tools
