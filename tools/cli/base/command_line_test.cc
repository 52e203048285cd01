#include "tools/cli/base/command_line.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

namespace conclave::tools {
namespace {

using Names = std::vector<std::string>;

const OptionDescription* Find(const CommandDescription& command, const Names& names) {
  const auto found = std::find_if(command.options.begin(), command.options.end(),
                                  [&](const OptionDescription& o) { return o.names == names; });
  return found == command.options.end() ? nullptr : &*found;
}

TEST(CommandLineTest, BracketsAreOrdinaryCharacters) {
  CommandLine line("A program", "1.0");
  Command* command = line.root().AddCommand("delete", "Delete");
  Names groups, headers;
  std::string key;
  command->AddOption("group", groups, "Groups");
  command->AddOption("--header", headers, "Headers");
  command->AddOption("--key", key, "Key")->Check(OneOf({"[k]"}));
  Names words = {"program", "delete", "[a,b]", "[]", "--key", "[k]", "--header=[c,d]"};
  std::vector<char*> argv;
  for (std::string& word : words) argv.push_back(word.data());
  ASSERT_EQ(line.Parse(static_cast<int>(argv.size()), argv.data()), std::nullopt);
  EXPECT_EQ(groups, (Names{"[a,b]", "[]"}));
  EXPECT_EQ(headers, Names{"[c,d]"});
  EXPECT_EQ(key, "[k]");
}

TEST(CommandLineTest, DescribesCommandsAndOptions) {
  CommandLine line("A program", "1.0");
  Command* topic = line.root().AddGroup("topic", "Topics");
  Command* read = topic->AddCommand("read", "Read");
  line.root().AddCommand("secret", "Secret")->Hide();
  Names topics;
  std::string format;
  bool all = false;
  read->AddOption("name", topics, "Names")->Suggest(Suggestion::kTopics);
  read->AddOption("-f,--format", format, "Format")->Check(OneOf({"json", "lines"}));
  read->AddFlag("--all", all, "All");

  const CommandDescription program = line.root().Describe();
  ASSERT_EQ(program.commands.size(), 1u);
  EXPECT_EQ(program.commands[0].name, "topic");
  EXPECT_NE(Find(program, {"--version"}), nullptr);
  ASSERT_EQ(program.commands[0].commands.size(), 1u);
  const CommandDescription& described = program.commands[0].commands[0];
  EXPECT_EQ(described.name, "read");

  const OptionDescription* argument = Find(described, {});
  ASSERT_NE(argument, nullptr);
  EXPECT_TRUE(argument->repeats);
  EXPECT_EQ(argument->suggestion, Suggestion::kTopics);
  const OptionDescription* option = Find(described, {"-f", "--format"});
  ASSERT_NE(option, nullptr);
  EXPECT_TRUE(option->takes_value);
  EXPECT_FALSE(option->repeats);
  EXPECT_EQ(option->suggestion, Suggestion::kWords);
  EXPECT_EQ(option->words, Names({"json", "lines"}));
  const OptionDescription* flag = Find(described, {"--all"});
  ASSERT_NE(flag, nullptr);
  EXPECT_FALSE(flag->takes_value);
}

TEST(CommandLineTest, AnEmptyValueIsNotAbsent) {
  for (const std::string value : {"", "[a]", "{}"}) {
    CommandLine line("A program", "1.0");
    Command* read = line.root().AddCommand("read", "Read");
    std::optional<std::string> key;
    std::optional<std::string> other;
    read->AddOption("--key", key, "Key");
    read->AddOption("--other", other, "Other");
    std::string arguments[] = {"program", "read", "--key", value};
    char* argv[] = {arguments[0].data(), arguments[1].data(), arguments[2].data(),
                    arguments[3].data()};
    EXPECT_EQ(line.Parse(4, argv), std::nullopt);
    EXPECT_EQ(key, value);
    EXPECT_EQ(other, std::nullopt);
  }
}

}  // namespace
}  // namespace conclave::tools
