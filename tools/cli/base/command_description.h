#ifndef CONCLAVE_TOOLS_CLI_BASE_COMMAND_DESCRIPTION_H_
#define CONCLAVE_TOOLS_CLI_BASE_COMMAND_DESCRIPTION_H_

#include <string>
#include <vector>

namespace conclave::tools {

// What a shell suggests as the value of an option or an argument.
enum class Suggestion { kNothing, kWords, kTopics, kGroups, kFiles };

// An option such as "--format", or an argument such as the name of a topic.
struct OptionDescription {
  // All names with their hyphens, such as "-h" and "--help". Empty for an argument.
  std::vector<std::string> names;
  // True if the option takes a value; false for a flag.
  bool takes_value = false;
  // True for a positional argument that takes all remaining words of the command line.
  bool repeats = false;
  Suggestion suggestion = Suggestion::kNothing;
  // The values that shell completion offers if `suggestion` is kWords.
  std::vector<std::string> words = {};
};

// A command and the commands below it. Hidden commands are left out.
struct CommandDescription {
  std::string name;
  std::vector<OptionDescription> options;
  std::vector<CommandDescription> commands = {};
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_BASE_COMMAND_DESCRIPTION_H_
