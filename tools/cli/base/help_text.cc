#include "tools/cli/base/help_text.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"

namespace conclave::tools {
namespace {

// If the name of an option is longer than this, its description begins on the next line.
constexpr size_t kLongestTerm = 26;

struct HelpItem {
  std::string heading, term, text;
};

// Appends the words of `text` to `line`. Further lines are indented by the length of `line`.
std::string Wrapped(const std::string& text, std::string line = "") {
  const size_t indent = line.size();
  std::string lines;
  for (const auto word : absl::StrSplit(text, ' ', absl::SkipEmpty())) {
    if (line.size() > indent && line.size() + 1 + word.size() > kHelpColumns) {
      lines += line + "\n";
      line.assign(indent, ' ');
    }
    absl::StrAppend(&line, line.size() > indent ? " " : "", word);
  }
  return lines + line + "\n";
}

// Wraps a text, but keeps indented lines and the line breaks after whole sentences.
std::string Paragraphs(const std::string& text) {
  std::string result, paragraph;
  for (const std::string& line : std::vector<std::string>(absl::StrSplit(text, '\n'))) {
    if (line.starts_with(' ')) {
      result += line + "\n";
      continue;
    }
    paragraph += " " + line;
    if (!line.ends_with('.') && !line.ends_with(':')) continue;
    result += Wrapped(paragraph);
    paragraph.clear();
  }
  return paragraph.empty() ? result : result + Wrapped(paragraph + ".");
}

// Prints one list for each heading, in the order in which the headings first appear.
std::string HelpLists(std::vector<HelpItem> items) {
  size_t width = 0;
  for (const HelpItem& item : items)
    width = std::max(width, std::min(item.term.size(), kLongestTerm));
  std::string text;
  while (!items.empty()) {
    const std::string heading = items.front().heading;
    text += "\n" + heading + ":\n";
    for (const HelpItem& item : items) {
      if (item.heading != heading) continue;
      std::string start = "  " + item.term;
      if (item.term.size() > width) {
        text += start + "\n";
        start.clear();
      }
      start.resize(width + 4, ' ');
      text += Wrapped(item.text, start);
    }
    std::erase_if(items, [&](const HelpItem& item) { return item.heading == heading; });
  }
  return text;
}

HelpItem HelpItemOf(const OptionDescription& option) {
  HelpItem item{option.names.empty() ? "Arguments" : option.heading,
                absl::StrJoin(option.names, ", "), option.help};
  if (option.takes_value) item.term += (item.term.empty() ? "" : " ") + option.value_name;
  const auto is_named = [&](const std::string& word) {
    return option.help.find(word) != std::string::npos;
  };
  if (!std::ranges::all_of(option.words, is_named))
    item.text += ". One of: " + absl::StrJoin(option.words, ", ");
  if (!option.default_value.empty()) item.text += " (default: " + option.default_value + ")";
  if (!std::ranges::all_of(option.needs, is_named))
    item.text += ". Needs " + absl::StrJoin(option.needs, " and ");
  return item;
}

std::string UsageLine(const CommandDescription& command, std::string words) {
  if (!command.commands.empty()) words += " COMMAND";
  for (const OptionDescription& option : command.options) {
    const std::string term =
        HelpItemOf(option).term + (option.names.empty() && option.repeats ? "..." : "");
    if (option.is_required) {
      words += " " + term;
    } else if (option.names.empty()) {
      words += " [" + term + "]";
    }
  }
  return Wrapped(words + " [OPTIONS]", "Usage: ");
}

}  // namespace

std::string HelpText(const CommandDescription& command, const std::string& full_name,
                     const std::vector<std::string>& global_options) {
  std::vector<HelpItem> items;
  for (const CommandDescription& below : command.commands)
    items.push_back({below.heading, below.name, below.help.substr(0, below.help.find(". "))});
  for (const bool is_argument : {true, false}) {
    for (const OptionDescription& option : command.options) {
      if (option.names.empty() != is_argument) continue;
      if (is_argument || std::ranges::count(global_options, option.names.back()) == 0)
        items.push_back(HelpItemOf(option));
    }
  }
  std::string text =
      Paragraphs(command.help) + "\n" + UsageLine(command, full_name) + HelpLists(items);
  if (!command.footer.empty()) text += "\n" + Paragraphs(command.footer);
  if (!command.examples.empty())
    text += "\nExamples:\n  " + absl::StrJoin(command.examples, "\n  ") + "\n";
  if (global_options.empty()) return text;
  return text + "\n" +
         Wrapped("Global options: " + absl::StrJoin(global_options, ", ") +
                 "; see 'conclave --help'.");
}

}  // namespace conclave::tools
