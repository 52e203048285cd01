#include "tools/cli/program/spellings.h"

#include <string>
#include <utility>

namespace conclave::tools {
namespace {

// Each command with the first name also has the second one.
constexpr std::pair<const char*, const char*> kSynonyms[] = {
    {"list", "ls"},       {"describe", "status"}, {"describe", "show"},       {"describe", "get"},
    {"describe", "info"}, {"status", "describe"}, {"create", "add"},          {"delete", "remove"},
    {"delete", "rm"},     {"alter", "update"},    {"list-revoked", "revoked"}};

}  // namespace

void AddOtherSpellings(Command& root) {
  // The local 'cluster status' must not answer for a cluster in production.
  root.CommandNamed("cluster health").OtherName("describe");
  root.CommandNamed("offsets set").OtherName("reset");
  root.CommandNamed("bucket").OtherName("backup");
  for (const CommandDescription& group : root.Describe().commands) {
    if (group.commands.empty()) continue;
    const std::string& name = group.name;
    root.CommandNamed(name).OtherName(name.ends_with('s') ? name.substr(0, name.size() - 1)
                                                          : name + "s");
    for (const CommandDescription& command : group.commands) {
      for (const auto& [verb, synonym] : kSynonyms) {
        if (command.name == verb) root.CommandNamed(name + " " + verb).OtherName(synonym);
      }
    }
  }
}

}  // namespace conclave::tools
