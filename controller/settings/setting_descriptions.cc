#include "controller/settings/setting_descriptions.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "common/data/config/broker_config.h"
#include "common/data/config/cluster_settings.h"
#include "common/data/config/controller_config.h"

namespace conclave::controller {
namespace {

struct DescribedNode {
  bool is_broker = false;
  int32_t id = 0;
  SettingSources sources;
  bool has_answered = false;
};

std::vector<DescribedNode> NodesOf(const MetadataImage& image,
                                   const v1::DescribeQuorumResponse& quorum,
                                   const BrokerAnswers& brokers,
                                   const ControllerAnswers& controllers) {
  std::vector<DescribedNode> nodes;
  // A node of an older version may answer without its settings.
  const auto add_file = [&nodes](int32_t answering, const SettingList& settings) {
    if (answering != nodes.back().id || settings.empty()) return;
    nodes.back().has_answered = true;
    nodes.back().sources.file = GivenSettings(settings);
  };
  for (const auto& [id, broker] : image.brokers()) {
    nodes.push_back(
        {true, id.value(), {.broker = image.ConfigsOf(id), .cluster = image.ClusterConfigs()}});
    const auto answer = brokers.find(id);
    if (answer != brokers.end() && answer->second.ok())
      add_file(answer->second->broker_id(), answer->second->settings());
  }
  for (const v1::QuorumMember& voter : quorum.voters()) {
    nodes.push_back({false, voter.node_id(), {.cluster = image.ClusterConfigs()}});
    const auto answer = controllers.find(voter.endpoint());
    if (answer != controllers.end() && answer->second.ok())
      add_file(answer->second->node_id(), answer->second->settings());
  }
  return nodes;
}

v1::SettingScope ScopeOf(const SettingDefinition& definition) {
  switch (definition.scope) {
    case SettingScope::kTopicDefault:
      return v1::SETTING_SCOPE_TOPICS;
    case SettingScope::kControllers:
      return v1::SETTING_SCOPE_CONTROLLERS;
    case SettingScope::kAllNodes:
      return v1::SETTING_SCOPE_ALL_NODES;
    case SettingScope::kOneBroker:
      return v1::SETTING_SCOPE_ONE_BROKER;
    default:
      return v1::SETTING_SCOPE_BROKERS;
  }
}

bool AppliesTo(v1::SettingScope scope, const DescribedNode& node) {
  const bool is_for_controllers =
      scope == v1::SETTING_SCOPE_CONTROLLERS || scope == v1::SETTING_SCOPE_CONTROLLER_FILE;
  return scope == v1::SETTING_SCOPE_ALL_NODES ||
         (scope != v1::SETTING_SCOPE_TOPICS && node.is_broker != is_for_controllers);
}

v1::SettingValue& FindOrAdd(const OriginatedValue& wanted, v1::SettingDescription& setting) {
  for (v1::SettingValue& value : *setting.mutable_values()) {
    if (value.origin() == wanted.origin && value.value() == wanted.value.value_or("")) return value;
  }
  v1::SettingValue& value = *setting.add_values();
  if (wanted.value) value.set_value(*wanted.value);
  value.set_origin(wanted.origin);
  return value;
}

v1::SettingDescription DescribeSetting(const SettingDefinition& definition, v1::SettingScope scope,
                                       const MetadataImage& image,
                                       const std::vector<DescribedNode>& nodes) {
  v1::SettingDescription setting;
  setting.set_key(definition.key);
  setting.set_scope(scope);
  setting.set_needs_restart(definition.scope == SettingScope::kFile);
  setting.set_unit(definition.unit);
  setting.set_allowed_values(AllowedValues(definition));
  if (definition.default_value) setting.set_default_value(*definition.default_value);
  setting.set_default_rule(definition.default_rule);
  setting.set_documentation(definition.documentation);
  const OriginatedValue of_cluster =
      ValuesOf(definition, {.cluster = image.ClusterConfigs()}).front();
  if (of_cluster.origin == v1::CONFIG_ORIGIN_CLUSTER) setting.set_cluster_value(*of_cluster.value);
  for (const DescribedNode& node : nodes) {
    const OriginatedValue in_effect = ValuesOf(definition, node.sources).front();
    // A node that has not answered may have another value in its file.
    if (!AppliesTo(scope, node) ||
        (!node.has_answered && in_effect.origin == v1::CONFIG_ORIGIN_DEFAULT))
      continue;
    v1::SettingValue& value = FindOrAdd(in_effect, setting);
    node.is_broker ? value.add_broker_ids(node.id) : value.add_controller_ids(node.id);
  }
  if (setting.values().empty() && !setting.needs_restart()) FindOrAdd(of_cluster, setting);
  return setting;
}

}  // namespace

v1::DescribeSettingsResponse DescribeSettings(const MetadataImage& image,
                                              const v1::DescribeQuorumResponse& quorum,
                                              const BrokerAnswers& brokers,
                                              const ControllerAnswers& controllers) {
  v1::DescribeSettingsResponse response;
  const std::vector<DescribedNode> nodes = NodesOf(image, quorum, brokers, controllers);
  for (const DescribedNode& node : nodes) {
    if (!node.has_answered)
      response.add_silent_nodes(absl::StrCat(node.is_broker ? "broker " : "controller ", node.id));
  }
  for (const SettingDefinition& definition : ClusterSettings().definitions()) {
    v1::SettingDescription setting = DescribeSetting(definition, ScopeOf(definition), image, nodes);
    const bool is_set = std::ranges::any_of(setting.values(), [](const v1::SettingValue& value) {
      return value.origin() != v1::CONFIG_ORIGIN_DEFAULT;
    });
    if (is_set || (definition.has_effect && definition.scope != SettingScope::kOneBroker))
      *response.add_settings() = std::move(setting);
  }
  for (const auto& [schema, scope] :
       {std::pair(&BrokerSettings(), v1::SETTING_SCOPE_BROKER_FILE),
        std::pair(&ControllerSettings(), v1::SETTING_SCOPE_CONTROLLER_FILE)}) {
    for (const SettingDefinition& definition : schema->definitions()) {
      if (definition.scope == SettingScope::kFile)
        *response.add_settings() = DescribeSetting(definition, scope, image, nodes);
    }
  }
  return response;
}

}  // namespace conclave::controller
