#include "tools/cli/completion/completion_script.h"

#include <gtest/gtest.h>

namespace conclave::tools {
namespace {

CommandDescription Program() {
  const OptionDescription help = {.names = {"-h", "--help"}};
  const OptionDescription output = {.names = {"--output"},
                                    .takes_value = true,
                                    .suggestion = Suggestion::kWords,
                                    .words = {"table", "json"}};
  const OptionDescription topics = {
      .names = {}, .takes_value = true, .repeats = true, .suggestion = Suggestion::kTopics};
  const OptionDescription file = {
      .names = {"--file"}, .takes_value = true, .suggestion = Suggestion::kFiles};
  return {"",
          {help, output},
          {{"topic", {help}, {{"delete", {help, topics}}}}, {"produce", {help, file}}}};
}

TEST(CompletionScriptTest, ContainsTheWholeCommandTree) {
  for (const Shell shell : {Shell::kBash, Shell::kZsh}) {
    const std::string script = CompletionScript(Program(), shell);
    for (const char* part : {
             "'conclave')\n      subcommands='topic produce'\n",
             "'conclave topic')\n      subcommands='delete'\n",
             // Options of the program may follow every command.
             "'conclave topic delete')\n      subcommands=''\n      flags='-h --help'\n"
             "      valued='--output'\n",
             "'conclave '*'--output') _conclave_lines 'table json' ;;",
             "'conclave topic delete '[0-9]*) _conclave_names topics ;;",
             "'conclave produce '*'--file') return 3 ;;",
             kListNamesCommand,
         }) {
      EXPECT_NE(script.find(part), std::string::npos) << part << "\n" << script;
    }
  }
}

TEST(CompletionScriptTest, EachShellRegistersTheFunctionInItsOwnWay) {
  const std::string bash = CompletionScript(Program(), Shell::kBash);
  const std::string zsh = CompletionScript(Program(), Shell::kZsh);
  EXPECT_NE(bash.find("\ncomplete -F _conclave conclave\n"), std::string::npos);
  EXPECT_EQ(zsh.find("#compdef conclave\n"), 0u);
  EXPECT_NE(zsh.find("compdef _conclave conclave\n"), std::string::npos);
}

}  // namespace
}  // namespace conclave::tools
