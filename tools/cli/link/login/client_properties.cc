#include "tools/cli/link/login/client_properties.h"

#include <algorithm>
#include <optional>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "common/base/error/error.h"

namespace conclave::tools {
namespace {

// Replaces the escape sequences of Java. Any other character after a backslash stands for itself.
std::string WithoutJavaEscapes(absl::string_view text) {
  std::string result;
  for (size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '\\' || i + 1 == text.size()) {
      result += text[i];
      continue;
    }
    const absl::string_view escape = text.substr(i, text[i + 1] == 'u' ? 6 : 2);
    std::string character;
    const bool is_known = absl::string_view("tnrfu").find(escape[1]) != escape.npos &&
                          absl::CUnescape(escape, &character);
    result += is_known ? character : std::string(escape.substr(1));
    i += escape.size() - 1;
  }
  return result;
}

bool EndsWithOddBackslashes(const std::string& line) {
  return (line.size() - (line.find_last_not_of('\\') + 1)) % 2 == 1;
}

// Removes the characters before the first of `ends` from `text`, and returns them.
std::string TakeWord(absl::string_view& text, const char* ends) {
  const std::string word(text.substr(0, text.find_first_of(ends)));
  text = absl::StripLeadingAsciiWhitespace(text.substr(word.size()));
  return word;
}

// Works like TakeWord(), for a value that may be in quotes. Returns nullopt if a quote is missing.
std::optional<std::string> TakeJaasValue(absl::string_view& text) {
  text = absl::StripLeadingAsciiWhitespace(text);
  if (text.empty() || (text[0] != '"' && text[0] != '\'')) return TakeWord(text, " \t\n;");
  size_t end = 1;
  while (end < text.size() && text[end] != text[0]) end += text[end] == '\\' ? 2 : 1;
  if (end >= text.size()) return std::nullopt;
  std::string value = WithoutJavaEscapes(text.substr(1, end - 1));
  text.remove_prefix(end + 1);
  return value;
}

}  // namespace

ClientProperties ParseClientProperties(const std::string& text) {
  ClientProperties properties;
  const std::vector<absl::string_view> lines = absl::StrSplit(text, '\n');
  for (size_t i = 0; i < lines.size(); ++i) {
    absl::string_view line = absl::StripAsciiWhitespace(lines[i]);
    if (line.empty() || line[0] == '#' || line[0] == '!') continue;
    const std::string key = TakeWord(line, "=: \t");
    if (!absl::ConsumePrefix(&line, "=")) absl::ConsumePrefix(&line, ":");
    std::string& value = properties[key] = std::string(absl::StripAsciiWhitespace(line));
    if (key == "sasl.username" || key == "sasl.password") continue;
    while (EndsWithOddBackslashes(value) && ++i < lines.size()) {
      value.pop_back();
      value += std::string(absl::StripAsciiWhitespace(lines[i]));
    }
    value = WithoutJavaEscapes(value);
  }
  return properties;
}

absl::StatusOr<ClientProperties> ParseJaasOptions(const std::string& text) {
  ClientProperties options;
  for (absl::string_view rest = text; !rest.empty() && rest[0] != ';';) {
    const std::string name = TakeWord(rest, "= \t\n;");
    if (!absl::ConsumePrefix(&rest, "=")) continue;
    const std::optional<std::string> value = TakeJaasValue(rest);
    if (!value) return MakeError(v1::INVALID_CONFIG, "sasl.jaas.config lacks a closing quote");
    options[name] = *value;
  }
  return options;
}

}  // namespace conclave::tools
