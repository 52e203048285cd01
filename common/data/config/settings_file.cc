#include "common/data/config/settings_file.h"

#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>
#include <optional>
#include <sstream>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"

#define TOML_EXCEPTIONS 0
#define TOML_ENABLE_UNRELEASED_FEATURES 0
#include <toml++/toml.h>

#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"

namespace conclave {
namespace {

// The position of a key in a configuration file, for error messages.
struct Line {
  std::string file_name;
  unsigned number;
  std::string key;
};

absl::Status At(const Line& line, const std::string& what) {
  return MakeError(v1::INVALID_CONFIG, line.file_name, ":", line.number, ": ", what);
}

// Returns the value as text; nullopt for TOML types that no setting uses.
std::optional<std::string> ScalarText(const toml::node& node) {
  if (const auto* text = node.as_string()) return text->get();
  if (const auto* number = node.as_integer()) return absl::StrCat(number->get());
  if (const auto* flag = node.as_boolean()) return flag->get() ? "true" : "false";
  return std::nullopt;
}

std::optional<std::string> ArrayText(const toml::array& array) {
  std::string joined;
  for (const toml::node& element : array) {
    const auto* text = element.as_string();
    if (text == nullptr || text->get().find(',') != std::string::npos) return std::nullopt;
    if (!joined.empty()) joined += ',';
    joined += text->get();
  }
  return joined;
}

// Adds all values of a TOML table to the settings. Keys of nested tables are joined with dots.
class TableReader {
 public:
  TableReader(const std::string& file_name, Settings& settings)
      : file_name_(file_name), settings_(settings) {}

  absl::Status Read(const toml::table& table, const std::string& prefix) {
    for (const auto& [name, node] : table) {
      const std::string key = prefix + std::string(name.str());
      if (const auto* inner = node.as_table()) {
        RETURN_IF_ERROR(Read(*inner, key + "."));
        continue;
      }
      const auto number = static_cast<unsigned>(name.source().begin.line);
      RETURN_IF_ERROR(Put({file_name_, number, key}, node));
    }
    return absl::OkStatus();
  }

 private:
  absl::Status Put(const Line& line, const toml::node& node) {
    const auto [seen, is_first] = seen_.emplace(line.key, line.number);
    if (!is_first) {
      return At(line, absl::StrCat(line.key, " was already set in line ", seen->second,
                                   "; remove one of the two"));
    }
    const auto* array = node.as_array();
    const auto text = array != nullptr ? ArrayText(*array) : ScalarText(node);
    if (!text) {
      return At(line, absl::StrCat(line.key,
                                   " has a value of an unsupported type; write an integer, true, "
                                   "false, or a text in quotes"));
    }
    if (auto status = settings_.Set(line.key, Resolved(line.key, *text)); !status.ok()) {
      return At(line, std::string(status.message()));
    }
    return absl::OkStatus();
  }

  // A relative path starts at the directory of the configuration file, so that the file and the
  // data can be moved together.
  std::string Resolved(const std::string& key, const std::string& text) const {
    const SettingDefinition* definition = settings_.schema().Find(key);
    const SettingType type = definition == nullptr ? SettingType::kText : definition->type;
    if (type == SettingType::kPath) return ResolvedPath(text);
    if (type != SettingType::kPathList) return text;
    std::vector<std::string> paths;
    for (const auto path : absl::StrSplit(text, ','))
      paths.push_back(ResolvedPath(std::string(absl::StripAsciiWhitespace(path))));
    return absl::StrJoin(paths, ",");
  }
  std::string ResolvedPath(const std::string& path) const {
    return path.empty() ? path : std::filesystem::path(file_name_).replace_filename(path).string();
  }

  const std::string& file_name_;
  Settings& settings_;
  std::map<std::string, unsigned> seen_;
};

absl::StatusOr<std::string> ReadFile(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  std::string text((std::istreambuf_iterator<char>(file)), std::istreambuf_iterator<char>());
  if (file.bad() || !file.is_open()) {
    return MakeError(v1::INVALID_CONFIG, "cannot read the configuration file ", path, ": ",
                     std::strerror(errno));
  }
  return text;
}

}  // namespace

absl::Status ReadSettingsText(std::string_view text, const std::string& file_name,
                              Settings& settings) {
  const toml::parse_result parsed = toml::parse(text, file_name);
  if (!parsed) {
    const toml::parse_error& error = parsed.error();
    const Line line{file_name, static_cast<unsigned>(error.source().begin.line), ""};
    return At(line, absl::StrCat("invalid TOML: ", std::string(error.description())));
  }
  return TableReader(file_name, settings).Read(parsed.table(), "");
}

absl::Status ReadSettingOverrides(const std::vector<std::string>& overrides, Settings& settings) {
  for (const std::string& argument : overrides) {
    const size_t equals = argument.find('=');
    if (equals == std::string::npos) {
      return MakeError(v1::INVALID_CONFIG, "--set ", argument, ": write --set key=value");
    }
    const auto status = settings.Set(argument.substr(0, equals), argument.substr(equals + 1));
    if (!status.ok()) {
      return MakeError(v1::INVALID_CONFIG, "--set ", argument, ": ", std::string(status.message()));
    }
  }
  return absl::OkStatus();
}

absl::Status ReadSettingVariables(const std::vector<std::string>& environment, Settings& settings) {
  for (const std::string& variable : environment) {
    const std::pair<std::string, std::string> parts =
        absl::StrSplit(variable, absl::MaxSplits('=', 1));
    absl::string_view name = parts.first;
    if (!absl::ConsumePrefix(&name, "CONCLAVE_SET_") || parts.second.empty()) continue;
    const std::string key = absl::StrReplaceAll(absl::AsciiStrToLower(name), {{"_", "."}});
    if (const auto status = settings.Set(key, parts.second); !status.ok()) {
      return MakeError(v1::INVALID_CONFIG, "the environment variable ", parts.first, ": ",
                       status.message());
    }
  }
  return absl::OkStatus();
}

std::vector<std::string> ProcessEnvironment() {
  std::vector<std::string> variables;
  for (char** variable = environ; *variable != nullptr; ++variable) variables.push_back(*variable);
  return variables;
}

absl::StatusOr<Settings> LoadSettings(const SettingsSchema& schema, const std::string& path,
                                      const std::vector<std::string>& overrides,
                                      const std::vector<std::string>& environment) {
  Settings settings(schema);
  if (!path.empty()) {
    ASSIGN_OR_RETURN(const auto text, ReadFile(path));
    RETURN_IF_ERROR(ReadSettingsText(text, path, settings));
  }
  RETURN_IF_ERROR(ReadSettingVariables(environment, settings));
  RETURN_IF_ERROR(ReadSettingOverrides(overrides, settings));
  RETURN_IF_ERROR(settings.CheckRequired());
  return settings;
}

}  // namespace conclave
