#ifndef CONCLAVE_COMMON_DATA_CONFIG_SETTING_H_
#define CONCLAVE_COMMON_DATA_CONFIG_SETTING_H_

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/base/types/time.h"
#include "common/data/config/endpoint.h"

namespace conclave {

enum class SettingType {
  kInteger,
  // A decimal number from 0 to 1.
  kRatio,
  kBoolean,
  kText,
  // The path of a file or directory. In a configuration file, a relative path starts at the
  // directory of that file. On the command line, it starts at the working directory of the process.
  kPath,
  // Paths as for kPath, separated by commas.
  kPathList,
  // One of the texts in `choices`.
  kChoice,
  kEndpoint,
  kEndpointList,
};

// Says what a setting applies to, and where it can be set. Only kFile needs a restart.
enum class SettingScope {
  // The setting can be set only in the file of a node.
  kFile,
  kTopic,
  kGroup,
  // A default or a rule for all topics. It can be set only for the cluster.
  kTopicDefault,
  // The setting can be set in the file of a broker, for the cluster, or for one broker.
  kBrokers,
  // The setting can be set in the file of a controller, or for the cluster.
  kControllers,
  // The setting applies to brokers and controllers. It can be set in the file of any node, for the
  // cluster, or for one broker.
  kAllNodes,
  // The setting can be set only for one broker, and not in a file.
  kOneBroker,
};

// Values of settings as text, by their keys.
using SettingMap = std::map<std::string, std::string>;

// Describes one setting. It is used for parsing, for error messages, and for the tables in
// docs/configuration.md.
struct SettingDefinition {
  // The key, such as "segment.bytes". It equals Kafka's key if the setting has the same meaning.
  std::string key;
  SettingType type = SettingType::kText;
  // The unit, such as "ms" or "bytes". Empty for a plain number and for values that are not
  // numbers.
  std::string unit;
  // The default value as text. Absent: the setting is required, or `default_rule` describes the
  // value that applies.
  std::optional<std::string> default_value;
  std::string default_rule;
  // True if the user must set a value, because there is no default.
  bool required = false;
  // The smallest and the greatest allowed value of an integer setting.
  int64_t min = INT64_MIN;
  int64_t max = INT64_MAX;
  // The allowed values of a setting of type kChoice.
  std::vector<std::string> choices;
  // Values that users are likely to try but that are not supported, each with the reason and an
  // alternative.
  std::map<std::string, std::string> refused;
  std::string documentation;
  SettingScope scope = SettingScope::kTopic;
  // The lowest feature level at which the metadata may have a value for this setting.
  int32_t level = 1;
  // The values that need a higher feature level than that.
  std::map<std::string, int32_t> levels_of_values;
  // False for a setting of Kafka that is accepted and stored, but changes nothing here.
  bool has_effect = true;
};

// Returns a description of the allowed values, such as "an integer from 0 to 10 (ms)".
std::string AllowedValues(const SettingDefinition& definition);

// Checks a value and returns it in its canonical form. The error INVALID_CONFIG describes the
// allowed values.
absl::StatusOr<std::string> CheckSetting(const SettingDefinition& definition,
                                         std::string_view text);

// All settings of one scope, such as brokers or topics, in the order in which they are documented.
class SettingsSchema {
 public:
  // `scope` names the scope in error messages, for example "topic" or "broker".
  SettingsSchema(std::string scope, std::vector<SettingDefinition> definitions);

  // Returns the error message for a key that belongs to another scope; empty for any other key.
  // `value` is safe to print, and is "VALUE" if the user has given none.
  using KeyAdvice = std::function<std::string(const std::string& key, const std::string& value)>;
  // Adds a source of error messages for unknown keys. UnknownKey() uses the first message that is
  // not empty.
  void AddAdvice(KeyAdvice advice) { advice_.push_back(std::move(advice)); }
  // Makes UnknownKey() show `advice` for the keys of `other`, which must outlive this object.
  void AddRelatedSchema(const SettingsSchema& other, std::string advice);

  const std::string& scope() const { return scope_; }
  const std::vector<SettingDefinition>& definitions() const { return definitions_; }

  // Returns nullptr if there is no such setting.
  const SettingDefinition* Find(std::string_view key) const;
  // Returns the key that is most similar to `key`.
  const std::string& Nearest(std::string_view key) const;
  // Returns the error for an unknown key. It has the advice for that key, or suggests the most
  // similar key.
  absl::Status UnknownKey(std::string_view key, std::string_view value = {}) const;
  // Validates `text` as a value of the setting `key`, and returns its canonical form.
  absl::StatusOr<std::string> Check(std::string_view key, std::string_view text) const;

 private:
  std::string scope_;
  std::vector<SettingDefinition> definitions_;
  std::vector<KeyAdvice> advice_;
};

// The values of all settings of a schema: those that were set, and defaults for the rest. It
// contains only checked values, so the typed getters cannot fail. Calling a getter of the wrong
// type, or reading a number or boolean that has no value, is a bug and ends the process.
class Settings {
 public:
  // `schema` must outlive this object.
  explicit Settings(const SettingsSchema& schema) : schema_(&schema) {}

  const SettingsSchema& schema() const { return *schema_; }

  absl::Status Set(std::string_view key, std::string_view text);
  // Returns INVALID_CONFIG for the first required setting that has no value.
  absl::Status CheckRequired() const;

  bool IsGiven(std::string_view key) const;
  // Returns nullopt if the setting has no value and no default.
  std::optional<std::string> Text(std::string_view key) const;
  int64_t Integer(std::string_view key) const;
  double Ratio(std::string_view key) const;
  Duration Milliseconds(std::string_view key) const;
  bool Boolean(std::string_view key) const;
  std::optional<Endpoint> EndpointOf(std::string_view key) const;
  // Returns an empty list if the setting has no value.
  std::vector<Endpoint> EndpointList(std::string_view key) const;

 private:
  const SettingsSchema* schema_;
  std::map<std::string, std::string, std::less<>> given_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_CONFIG_SETTING_H_
