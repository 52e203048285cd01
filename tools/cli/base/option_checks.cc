#include "tools/cli/base/option_checks.h"

#include <limits>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "common/base/bytes/utf8.h"
#include "common/base/clock/system_clock.h"
#include "common/data/config/units.h"
#include "tools/cli/base/time_parser.h"

namespace conclave::tools {

namespace {

// `wanted` describes the accepted texts with a unit.
std::function<std::string(std::string& text)> ConvertUnit(
    std::optional<int64_t> (*parse)(const std::string&), std::string wanted) {
  return [parse, wanted = std::move(wanted)](std::string& text) -> std::string {
    if (text.empty() || !absl::ascii_isalpha(static_cast<unsigned char>(text.back()))) return "";
    const auto number = parse(text);
    if (!number) return absl::StrCat("\"", ToValidUtf8(text), "\" is not ", wanted);
    text = absl::StrCat(*number);
    return "";
  };
}

}  // namespace

ValueCheck WholeNumber(int64_t least) {
  const std::string wanted =
      absl::StrCat("a whole number from ", least, " to ", std::numeric_limits<int64_t>::max());
  return {[least, wanted](const std::string& text) -> std::string {
    int64_t number = 0;
    if (absl::SimpleAtoi(text, &number) && number >= least) return "";
    return absl::StrCat("\"", ToValidUtf8(text), "\" is not ", wanted);
  }};
}

ValueCheck Number(double least, double most) {
  const std::string wanted = absl::StrCat("a number from ", least, " to ", most);
  return {[least, most, wanted](const std::string& text) -> std::string {
            double number = 0;
            // "nan" fails these comparisons.
            if (absl::SimpleAtod(text, &number) && number >= least && number <= most) return "";
            return absl::StrCat("\"", ToValidUtf8(text), "\" is not ", wanted);
          },
          "N"};
}

ValueCheck GroupName() {
  ValueCheck utf8 = Utf8Text();
  return {[utf8](const std::string& text) -> std::string {
    return text.empty() ? "the name of a group must not be empty" : utf8.check(text);
  }};
}

ValueCheck Utf8Text() {
  return {[](const std::string& text) -> std::string {
    if (IsValidUtf8(text)) return "";
    return absl::StrCat("\"", ToValidUtf8(text),
                        "\" is not valid UTF-8; write the name in UTF-8, whatever the "
                        "terminal's encoding");
  }};
}

ValueCheck NotEmpty() {
  return {[](const std::string& text) -> std::string {
    return text.empty() ? "the value is empty; give a value, or leave the option out" : "";
  }};
}

ValueCheck KeyValue() {
  auto seen = std::make_shared<std::set<std::string>>();
  return {[seen](const std::string& text) -> std::string {
            const std::string shown = ToValidUtf8(text);
            if (!IsValidUtf8(text)) return absl::StrCat("\"", shown, "\" is not valid UTF-8");
            const size_t equals = text.find('=');
            if (equals == std::string::npos || equals == 0) {
              return absl::StrCat("\"", shown, "\" is not written key=value");
            }
            const std::string key = text.substr(0, equals);
            if (seen->insert(key).second) return "";
            return absl::StrCat("\"", key, "\" is given more than once; give it one value");
          },
          "KEY=VALUE"};
}

ValueCheck NameAndValue() {
  return {[](const std::string& text) -> std::string {
            if (text.find('=') != std::string::npos) return "";
            return absl::StrCat("\"", ToValidUtf8(text), "\" is not written name=value");
          },
          "NAME=VALUE"};
}

std::function<std::string(std::string& text)> TimeToMilliseconds() {
  return [](std::string& text) -> std::string {
    const auto time = TimeParser(SystemClock().WallNow()).Parse(text);
    if (!time.ok()) return std::string(time.status().message());
    text = absl::StrCat(*time);
    return "";
  };
}

std::string ToKafkaPosition(std::string& text) {
  if (text == "beginning") text = "earliest";
  if (text == "end") text = "latest";
  return "";
}

std::function<std::string(std::string& text)> DurationToSeconds() {
  return ConvertUnit([](const std::string& text) { return ParseDuration(text, 1000); },
                     absl::StrCat("a whole number of seconds; the units are ", kDurationUnits));
}

std::function<std::string(std::string& text)> DurationToMilliseconds() {
  return ConvertUnit([](const std::string& text) { return ParseDuration(text); },
                     absl::StrCat("a whole number with one of the units ", kDurationUnits));
}

std::function<std::string(std::string& text)> SizeToBytes() {
  return ConvertUnit([](const std::string& text) { return ParseSize(text); },
                     absl::StrCat("a whole number with one of the units ", kSizeUnits));
}

}  // namespace conclave::tools
