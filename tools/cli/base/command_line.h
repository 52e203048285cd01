#ifndef CONCLAVE_TOOLS_CLI_BASE_COMMAND_LINE_H_
#define CONCLAVE_TOOLS_CLI_BASE_COMMAND_LINE_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "tools/cli/base/command_description.h"

namespace CLI {
class App;
class Option;
}  // namespace CLI

// The commands of the program and their options. A thin layer over CLI11, whose header alone takes
// longer to compile than a command: only command_line.cc and suggest.cc include it.
namespace conclave::tools {

// Checks the text of an option before it becomes a value. `check` returns an error text, or "" if
// the text is valid.
struct ValueCheck {
  std::function<std::string(const std::string& text)> check;
  // The placeholder for such values in the help, such as KEY=VALUE; may be empty.
  std::string value_name = {};
  // All allowed values, if they are a fixed set.
  std::vector<std::string> words = {};
};

// Returns a check that accepts a whole number from `least` to `greatest`.
ValueCheck Range(int64_t least, int64_t greatest);
// Returns a check that accepts one of these words.
ValueCheck OneOf(std::vector<std::string> words);

// Thrown by an OnParsed function whose options do not fit together. The program prints the text and
// ends with kWrongUsage.
class WrongUsage : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

// An option or an argument of a command. Lives as long as the command. The methods return `this`.
class Option {
 public:
  explicit Option(CLI::Option* option) : option_(option) {}

  Option* Required();
  Option* Check(const ValueCheck& check);
  // Changes the value before it is stored. `transform` returns an error text, or "" if the value is
  // valid.
  Option* Transform(std::function<std::string(std::string& text)> transform);
  // Refuses a command line that has both options.
  Option* Excludes(const Option* other);
  // Refuses a command line that has this option without `other`.
  Option* Needs(const Option* other);
  // Shows the variable's current value as the default in the help.
  Option* ShowDefault();
  // Sets the name of the value in the help, such as TIME. By default it is N for a number, and
  // otherwise the last word of the option's name.
  Option* ValueName(const std::string& name);
  // Sets what shell completion offers as the option's value. A OneOf() check sets this
  // automatically.
  Option* Suggest(Suggestion suggestion);
  // For lists: splits a value at this character into several values.
  Option* SplitAt(char delimiter);
  // For lists: each use of the option takes only one value, so that arguments may follow it.
  Option* OneValuePerUse();

  // The number of values that the command line has for this option. Valid after parsing.
  size_t count() const;

  // Returns true if this object wraps the given CLI11 option.
  bool Wraps(const CLI::Option* option) const { return option_ == option; }
  OptionDescription Describe() const;

 private:
  CLI::Option* const option_;
  Suggestion suggestion_ = Suggestion::kNothing;
  std::vector<std::string> words_;
  std::string value_name_;
};

// A command, such as "topic create", or a group of commands, such as "topic". Lives as long as the
// program's CommandLine.
class Command {
 public:
  explicit Command(CLI::App* app) : app_(app) {}
  Command(const Command&) = delete;
  Command& operator=(const Command&) = delete;

  Command* AddCommand(const std::string& name, const std::string& help);
  // Adds a group of commands. The command line must name one of them.
  Command* AddGroup(const std::string& name, const std::string& help);

  // Adds an option ("--name") or an argument ("name"), whose value is stored in the variable. The
  // variable must outlive the parsing. It keeps its value if the option is not used. In
  // "--new,--old", the second name works, but is hidden.
  template <class Value>
  Option* AddOption(const std::string& name, Value& variable, const std::string& help);
  Option* AddFlag(const std::string& name, bool& variable, const std::string& help);

  // Lists the options that are added from now on under this heading, which must begin with
  // "Options".
  void OptionsHeading(const std::string& heading);

  // These functions return an existing option, and an existing command such as "topic list".
  Option* OptionNamed(const std::string& name);
  Command& CommandNamed(const std::string& path);

  // Lists the command under this heading, which must begin with "Commands".
  void Heading(const std::string& heading) { help_.heading = heading; }
  void Example(const std::string& line) { help_.examples.push_back(line); }
  // Adds a hidden name for the command, unless another command of its group has that name.
  void OtherName(const std::string& name);
  // Refuses an option of the program that would have no effect on this command. "--name=value"
  // refuses only that value.
  void Refuse(const std::string& option) { help_.refused_options.push_back(option); }
  // Leaves the command out of the help, of error messages and of Describe().
  void Hide();
  // Sets the text below the options in the command's help.
  void Footer(const std::string& text) { help_.footer = text; }
  // Sets a function that is called if the command line names this command, after the options have
  // their values.
  void OnParsed(std::function<void()> parsed);

  // Describes the command, its options and the commands below it.
  CommandDescription Describe() const;

 private:
  friend class CommandLine;

  // Returns the command with this name directly below this one, or null.
  Command* Find(const std::string& name) const;
  // Returns the subcommand that the user has typed, such as "list" in "topic list".
  const Command& Parsed() const;
  OptionDescription DescribeOption(CLI::Option* option) const;
  Option* Keep(CLI::Option* option);

  CLI::App* const app_;
  std::vector<std::unique_ptr<Command>> commands_;
  std::vector<std::unique_ptr<Option>> options_;
  // The parts of the description that the library does not store.
  CommandDescription help_;
};

template <>
Option* Command::AddOption(const std::string& name, std::optional<std::string>& variable,
                           const std::string& help);

// Owns all commands of the program and parses its command line.
class CommandLine {
 public:
  CommandLine(const std::string& description, const std::string& version);
  ~CommandLine();

  Command& root() { return *root_; }
  // Adds the command 'help'.
  void AddHelpCommand();

  // Parses the command line and calls the OnParsed function of the command. Returns nullopt if the
  // program must run the command now. Otherwise help, the version or an error was printed, and the
  // program must end with the returned exit code.
  std::optional<int> Parse(int argc, char** argv);

 private:
  int ShowHelp(const std::vector<std::string>& words) const;
  int ShowHelpOf(const Command& command) const;
  void CheckGlobalOptions(const Command& command) const;

  const std::unique_ptr<CLI::App> app_;
  const std::unique_ptr<Command> root_;
  // The words after "help", if that was the command.
  std::vector<std::string> help_words_;
  bool wants_help_ = false;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_BASE_COMMAND_LINE_H_
