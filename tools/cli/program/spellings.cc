#include "tools/cli/program/spellings.h"

#include <string>
#include <utility>

namespace conclave::tools {
namespace {

// Each pair has a verb and a hidden synonym. For example, 'topic ls' runs 'topic list'.
constexpr std::pair<const char*, const char*> kSynonyms[] = {
    {"list", "ls"},       {"describe", "status"}, {"describe", "show"},       {"describe", "get"},
    {"describe", "info"}, {"status", "describe"}, {"create", "add"},          {"delete", "remove"},
    {"delete", "rm"},     {"alter", "update"},    {"list-revoked", "revoked"}};

}  // namespace

void AddOtherSpellings(Command& root) {
  // 'cluster describe' runs 'cluster health', because 'cluster status' shows only a local cluster.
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
