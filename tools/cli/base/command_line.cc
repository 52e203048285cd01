#include "tools/cli/base/command_line.h"

#include <glog/logging.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <iostream>
#include <type_traits>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "common/base/bytes/utf8.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/base/help_text.h"
#include "tools/cli/base/suggest.h"

namespace conclave::tools {

namespace {

// The library would read "010" as the octal number 8, and an empty text as 0.
std::string ToDecimal(std::string& text) {
  if (text.empty()) return "\"\" is not a whole number";
  int64_t number = 0;
  if (absl::SimpleAtoi(text, &number)) text = absl::StrCat(number);
  return "";
}

template <class Value>
constexpr bool kIsInteger = std::is_integral_v<Value>;
template <class Value>
constexpr bool kIsInteger<std::optional<Value>> = kIsInteger<Value>;
template <class Value>
constexpr bool kIsInteger<std::vector<Value>> = kIsInteger<Value>;

}  // namespace

ValueCheck Range(int64_t least, int64_t greatest) {
  return {[least, greatest](const std::string& text) -> std::string {
    int64_t number = 0;
    if (absl::SimpleAtoi(text, &number) && number >= least && number <= greatest) return "";
    return absl::StrCat("\"", ToValidUtf8(text), "\" is not a whole number from ", least, " to ",
                        greatest);
  }};
}

ValueCheck OneOf(std::vector<std::string> words) {
  const std::string list = absl::StrJoin(words, ", ");
  return {[words, list](const std::string& text) -> std::string {
            if (std::find(words.begin(), words.end(), text) != words.end()) return "";
            return absl::StrCat("\"", ToValidUtf8(text), "\" is not one of ", list);
          },
          "", words};
}

// --- Option

Option* Option::Required() {
  option_->required();
  return this;
}

Option* Option::Check(const ValueCheck& check) {
  option_->check(
      CLI::Validator([check = check.check](std::string& text) { return check(text); }, ""));
  if (!check.value_name.empty()) value_name_ = check.value_name;
  if (!check.words.empty()) {
    suggestion_ = Suggestion::kWords;
    words_ = check.words;
  }
  return this;
}

Option* Option::Transform(std::function<std::string(std::string& text)> transform) {
  option_->transform(CLI::Validator(std::move(transform), ""));
  return this;
}

Option* Option::Excludes(const Option* other) {
  option_->excludes(other->option_);
  return this;
}

Option* Option::Needs(const Option* other) {
  option_->needs(other->option_);
  return this;
}

Option* Option::ShowDefault() {
  option_->capture_default_str();
  return this;
}

Option* Option::ValueName(const std::string& name) {
  value_name_ = name;
  return this;
}

Option* Option::Suggest(Suggestion suggestion) {
  suggestion_ = suggestion;
  return this;
}

Option* Option::SplitAt(char delimiter) {
  option_->delimiter(delimiter);
  return this;
}

Option* Option::OneValuePerUse() {
  option_->allow_extra_args(false);
  return this;
}

size_t Option::count() const { return option_->count(); }

OptionDescription Option::Describe() const {
  OptionDescription described;
  for (const std::string& name : option_->get_snames()) described.names.push_back("-" + name);
  if (!option_->get_lnames().empty())
    described.names.push_back("--" + option_->get_lnames().front());
  described.takes_value = option_->get_items_expected_max() > 0;
  described.repeats = option_->get_items_expected_max() > 1;
  described.suggestion = suggestion_;
  described.words = words_;
  const std::string& name = option_->get_single_name();
  described.value_name =
      value_name_.empty() ? absl::AsciiStrToUpper(name.substr(name.rfind('-') + 1)) : value_name_;
  described.help = option_->get_description();
  described.default_value = option_->get_default_str();
  described.is_required = option_->get_required();
  for (const CLI::Option* needed : option_->get_needs())
    described.needs.push_back(needed->get_name());
  std::ranges::sort(described.needs);
  described.heading = option_->get_group();
  return described;
}

// --- Command

Command* Command::AddCommand(const std::string& name, const std::string& help) {
  CLI::App* app = app_->add_subcommand(name, help);
  // Options of the program may follow the command.
  app->fallthrough();
  return commands_.emplace_back(std::make_unique<Command>(app)).get();
}

Command* Command::AddGroup(const std::string& name, const std::string& help) {
  Command* group = AddCommand(name, help);
  group->app_->require_subcommand(1);
  return group;
}

Option* Command::Keep(CLI::Option* option) {
  return options_.emplace_back(std::make_unique<Option>(option)).get();
}

template <class Value>
Option* Command::AddOption(const std::string& name, Value& variable, const std::string& help) {
  Option* option = Keep(app_->add_option(name, variable, help));
  return kIsInteger<Value>
             ? option->Transform(&ToDecimal)->ValueName(name.starts_with('-') ? "N" : "")
             : option;
}

// The library would store nullopt for an empty text.
template <>
Option* Command::AddOption(const std::string& name, std::optional<std::string>& variable,
                           const std::string& help) {
  return Keep(app_->add_option_function<std::string>(
      name, [&variable](const std::string& text) { variable = text; }, help));
}

template Option* Command::AddOption(const std::string&, std::string&, const std::string&);
template Option* Command::AddOption(const std::string&, int32_t&, const std::string&);
template Option* Command::AddOption(const std::string&, int64_t&, const std::string&);
template Option* Command::AddOption(const std::string&, uint64_t&, const std::string&);
template Option* Command::AddOption(const std::string&, double&, const std::string&);
template Option* Command::AddOption(const std::string&, std::optional<int32_t>&,
                                    const std::string&);
template Option* Command::AddOption(const std::string&, std::optional<int64_t>&,
                                    const std::string&);
template Option* Command::AddOption(const std::string&, std::optional<uint64_t>&,
                                    const std::string&);
template Option* Command::AddOption(const std::string&, std::vector<std::string>&,
                                    const std::string&);
template Option* Command::AddOption(const std::string&, std::vector<int32_t>&, const std::string&);

Option* Command::AddFlag(const std::string& name, bool& variable, const std::string& help) {
  return Keep(app_->add_flag(name, variable, help));
}

void Command::Hide() { app_->group(""); }

void Command::OptionsHeading(const std::string& heading) {
  app_->option_defaults()->group(heading);
}

Option* Command::OptionNamed(const std::string& name) {
  const CLI::Option* option = app_->get_option(name);
  return std::ranges::find_if(options_, [&](const auto& known) { return known->Wraps(option); })
      ->get();
}

Command* Command::Find(const std::string& name) const {
  for (const auto& command : commands_) {
    if (command->app_->check_name(name)) return command.get();
  }
  return nullptr;
}

Command& Command::CommandNamed(const std::string& path) {
  Command* command = this;
  for (const auto word : absl::StrSplit(path, ' ', absl::SkipEmpty())) {
    command = command->Find(std::string(word));
    CHECK(command != nullptr) << "there is no command " << path;
  }
  return *command;
}

const Command& Command::Parsed() const {
  for (const auto& command : commands_) {
    if (command->app_->parsed()) return command->Parsed();
  }
  return *this;
}

void Command::OtherName(const std::string& name) {
  const auto has_name = [&](CLI::App* other) { return other->check_name(name); };
  if (std::ranges::none_of(app_->get_parent()->get_subcommands(nullptr), has_name))
    app_->alias(name);
}

void Command::OnParsed(std::function<void()> parsed) { app_->callback(std::move(parsed)); }

OptionDescription Command::DescribeOption(CLI::Option* option) const {
  for (const auto& known : options_) {
    if (known->Wraps(option)) return known->Describe();
  }
  // The library's own options, such as --help, have no wrapper.
  return Option(option).Describe();
}

CommandDescription Command::Describe() const {
  CommandDescription described = help_;
  described.name = app_->get_name();
  described.help = app_->get_description();
  for (CLI::Option* option : app_->get_options()) {
    described.options.push_back(DescribeOption(option));
  }
  for (const auto& command : commands_) {
    if (!command->app_->get_group().empty()) described.commands.push_back(command->Describe());
  }
  return described;
}

// --- CommandLine

CommandLine::CommandLine(const std::string& description, const std::string& version)
    : app_(std::make_unique<CLI::App>(description)), root_(std::make_unique<Command>(app_.get())) {
  app_->require_subcommand(1);
  app_->fallthrough();
  app_->set_version_flag("--version", version, "Print the version");
}

CommandLine::~CommandLine() = default;

void CommandLine::AddHelpCommand() {
  Command* help = root_->AddCommand("help", "Show the help of the program or of a command");
  help->AddOption("command", help_words_, "Words of the command");
  help->OnParsed([this] { wants_help_ = true; });
}

int CommandLine::ShowHelp(const std::vector<std::string>& words) const {
  const Command* at = root_.get();
  for (const std::string& word : words) {
    at = at->Find(word);
    if (at == nullptr) {
      const std::string why = ExplainUnknown(*app_, words);
      std::cerr << "conclave: " << (why.empty() ? "there is no command '" + word + "'" : why)
                << std::endl;
      return kWrongUsage;
    }
  }
  return ShowHelpOf(*at);
}

int CommandLine::ShowHelpOf(const Command& command) const {
  std::vector<std::string> globals;
  for (const CLI::Option* option : app_->get_options()) {
    const std::string name = option->get_name();
    if (&command != root_.get() && option != app_->get_version_ptr() &&
        std::ranges::count(command.help_.refused_options, name) == 0)
      globals.push_back(name);
  }
  std::cout << HelpText(command.Describe(), FullName(command.app_), globals) << std::flush;
  return kDone;
}

void CommandLine::CheckGlobalOptions(const Command& command) const {
  for (const std::string& name : command.help_.refused_options) {
    const CLI::Option* option = app_->get_option(name.substr(0, name.find('=')));
    if (option->count() == 0) continue;
    if (name == option->get_name() || name == option->get_name() + "=" + option->results().back())
      throw WrongUsage(name + " would have no effect on '" + FullName(command.app_) +
                       "'; leave it out");
  }
}

namespace {

// CLI11 splits a value such as "[a,b]" into a list, so 'group delete' would delete other groups
// than the named one. A zero byte at the end of such a word prevents that. No real argument
// contains one.
std::vector<std::string> ReversedWordsWithMarks(int argc, char** argv) {
  std::vector<std::string> words;
  for (int i = argc - 1; i > 0; --i) {
    std::string& word = words.emplace_back(argv[i]);
    if (word.ends_with(']')) word.push_back('\0');
  }
  return words;
}

// Lets every option remove that mark before it checks its value.
void RemoveMarksIn(CLI::App& app) {
  const auto remove_mark = [](std::string value) { return value.substr(0, value.find('\0')); };
  for (CLI::Option* option : app.get_options()) option->transform(remove_mark);
  for (CLI::App* command : app.get_subcommands(nullptr)) RemoveMarksIn(*command);
}

}  // namespace

std::optional<int> CommandLine::Parse(int argc, char** argv) {
  RemoveMarksIn(*app_);

  try {
    app_->parse(ReversedWordsWithMarks(argc, argv));
    CheckGlobalOptions(root_->Parsed());
  } catch (const CLI::CallForHelp&) {
    return ShowHelpOf(root_->Parsed());
  } catch (const CLI::ParseError& error) {
    if (error.get_exit_code() == 0) {
      app_->exit(error);
      return kDone;
    }
    const std::string why = ExplainUnknown(*app_, std::vector<std::string>(argv + 1, argv + argc));
    if (why.empty()) {
      app_->exit(error);
      return kWrongUsage;
    }
    std::cerr << "conclave: " << why << "\nRun with --help for more information." << std::endl;
    return kWrongUsage;
  } catch (const WrongUsage& error) {
    std::cerr << "conclave: " << error.what() << "\nRun with --help for more information."
              << std::endl;
    return kWrongUsage;
  }
  if (wants_help_) return ShowHelp(help_words_);
  return std::nullopt;
}

}  // namespace conclave::tools
