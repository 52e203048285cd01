#include "tools/cli/program/program.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <wordexp.h>

#include <map>
#include <regex>

#include "absl/strings/str_split.h"
#include "tools/cli/base/help_text.h"

namespace conclave::tools {
namespace {

using testing::AnyOf;
using testing::HasSubstr;
using testing::Not;

void Collect(const CommandDescription& command, const std::string& name,
             std::map<std::string, CommandDescription>& all) {
  all[name] = command;
  for (const CommandDescription& below : command.commands)
    Collect(below, name + " " + below.name, all);
}

std::map<std::string, CommandDescription> AllCommands() {
  std::map<std::string, CommandDescription> all;
  Collect(Program().Describe(), "conclave", all);
  EXPECT_GT(all.size(), 100u);
  return all;
}

// Returns the error for a line of a shell, or "" if the parser accepts it.
std::string ErrorOf(const std::string& line) {
  wordexp_t words{};
  EXPECT_EQ(wordexp(line.substr(0, line.find_first_of("<>")).c_str(), &words, WRDE_NOCMD), 0);
  testing::internal::CaptureStderr();
  const auto code = Program().Parse(static_cast<int>(words.we_wordc), words.we_wordv);
  wordfree(&words);
  const std::string error = testing::internal::GetCapturedStderr();
  EXPECT_EQ(code.value_or(kDone), error.empty() ? kDone : kWrongUsage) << line;
  return error;
}

TEST(ProgramTest, OneThingHasOneWord) {
  for (const auto& [name, command] : AllCommands()) {
    SCOPED_TRACE(name);
    EXPECT_THAT(command.name,
                Not(AnyOf("add", "new", "remove", "rm", "ls", "show", "get", "info", "update")));
    for (const OptionDescription& option : command.options) {
      // 'status' is for a part that a cluster has only once. Things with names have 'describe'.
      EXPECT_FALSE(command.name == "status" && option.names.empty());
      if (option.names.empty()) continue;
      const std::string& word = option.names.back();
      EXPECT_THAT(word, Not(AnyOf("--validate-only", "--preview", "--check", "--confirm")));
      if (option.help.find("without changing") != std::string::npos) {
        EXPECT_EQ(word, "--dry-run");
      }
      if (option.help.find("confirmation") != std::string::npos) {
        EXPECT_EQ(word, "--yes");
      }
    }
  }
}

TEST(ProgramTest, EachHelpFitsAndHasAValidExample) {
  for (const auto& [name, command] : AllCommands()) {
    SCOPED_TRACE(name);
    const std::string help = HelpText(command, name, {});
    for (const auto line : absl::StrSplit(help, '\n')) EXPECT_LE(line.size(), kHelpColumns) << line;
    EXPECT_FALSE(std::regex_search(help, std::regex(R"(\b(U?INT|FLOAT|REQUIRED)\b|Excludes:)")));
    EXPECT_FALSE(command.examples.empty());
    for (const std::string& example : command.examples) EXPECT_EQ(ErrorOf(example), "");
  }
}

TEST(ProgramTest, LongListsOfCommandsAreGroupedByTask) {
  const auto all = AllCommands();
  for (const char* name : {"conclave", "conclave cluster"}) {
    for (const CommandDescription& command : all.at(name).commands)
      EXPECT_THAT(command.heading, HasSubstr("Commands for ")) << command.name;
  }
}

TEST(ProgramTest, AnOptionWithoutEffectIsRefused) {
  for (const auto& [name, command] : AllCommands()) {
    const std::string example = command.examples.at(0).substr(0, command.examples.at(0).find('>'));
    for (const std::string& option : command.refused_options)
      EXPECT_THAT(
          ErrorOf(example + " " + option + (option.find('=') == option.npos ? " json" : "")),
          HasSubstr("no effect"))
          << name;
    for (const OptionDescription& option : command.options) {
      std::smatch needed;
      if (!std::regex_search(option.help, needed, std::regex("^With (--[a-z-]+)")) ||
          example.find(needed[1]) != std::string::npos)
        continue;
      EXPECT_THAT(ErrorOf(example + " " + option.names.back() + (option.takes_value ? " 5" : "")),
                  HasSubstr(needed[1]))
          << name << " " << option.names.back();
    }
  }
  for (const std::string line :
       {"topic alter t --partitions 3 --allow-deletion", "consume t --output json --template x",
        "link promote l --force --ignore-group g",
        "link alter l --newest-offsets --consistent-offsets"})
    EXPECT_NE(ErrorOf("conclave " + line), "") << line;
}

TEST(ProgramTest, OldSpellingsAndThoseOfKafkaWork) {
  for (const std::string line : {"user add u",
                                 "user remove u",
                                 "acl add --user u --admin",
                                 "acl remove --user u --admin",
                                 "quota remove --user u",
                                 "config get k",
                                 "config list --changed",
                                 "offsets get g",
                                 "link status",
                                 "cert show d",
                                 "cert revoked",
                                 "storage info --data-dir d",
                                 "storage random-id",
                                 "storage format --data-dir d --like e",
                                 "top --count 1",
                                 "group redrive g",
                                 "group reset-offsets g --topic t --to-earliest --execute",
                                 "backup status",
                                 "dump raft --data-dir d --output json",
                                 "config get",
                                 "topic create t --replication-factor 1 --validate-only",
                                 "offsets set g t --to beginning",
                                 "offsets reset g t --to latest",
                                 "topic delete-records t --partition 0 --before end",
                                 "consume users --offset earliest --max-messages 1",
                                 "topics ls --bootstrap-server b:1"})
    EXPECT_EQ(ErrorOf("conclave " + line), "") << line;
}

}  // namespace
}  // namespace conclave::tools
