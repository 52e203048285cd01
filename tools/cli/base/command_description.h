#ifndef CONCLAVE_TOOLS_CLI_BASE_COMMAND_DESCRIPTION_H_
#define CONCLAVE_TOOLS_CLI_BASE_COMMAND_DESCRIPTION_H_

#include <string>
#include <vector>

namespace conclave::tools {

// What a shell suggests as the value of an option or an argument.
enum class Suggestion { kNothing, kWords, kTopics, kGroups, kFiles };

// An option such as "--format", or an argument such as the name of a topic.
struct OptionDescription {
  // The names with their hyphens, such as "-h" and "--help", without hidden spellings. Empty for an
  // argument.
  std::vector<std::string> names;
  // True if the option takes a value; false for a flag.
  bool takes_value = false;
  // True for a positional argument that takes all remaining words of the command line.
  bool repeats = false;
  Suggestion suggestion = Suggestion::kNothing;
  // The values that shell completion offers if `suggestion` is kWords.
  std::vector<std::string> words = {};
  // The placeholder for the value in the help, such as FILE.
  std::string value_name = {};
  std::string help = {};
  // Empty if the help shows no default.
  std::string default_value = {};
  bool is_required = false;
  // The options without which this one is refused.
  std::vector<std::string> needs = {};
  // The heading under which the help lists the option.
  std::string heading = "Options";
};

// A command and the commands below it. Hidden commands are left out.
struct CommandDescription {
  std::string name;
  std::vector<OptionDescription> options;
  std::vector<CommandDescription> commands = {};
  // The first sentence also appears in the help of the group.
  std::string help = {};
  std::string footer = {};
  // Each example is a complete shell command.
  std::vector<std::string> examples = {};
  // The heading under which the help of the group lists the command.
  std::string heading = "Commands";
  // The options of the program that this command refuses, because they would have no effect.
  std::vector<std::string> refused_options = {};
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_BASE_COMMAND_DESCRIPTION_H_
