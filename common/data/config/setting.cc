#include "common/data/config/setting.h"

#include <glog/logging.h>

#include <algorithm>
#include <charconv>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/base/bytes/edit_distance.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/config/units.h"

namespace conclave {
namespace {

constexpr size_t kShownLength = 80;

// Returns the end of an error message that names the units of a setting; empty if it has none.
std::string UnitsAdvice(const SettingDefinition& definition) {
  if (definition.unit.empty()) return "";
  return absl::StrCat(", which may be written with one of the units ",
                      definition.unit == "bytes" ? kSizeUnits : kDurationUnits);
}

absl::Status BadValue(const SettingDefinition& definition, std::string_view text) {
  return MakeError(v1::INVALID_CONFIG, definition.key, " cannot be '",
                   absl::CHexEscape(std::string(text.substr(0, kShownLength))), "'; allowed is ",
                   AllowedValues(definition), UnitsAdvice(definition));
}

std::optional<int64_t> ParseInteger(std::string_view text) {
  int64_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return value;
}

std::optional<double> ParseRatio(std::string_view text) {
  double value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return value >= 0 && value <= 1 ? std::optional(value) : std::nullopt;
}

// Returns the shortest text that has exactly this value.
std::string RatioText(double ratio) {
  char text[32];
  return {text, std::to_chars(text, text + sizeof text, ratio + 0.0).ptr};
}

// Parses a plain number, or converts a number with a unit to the unit of the setting.
std::optional<int64_t> ParseQuantity(const SettingDefinition& definition, std::string_view text) {
  if (const auto plain = ParseInteger(text)) return plain;
  if (definition.unit == "ms") return ParseDuration(text);
  if (definition.unit == "minutes") return ParseDuration(text, 60'000);
  return definition.unit == "bytes" ? ParseSize(text) : std::nullopt;
}

absl::StatusOr<std::string> CheckInteger(const SettingDefinition& definition,
                                         std::string_view text) {
  const auto value = ParseQuantity(definition, text);
  if (!value || *value < definition.min || *value > definition.max) {
    return BadValue(definition, text);
  }
  return absl::StrCat(*value);
}

absl::StatusOr<std::string> CheckEndpoints(const SettingDefinition& definition,
                                           std::string_view text) {
  auto endpoints = ParseEndpointList(text);
  if (!endpoints.ok()) {
    return MakeError(v1::INVALID_CONFIG, definition.key, ": ",
                     std::string(endpoints.status().message()));
  }
  if (definition.type == SettingType::kEndpoint && endpoints->size() != 1) {
    return BadValue(definition, text);
  }
  return absl::StrJoin(*endpoints, ",", [](std::string* out, const Endpoint& endpoint) {
    out->append(ToString(endpoint));
  });
}

}  // namespace

std::string AllowedValues(const SettingDefinition& definition) {
  const std::string unit = definition.unit.empty() ? "" : absl::StrCat(" (", definition.unit, ")");
  switch (definition.type) {
    case SettingType::kInteger:
      return absl::StrCat("an integer from ", definition.min, " to ", definition.max, unit);
    case SettingType::kRatio:
      return "a number from 0 to 1";
    case SettingType::kBoolean:
      return "true or false";
    case SettingType::kText:
      return definition.default_value == "" ? "a text" : "a non-empty text";
    case SettingType::kPath:
      return "a path";
    case SettingType::kPathList:
      return "a path, or several separated by commas";
    case SettingType::kChoice:
      return absl::StrJoin(definition.choices, " or ");
    case SettingType::kEndpoint:
      return "host:port";
    case SettingType::kEndpointList:
      return "host:port, or several separated by commas";
  }
  LOG(FATAL) << "unknown setting type: " << definition.key;
}

absl::StatusOr<std::string> CheckSetting(const SettingDefinition& definition,
                                         std::string_view text) {
  const std::string value(text);
  if (const auto refused = definition.refused.find(value); refused != definition.refused.end()) {
    return MakeError(v1::INVALID_CONFIG, definition.key, " cannot be '", value,
                     "': ", refused->second);
  }
  switch (definition.type) {
    case SettingType::kInteger:
      return CheckInteger(definition, text);
    case SettingType::kRatio:
      if (const auto ratio = ParseRatio(text)) return RatioText(*ratio);
      return BadValue(definition, text);
    case SettingType::kBoolean:
      if (text == "true" || text == "false") return value;
      return BadValue(definition, text);
    case SettingType::kText:
    case SettingType::kPath:
    case SettingType::kPathList:
      if (!text.empty() || definition.default_value == "") return value;
      return BadValue(definition, text);
    case SettingType::kChoice:
      if (std::find(definition.choices.begin(), definition.choices.end(), value) !=
          definition.choices.end()) {
        return value;
      }
      return BadValue(definition, text);
    case SettingType::kEndpoint:
    case SettingType::kEndpointList:
      return CheckEndpoints(definition, text);
  }
  LOG(FATAL) << "unknown setting type: " << definition.key;
}

SettingsSchema::SettingsSchema(std::string scope, std::vector<SettingDefinition> definitions)
    : scope_(std::move(scope)), definitions_(std::move(definitions)) {
  CHECK(!definitions_.empty());
  for (const SettingDefinition& definition : definitions_) {
    CHECK(!definition.documentation.empty()) << definition.key << " is not documented";
    if (!definition.default_value) continue;
    const auto checked = CheckSetting(definition, *definition.default_value);
    CHECK(checked.ok()) << checked.status();
    CHECK_EQ(*checked, *definition.default_value) << definition.key << ": default not canonical";
  }
}

const SettingDefinition* SettingsSchema::Find(std::string_view key) const {
  const auto found = std::find_if(definitions_.begin(), definitions_.end(),
                                  [key](const SettingDefinition& d) { return d.key == key; });
  return found == definitions_.end() ? nullptr : &*found;
}

const std::string& SettingsSchema::Nearest(std::string_view key) const {
  // Kafka has the scope in front of some names, as in broker.rack.
  if (key.starts_with(scope_ + ".")) {
    if (const SettingDefinition* same = Find(key.substr(scope_.size() + 1))) return same->key;
  }
  // A short prefix is enough to find a similar key, and limits the work for a very long input.
  const std::string_view start = key.substr(0, kShownLength);
  return std::min_element(definitions_.begin(), definitions_.end(),
                          [start](const SettingDefinition& a, const SettingDefinition& b) {
                            return EditDistance(start, a.key) < EditDistance(start, b.key);
                          })
      ->key;
}

void SettingsSchema::AddRelatedSchema(const SettingsSchema& other, std::string advice) {
  AddAdvice([&other, scope = scope_, advice = std::move(advice)](const std::string& key,
                                                                 const std::string&) {
    if (other.Find(key) == nullptr) return std::string();
    return absl::StrCat("'", key, "' is a ", other.scope(), " setting, not a ", scope, " setting; ",
                        advice);
  });
}

absl::Status SettingsSchema::UnknownKey(std::string_view key, std::string_view value) const {
  const std::string shown =
      value.empty() ? "VALUE" : absl::CHexEscape(std::string(value.substr(0, kShownLength)));
  for (const KeyAdvice& advice : advice_) {
    if (std::string message = advice(std::string(key), shown); !message.empty())
      return MakeError(v1::INVALID_CONFIG, std::move(message));
  }
  return MakeError(v1::INVALID_CONFIG, "there is no ", scope_, " setting '",
                   absl::CHexEscape(std::string(key.substr(0, kShownLength))),
                   "'; the nearest name is '", Nearest(key), "'");
}

absl::StatusOr<std::string> SettingsSchema::Check(std::string_view key,
                                                  std::string_view text) const {
  const SettingDefinition* definition = Find(key);
  if (definition == nullptr) return UnknownKey(key, text);
  return CheckSetting(*definition, text);
}

absl::Status Settings::Set(std::string_view key, std::string_view text) {
  ASSIGN_OR_RETURN(auto value, schema_->Check(key, text));
  given_.insert_or_assign(std::string(key), std::move(value));
  return absl::OkStatus();
}

absl::Status Settings::CheckRequired() const {
  for (const SettingDefinition& definition : schema_->definitions()) {
    if (!definition.required || IsGiven(definition.key)) continue;
    return MakeError(v1::INVALID_CONFIG, definition.key, " is required but not set (",
                     definition.documentation, "); allowed is ", AllowedValues(definition),
                     "; set it in the configuration file or with --set ", definition.key, "=…");
  }
  return absl::OkStatus();
}

bool Settings::IsGiven(std::string_view key) const { return given_.find(key) != given_.end(); }

std::optional<std::string> Settings::Text(std::string_view key) const {
  if (const auto found = given_.find(key); found != given_.end()) return found->second;
  const SettingDefinition* definition = schema_->Find(key);
  CHECK(definition != nullptr) << "no " << schema_->scope() << " setting is called " << key;
  return definition->default_value;
}

double Settings::Ratio(std::string_view key) const {
  const auto ratio = ParseRatio(Text(key).value_or(""));
  CHECK(ratio.has_value()) << key << " has no ratio as its value";
  return *ratio;
}

int64_t Settings::Integer(std::string_view key) const {
  const auto text = Text(key);
  CHECK(text.has_value()) << key << " has no value";
  const auto value = ParseInteger(*text);
  CHECK(value.has_value()) << key << " is not an integer";
  return *value;
}

Duration Settings::Milliseconds(std::string_view key) const {
  return Duration::Milliseconds(Integer(key));
}

bool Settings::Boolean(std::string_view key) const {
  const auto text = Text(key);
  CHECK(text == "true" || text == "false") << key << " is not a boolean";
  return text == "true";
}

std::optional<Endpoint> Settings::EndpointOf(std::string_view key) const {
  const auto endpoints = EndpointList(key);
  if (endpoints.empty()) return std::nullopt;
  return endpoints.front();
}

std::vector<Endpoint> Settings::EndpointList(std::string_view key) const {
  const auto text = Text(key);
  if (!text) return {};
  auto endpoints = ParseEndpointList(*text);
  CHECK(endpoints.ok()) << key << ": " << endpoints.status();
  return *std::move(endpoints);
}

}  // namespace conclave
