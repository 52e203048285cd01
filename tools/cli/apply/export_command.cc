#include <algorithm>
#include <iostream>
#include <memory>
#include <string>
#include <vector>

#include "common/base/error/error.h"
#include "tools/cli/apply/commands.h"
#include "tools/cli/apply/sections.h"
#include "tools/cli/base/command_line.h"
#include "tools/cli/session/admin_session.h"

namespace conclave::tools {
namespace {

// Prints nothing unless all sections are complete, because 'apply' removes what a file lacks.
int ExportCluster(const Globals& globals, AdminSession& session,
                  const std::vector<std::string>& only) {
  Sections sections = AllSections();
  std::erase_if(sections, [&only](const auto& section) {
    return !only.empty() && std::ranges::count(only, section->key()) == 0;
  });
  for (const auto& section : sections) {
    const absl::Status loaded = section->Load(session);
    if (loaded.ok()) continue;
    return Report(MakeError(ErrorCodeOf(loaded), "cannot export the section '", section->key(),
                            "': ", loaded.message(),
                            IsRetriable(loaded) ? "" : "\n--only selects other sections."));
  }
  const auto text = ExportSections(sections);
  if (!text.ok()) return Report(text.status());
  if (!globals.json()) {
    std::cout << *text << std::flush;
    return kDone;
  }
  const auto file = FileTable::Parse(*text, "export");
  if (!file.ok()) return Report(file.status());
  PrintJson(Json::FromText(file->ToJson()));
  return kDone;
}

}  // namespace

void AddExportCommand(Command& app, const Globals& globals, Run& run) {
  Command* command = app.AddCommand(
      "export", "Print the topics, settings, quotas, roles and ACLs as one TOML file for 'apply'");
  auto only = std::make_shared<std::vector<std::string>>();
  command->AddOption("--only", *only, "Print only these sections, separated by commas")
      ->ValueName("SECTIONS")
      ->OneValuePerUse()
      ->SplitAt(',')
      ->Check(OneOf(SectionKeys()));
  command->Footer(
      "The file has no users, passwords, internal topics or records. It lacks the topics that you "
      "may not describe.\nSee docs/topics-as-code.md.");
  command->OnParsed([&globals, &run, only] {
    run = [&globals, only] {
      return WithSession(
          globals, [&](AdminSession& session) { return ExportCluster(globals, session, *only); });
    };
  });
}

}  // namespace conclave::tools
