#include "tools/cli/completion/completion_script.h"

#include <algorithm>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"

namespace conclave::tools {
namespace {

// The functions below work in bash and in zsh. zsh does not split variables into words, and it
// reserves names such as "commands" and "options".
//
// Exit code 3 of a function means that the shell must complete the name of a file.
constexpr char kCommonFunctions[] = R"(
# Prints each word of "$1" on a line of its own.
_conclave_lines() {
  local newline=$'\n'
  printf '%s\n' "${1// /$newline}"
}

# Prints the names of the cluster's topics or groups, or nothing if it does not answer in time.
_conclave_names() {
  "$program" ${bootstrap:+"--bootstrap=$bootstrap"} ${config:+"--client-config=$config"} \
    list-names "$1" 2>/dev/null
}

# Prints what can be at the place of the word "$current". The arguments are the words between the
# name of the program and this word.
_conclave_complete() {
  local word place=conclave subcommands flags valued option="" count=1
  _conclave_describe "$place"
  for word in "$@"; do
    if [[ -n $option ]]; then
      [[ $option == --bootstrap ]] && bootstrap=$word
      [[ $option == --client-config ]] && config=${word/#\~/$HOME}
      option=""
    elif [[ $word == --bootstrap=* ]]; then
      bootstrap=${word#*=}
    elif [[ $word == --client-config=* ]]; then
      config=${word#*=}
    elif [[ $word == -* ]]; then
      [[ " $valued " == *" $word "* ]] && option=$word
    elif [[ " $subcommands " == *" $word "* ]]; then
      # "help" shows the help of the command that follows.
      [[ $word == help ]] && continue
      place="$place $word"
      _conclave_describe "$place"
    else
      count=$((count + 1))
    fi
  done
  if [[ -n $option ]]; then
    _conclave_values "$place $option"
  elif [[ $current == --*=* ]]; then
    _conclave_values "$place ${current%%=*}"
  elif [[ $current == -* ]]; then
    _conclave_lines "$flags $valued"
  elif [[ -n $subcommands ]]; then
    _conclave_lines "$subcommands"
  else
    _conclave_values "$place $count"
  fi
}
)";

constexpr char kBashFunction[] = R"(
_conclave() {
  local program=${1/#\~/$HOME} bootstrap="" config="" current line prefix="" value matches
  local -a words
  COMPREPLY=()
  # COMP_WORDS would split words at "=" and ":".
  line=${COMP_LINE:0:COMP_POINT}
  current=${line##*[[:space:]]}
  read -r -a words <<<"${line%"$current"}"
  matches=$(_conclave_complete "${words[@]:1}")
  if [[ $? -eq 3 ]]; then
    compopt -o default 2>/dev/null
    return
  fi
  [[ $current == --*=* ]] && current=${current#*=}
  # Bash replaces only the part of the word after the last colon.
  [[ $current == *:* && $COMP_WORDBREAKS == *:* ]] && prefix=${current%"${current##*:}"}
  while IFS= read -r value; do
    [[ -n $value && $value == "$current"* ]] || continue
    printf -v value '%q' "${value#"$prefix"}"
    COMPREPLY+=("$value")
  done <<<"$matches"
}
complete -F _conclave conclave
)";

constexpr char kZshFunction[] = R"(
_conclave() {
  local program=${(Q)words[1]/#\~/$HOME} bootstrap="" config="" current=$PREFIX matches
  local -a found
  matches=$(_conclave_complete "${(@Q)words[2,CURRENT-1]}")
  if [[ $? -eq 3 ]]; then
    [[ $current == --*=* ]] && compset -P '*='
    _files
    return
  fi
  [[ $current == --*=* ]] && compset -P '*='
  found=(${(f)matches})
  compadd -a found
}
# The script may be a file in $fpath, or the shell may read it directly.
if [[ ${funcstack[1]} == _conclave ]]; then
  _conclave "$@"
else
  compdef _conclave conclave
fi
)";

// Returns the text in single quotes, so that a shell takes it literally.
std::string Quote(const std::string& text) {
  std::string quoted = "'";
  for (const char c : text) {
    if (c == '\'') {
      quoted += "'\\''";
    } else {
      quoted += c;
    }
  }
  return quoted + "'";
}

// Writes the functions that contain the commands and their options as tables.
class Tables {
 public:
  explicit Tables(const CommandDescription& program) { Add(program, "conclave", {}); }

  std::string Text() const {
    return absl::StrCat(
        "# Sets the subcommands of the command \"$1\", its flags, and its options with a value.\n"
        "_conclave_describe() {\n  case \"$1\" in\n",
        commands_,
        "  esac\n}\n\n"
        "# Prints the values of an option or an argument. \"$1\" is the command with the name of "
        "the\n# option or the number of the argument.\n"
        "_conclave_values() {\n  case \"$1\" in\n",
        values_, "  esac\n}\n");
  }

 private:
  struct OptionNames {
    std::vector<std::string> flags;
    std::vector<std::string> valued;
  };

  // `place` is the full name of the command. `names` contains the options of the commands above it,
  // which may follow this command, too.
  void Add(const CommandDescription& command, const std::string& place, OptionNames names) {
    for (const OptionDescription& option : command.options) {
      auto& list = option.takes_value ? names.valued : names.flags;
      for (const std::string& name : option.names) {
        if (std::find(list.begin(), list.end(), name) == list.end()) list.push_back(name);
      }
    }
    std::vector<std::string> subcommands;
    for (const CommandDescription& subcommand : command.commands) {
      subcommands.push_back(subcommand.name);
      // The shell uses the first entry that matches, so the entries of subcommands come first.
      Add(subcommand, absl::StrCat(place, " ", subcommand.name), names);
    }
    absl::StrAppend(&commands_, "    ", Quote(place),
                    ")\n      subcommands=", Quote(absl::StrJoin(subcommands, " ")),
                    "\n      flags=", Quote(absl::StrJoin(names.flags, " ")),
                    "\n      valued=", Quote(absl::StrJoin(names.valued, " ")), "\n      ;;\n");
    AddValues(command, place);
  }

  void AddValues(const CommandDescription& command, const std::string& place) {
    int arguments = 0;
    for (const OptionDescription& option : command.options) {
      std::vector<std::string> patterns;
      for (const std::string& name : option.names) {
        patterns.push_back(absl::StrCat(Quote(place + " "), "*", Quote(name)));
      }
      if (option.names.empty()) {
        ++arguments;
        patterns.push_back(option.repeats ? absl::StrCat(Quote(place + " "), "[0-9]*")
                                          : Quote(absl::StrCat(place, " ", arguments)));
      }
      const std::string action = ActionFor(option);
      if (action.empty()) continue;
      absl::StrAppend(&values_, "    ", absl::StrJoin(patterns, "|"), ") ", action, " ;;\n");
    }
  }

  // Returns the shell command that prints the values; empty if there is nothing to suggest.
  static std::string ActionFor(const OptionDescription& option) {
    switch (option.suggestion) {
      case Suggestion::kNothing:
        return "";
      case Suggestion::kWords:
        return absl::StrCat("_conclave_lines ", Quote(absl::StrJoin(option.words, " ")));
      case Suggestion::kTopics:
        return "_conclave_names topics";
      case Suggestion::kGroups:
        return "_conclave_names groups";
      case Suggestion::kFiles:
        return "return 3";
    }
    return "";
  }

  std::string commands_;
  std::string values_;
};

}  // namespace

std::string CompletionScript(const CommandDescription& program, Shell shell) {
  const bool bash = shell == Shell::kBash;
  return absl::StrCat(bash ? "" : "#compdef conclave\n",
                      "# Completes the command line of conclave. Printed by 'conclave completion ",
                      bash ? "bash" : "zsh", "'.\n\n", Tables(program).Text(), kCommonFunctions,
                      bash ? kBashFunction : kZshFunction);
}

}  // namespace conclave::tools
