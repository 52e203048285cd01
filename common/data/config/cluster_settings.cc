#include "common/data/config/cluster_settings.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/base/bytes/utf8.h"
#include "common/data/config/broker_config.h"
#include "common/data/config/controller_config.h"
#include "common/data/config/definitions.h"
#include "common/data/config/deleted_topic_policy.h"
#include "common/data/config/demotion_config.h"
#include "common/data/config/group_config.h"
#include "common/data/config/kafka_only_settings.h"
#include "common/data/config/topic_config.h"
#include "common/data/config/topic_defaults.h"
#include "common/data/feature/release.h"

namespace conclave {
namespace {

// The minimum is four heartbeats at the default interval. A shorter timeout could fence all
// brokers.
constexpr int64_t kLeastSessionTimeoutMs = 2000;

std::vector<SettingDefinition> ClusterDefinitions() {
  std::vector<SettingDefinition> definitions = TopicDefaultSettings();
  for (SettingDefinition& definition : DeletedTopicPolicy::Definitions())
    definitions.push_back(std::move(definition));
  for (const SettingDefinition& definition : BrokerSettings().definitions()) {
    if (definition.scope != SettingScope::kFile) definitions.push_back(definition);
  }
  for (SettingDefinition definition : ControllerSettings().definitions()) {
    if (definition.key == "broker.session.timeout.ms") definition.min = kLeastSessionTimeoutMs;
    if (definition.scope == SettingScope::kControllers)
      definitions.push_back(std::move(definition));
  }
  definitions.push_back(
      Live(SettingScope::kOneBroker,
           BooleanSetting(kBrokerDemoted, false,
                          "Whether the broker hands over its leaderships, and leaves each ISR that "
                          "can spare it. 'conclave broker demote' sets this.")));
  definitions.back().level = kDemotionLevel;
  for (SettingDefinition& other : KafkaOnlyBrokerSettings())
    definitions.push_back(std::move(other));
  return definitions;
}

// Returns advice if the key is a topic setting, or Kafka's name for a default in another unit.
std::string AdviseOtherName(const std::string& key, const std::string& value) {
  const auto advice = [&](const std::string& name, const char* unit) {
    return absl::StrCat("the default for '", key, "' is the cluster's setting ", name,
                        ". Run 'conclave config set ", name, "=", value,
                        value.starts_with('-') ? "" : unit, "'");
  };
  if (key == "log.retention.hours") return advice("log.retention.ms", "h");
  if (key == "log.retention.minutes") return advice("log.retention.ms", "m");
  if (key == "log.roll.hours") return advice("log.roll.ms", "h");
  const std::string default_key = DefaultKeyOf(key);
  return default_key.empty() ? "" : advice(default_key, "");
}

std::string AdviseFileSetting(const std::string& key, const std::string&) {
  if (BrokerSettings().Find(key) == nullptr && ControllerSettings().Find(key) == nullptr) return "";
  return absl::StrCat("'", key,
                      "' cannot change while the cluster runs. Change the configuration file of "
                      "each node, and restart the node");
}

}  // namespace

const SettingsSchema& ClusterSettings() {
  static const auto* const kSchema = [] {
    auto* schema = new SettingsSchema("cluster", ClusterDefinitions());
    schema->AddAdvice(AdviseOtherName);
    schema->AddAdvice(AdviseFileSetting);
    schema->AddRelatedSchema(
        TopicSettings(),
        "it has no default for the cluster. Use 'conclave topic alter NAME --set key=value'");
    schema->AddRelatedSchema(GroupSettings(), "use 'conclave config set --group NAME key=value'");
    return schema;
  }();
  return *kSchema;
}

std::string AdviseClusterSetting(const std::string& key, const std::string& value) {
  const SettingDefinition* definition = ClusterSettings().Find(key);
  if (definition == nullptr) {
    const std::string advice = AdviseOtherName(key, value);
    return advice.empty() ? "" : absl::StrCat(advice, ", and remove it here");
  }
  if (!definition->has_effect)
    return absl::StrCat("'", key, "' is a setting of Kafka that Conclave does not need; remove it");
  return absl::StrCat("'", key,
                      "' is a setting of the cluster, which does not belong into the file of this "
                      "node. Remove it here, and run 'conclave config set ",
                      definition->scope == SettingScope::kOneBroker ? "--broker ID " : "", key, "=",
                      value, "'");
}

std::vector<OriginatedValue> ValuesOf(const SettingDefinition& definition,
                                      const SettingSources& sources) {
  std::vector<OriginatedValue> values;
  const auto add = [&](const SettingMap& source, v1::ConfigOrigin origin) {
    const auto found = source.find(definition.key);
    if (found != source.end()) values.push_back({found->second, origin});
  };
  add(sources.broker, v1::CONFIG_ORIGIN_BROKER_DYNAMIC);
  add(sources.cluster, v1::CONFIG_ORIGIN_CLUSTER);
  add(sources.file, v1::CONFIG_ORIGIN_BROKER_FILE);
  values.push_back({definition.default_value, v1::CONFIG_ORIGIN_DEFAULT});
  return values;
}

std::string DescribeChanges(const SettingMap& before, const SettingMap& after) {
  std::vector<std::string> changes;
  for (const auto& [key, value] : after) {
    if (!before.contains(key) || before.at(key) != value) changes.push_back(key + "=" + value);
  }
  for (const auto& [key, value] : before) {
    if (!after.contains(key)) changes.push_back(key + " is unset");
  }
  return absl::StrJoin(changes, ", ");
}

SettingList ListSettings(const Settings& settings) {
  SettingList list;
  for (const SettingDefinition& definition : settings.schema().definitions()) {
    v1::BrokerSetting& setting = *list.Add();
    setting.set_key(definition.key);
    setting.set_is_given(settings.IsGiven(definition.key));
    if (const auto text = settings.Text(definition.key)) setting.set_value(ToValidUtf8(*text));
  }
  return list;
}

SettingMap GivenSettings(const SettingList& list) {
  SettingMap given;
  for (const v1::BrokerSetting& setting : list) {
    if (setting.is_given()) given[setting.key()] = setting.value();
  }
  return given;
}

}  // namespace conclave
