#include "broker/kafka/admin/broker_settings.h"

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/base/error/error.h"
#include "common/data/config/broker_config.h"
#include "common/data/config/cluster_settings.h"
#include "common/data/config/replication_factor.h"
#include "common/data/config/topic_config.h"
#include "common/data/config/topic_defaults.h"

namespace conclave::kafka {
namespace {

SettingSources SourcesOf(const v1::DescribeBrokerResponse& broker) {
  return {.broker = {broker.own_settings().begin(), broker.own_settings().end()},
          .cluster = {broker.cluster_settings().begin(), broker.cluster_settings().end()},
          .file = GivenSettings(broker.settings())};
}

ConfigSource SourceOf(v1::ConfigOrigin origin) {
  switch (origin) {
    case v1::CONFIG_ORIGIN_BROKER_DYNAMIC:
      return ConfigSource::kDynamicBroker;
    case v1::CONFIG_ORIGIN_CLUSTER:
      return ConfigSource::kCluster;
    case v1::CONFIG_ORIGIN_BROKER_FILE:
      return ConfigSource::kBrokerFile;
    default:
      return ConfigSource::kDefault;
  }
}

DescribedSetting Describe(const SettingDefinition& definition, const SettingSources& sources) {
  std::vector<ConfigValue> values;
  for (const OriginatedValue& each : ValuesOf(definition, sources))
    values.push_back({definition.key, each.value, SourceOf(each.origin)});
  return DescribeSetting(definition, std::move(values));
}

// Adds the settings of Kafka's brokers that tools read, with the values that describe Conclave.
void AddFixedSettings(const v1::DescribeBrokerResponse& broker, int replicas,
                      std::vector<DescribedSetting>& settings) {
  std::vector<std::string> paths;
  for (const v1::DirectoryDescription& each : broker.directories()) paths.push_back(each.path());
  SettingDefinition fixed;
  fixed.scope = SettingScope::kFile;
  fixed.documentation = "Conclave reports this setting for Kafka's tools. It cannot be changed.";
  for (const auto& [key, value] :
       SettingMap{{"node.id", absl::StrCat(broker.broker_id())},
                  {"log.dirs", absl::StrJoin(paths, ",")},
                  {"offsets.topic.replication.factor", absl::StrCat(replicas)},
                  {"delete.topic.enable", "true"},
                  {"inter.broker.protocol.version", "4.0"}}) {
    fixed.key = key;
    settings.push_back(DescribeSetting(fixed, {{key, value}}));
  }
}

}  // namespace

std::vector<DescribedSetting> DescribeClusterSettings(const v1::DescribeBrokerResponse& broker) {
  const SettingSources sources{.cluster = SourcesOf(broker).cluster};
  std::vector<DescribedSetting> settings;
  for (const SettingDefinition& definition : ClusterSettings().definitions()) {
    if (sources.cluster.contains(definition.key)) settings.push_back(Describe(definition, sources));
  }
  return settings;
}

std::vector<DescribedSetting> DescribeBrokerSettings(const v1::DescribeBrokerResponse& broker,
                                                     int brokers) {
  const SettingSources sources = SourcesOf(broker);
  const int replicas = std::clamp(brokers, 1, kDefaultReplicationFactor);
  std::vector<DescribedSetting> settings;
  for (const SettingDefinition& definition : BrokerSettings().definitions())
    settings.push_back(Describe(definition, sources));
  for (SettingDefinition definition : ClusterSettings().definitions()) {
    if (definition.key == kDefaultReplicasKey) definition.default_value = absl::StrCat(replicas);
    if (definition.key == kMinInsyncReplicas)
      definition.default_value =
          absl::StrCat(EffectiveMinInsyncReplicas({}, static_cast<size_t>(replicas)));
    const bool is_set =
        sources.broker.contains(definition.key) || sources.cluster.contains(definition.key);
    if (definition.scope == SettingScope::kTopicDefault ||
        (is_set && BrokerSettings().Find(definition.key) == nullptr))
      settings.push_back(Describe(definition, sources));
  }
  AddFixedSettings(broker, replicas, settings);
  return settings;
}

DescribedSetting DescribeRootLogger(const v1::DescribeBrokerResponse& broker) {
  DescribedSetting level = Describe(*BrokerSettings().Find("log.level"), SourcesOf(broker));
  const std::string name = level.value == "warning" ? "WARN" : absl::AsciiStrToUpper(*level.value);
  return {{"root", name, ConfigSource::kLogger}, level.type, level.documentation};
}

absl::StatusOr<std::string> NativeLogLevel(const std::string& level) {
  if (level == "TRACE" || level == "DEBUG") return "debug";
  if (level == "INFO") return "info";
  if (level == "WARN") return "warning";
  if (level == "ERROR" || level == "FATAL") return "error";
  return MakeError(v1::INVALID_CONFIG,
                   "the level of a logger must be TRACE, DEBUG, INFO, WARN, ERROR or FATAL");
}

}  // namespace conclave::kafka
