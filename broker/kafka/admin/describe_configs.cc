#include "broker/kafka/admin/describe_configs.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "broker/kafka/admin/config_resources.h"
#include "broker/kafka/admin/topic_settings.h"
#include "broker/kafka/exchange/conversions.h"
#include "common/base/error/error.h"
#include "common/data/config/broker_config.h"
#include "common/data/config/replication_factor.h"
#include "common/data/config/topic_config.h"
#include "common/data/metadata/topic_name.h"
#include "common/network/rpc/admin_methods.h"
#include "common/network/rpc/metadata_methods.h"

namespace conclave::kafka {
namespace {

using DescribedSettings = absl::StatusOr<std::vector<DescribedSetting>>;

// The size of a response is limited by this, because each resource has about 8 KB of settings.
constexpr size_t kMaxDescribedResources = 20'000;

// Adds the settings of Kafka's brokers that tools read, with the values that describe Conclave.
void AddFixedBrokerSettings(const v1::DescribeBrokerResponse& broker, int brokers,
                            std::vector<DescribedSetting>& settings) {
  const int replicas = std::clamp(brokers, 1, kDefaultReplicationFactor);
  std::vector<std::string> paths;
  for (const v1::DirectoryDescription& each : broker.directories()) paths.push_back(each.path());
  std::vector<std::pair<std::string, std::string>> fixed = {
      {"node.id", absl::StrCat(broker.broker_id())},
      {"log.dirs", absl::StrJoin(paths, ",")},
      {"default.replication.factor", absl::StrCat(replicas)},
      {"offsets.topic.replication.factor", absl::StrCat(replicas)},
      {"delete.topic.enable", "true"},
      {"inter.broker.protocol.version", "4.0"}};
  const std::map<std::string, std::string> topic_defaults = {
      {"cleanup.policy", "log.cleanup.policy"},
      {"compression.type", "compression.type"},
      {"max.message.bytes", "message.max.bytes"},
      {"message.timestamp.type", "log.message.timestamp.type"},
      {"min.insync.replicas", "min.insync.replicas"},
      {"retention.bytes", "log.retention.bytes"},
      {"retention.ms", "log.retention.ms"},
      {"segment.bytes", "log.segment.bytes"},
      {"unclean.leader.election.enable", "unclean.leader.election.enable"}};
  for (const DescribedSetting& setting : DescribeTopicSettings({}, static_cast<size_t>(replicas))) {
    const auto name = topic_defaults.find(setting.key);
    if (name != topic_defaults.end()) fixed.emplace_back(name->second, *setting.value);
  }
  for (const auto& [key, value] : fixed) {
    settings.push_back({key, value, ConfigSource::kDefault, KafkaTypeOf(SettingDefinition()),
                        "Conclave reports this setting for Kafka's tools. It cannot be changed."});
  }
}

// Kafka's tools expect that advertised.listeners has the address that they use, in Kafka's form.
void ShowAdvertisedListener(Exchange& exchange, std::vector<DescribedSetting>& settings) {
  const Environment& broker = exchange.environment();
  const auto address = broker.addresses.Find(broker.self, exchange.context().listener);
  for (DescribedSetting& setting : settings) {
    if (setting.key != "advertised.listeners" || !address) continue;
    setting.value = (exchange.connection().sasl.is_encrypted ? "SASL_SSL://" : "PLAINTEXT://") +
                    address->endpoint;
    setting.source = ConfigSource::kBrokerFile;
  }
}

DescribedSetting DescribeBrokerSetting(const v1::BrokerSetting& native) {
  const SettingDefinition* definition = BrokerSettings().Find(native.key());
  // Only the throttle rates are not settings of the broker's file.
  if (definition == nullptr) {
    SettingDefinition rate;
    rate.type = SettingType::kInteger;
    rate.max = INT64_MAX;
    return {
        native.key(), native.value(), ConfigSource::kDynamicBroker, KafkaTypeOf(rate),
        "Set by Kafka's reassignment tool. It limits only moves that a Kafka client starts later."};
  }
  return {native.key(),
          native.has_value() ? std::optional(native.value()) : std::nullopt,
          native.is_given() ? ConfigSource::kBrokerFile : ConfigSource::kDefault,
          KafkaTypeOf(*definition),
          definition->documentation,
          native.is_given() ? definition->default_value : std::nullopt};
}

Future<DescribedSettings> DescribeBrokerSettings(const std::string& name, Exchange& exchange) {
  std::vector<DescribedSetting> settings;
  // The empty name asks for the dynamic defaults of all brokers. There are none.
  if (name.empty()) co_return settings;
  const std::string self = ToString(exchange.environment().self);
  if (name != self) {
    co_return MakeError(v1::INVALID_REQUEST,
                        absl::StrCat("this is broker ", self, "; ask broker ",
                                     NativeTopicName(name), " itself for its settings"));
  }
  v1::DescribeBrokerRequest request;
  request.set_with_settings(true);
  const auto broker = co_await exchange.Call(admin_methods::kDescribeBroker, std::move(request));
  if (!broker.ok()) co_return broker.status();
  v1::GetMetadataRequest no_topics;
  const auto cluster = co_await exchange.Call(metadata_methods::kGetMetadata, std::move(no_topics));
  if (!cluster.ok()) co_return cluster.status();
  for (const v1::BrokerSetting& native : broker->settings()) {
    settings.push_back(DescribeBrokerSetting(native));
  }
  ShowAdvertisedListener(exchange, settings);
  AddFixedBrokerSettings(*broker, cluster->brokers_size(), settings);
  co_return settings;
}

DescribedSettings SettingsOfTopic(const absl::StatusOr<v1::DescribeTopicsResponse>& topics,
                                  int index) {
  if (!topics.ok()) return topics.status();
  const v1::TopicDescription& topic = topics->topics(index);
  if (const absl::Status valid = CheckTopicName(topic.name()); !valid.ok()) return valid;
  if (topic.has_configs_error() || (topic.has_error() && topic.configs().empty()))
    return StatusFromError(topic.has_configs_error() ? topic.configs_error() : topic.error());
  // The list of partitions is empty if the client lacks the permission to describe the topic.
  if (topic.partitions().empty())
    return DescribeTopicSettings(OwnSettings(topic), kDefaultReplicationFactor);
  const v1::PartitionDescription& first = topic.partitions(0);
  return DescribeTopicSettings(OwnSettings(topic),
                               static_cast<size_t>(first.replicas_size() - first.adding_size()));
}

void AddConfigs(const DescribeConfigsRequest& request,
                const DescribeConfigsRequest::Resource& asked,
                const std::vector<DescribedSetting>& settings,
                DescribeConfigsResponse::Result& result) {
  const auto& keys = asked.configuration_keys;
  for (const DescribedSetting& setting : settings) {
    if (keys && !keys->empty() && std::ranges::count(*keys, setting.key) == 0) continue;
    DescribeConfigsResponse::Config& config = result.configs.emplace_back();
    config.name = setting.key;
    config.value = setting.value;
    config.read_only =
        asked.resource_type == kBrokerResource && setting.source != ConfigSource::kDynamicBroker;
    config.config_source = static_cast<int8_t>(setting.source);
    config.config_type = setting.type;
    config.documentation = std::nullopt;
    if (request.include_documentation) config.documentation = setting.documentation;
    if (!request.include_synonyms || !setting.value) continue;
    config.synonyms.push_back({setting.key, setting.value, config.config_source});
    if (!setting.default_value) continue;
    config.synonyms.push_back(
        {setting.key, setting.default_value, static_cast<int8_t>(ConfigSource::kDefault)});
  }
}

// Keeps only the first mention of each resource, because each answer is large.
void RemoveRepeatedResources(std::vector<DescribeConfigsRequest::Resource>& resources) {
  std::set<std::pair<int8_t, std::string>> seen;
  std::erase_if(resources, [&seen](const DescribeConfigsRequest::Resource& resource) {
    return !seen.emplace(resource.resource_type, resource.resource_name).second;
  });
}

bool IsResourceWithoutSettings(int8_t type) {
  return type == kBrokerLoggerResource || type == kClientMetricsResource || type == kGroupResource;
}

}  // namespace

Future<DescribeConfigsResponse> HandleDescribeConfigs(DescribeConfigsRequest request,
                                                      Exchange& exchange) {
  DescribeConfigsResponse response;
  if (request.resources.size() > kMaxDescribedResources) {
    exchange.CloseConnection(
        MakeError(v1::INVALID_REQUEST, absl::StrCat("one DescribeConfigs request can name at most ",
                                                    kMaxDescribedResources, " resources")));
    co_return response;
  }
  RemoveRepeatedResources(request.resources);
  v1::DescribeTopicsRequest names;
  for (const DescribeConfigsRequest::Resource& asked : request.resources) {
    if (asked.resource_type == kTopicResource)
      names.add_names(NativeTopicName(asked.resource_name));
  }
  absl::StatusOr<v1::DescribeTopicsResponse> topics;
  if (names.names_size() > 0) {
    topics = co_await exchange.Call(admin_methods::kDescribeTopics, std::move(names));
  }
  int next_topic = 0;
  for (const DescribeConfigsRequest::Resource& asked : request.resources) {
    DescribedSettings settings = std::vector<DescribedSetting>();
    if (asked.resource_type == kTopicResource) {
      settings = SettingsOfTopic(topics, next_topic++);
    } else if (asked.resource_type == kBrokerResource) {
      settings = co_await DescribeBrokerSettings(asked.resource_name, exchange);
    } else if (!IsResourceWithoutSettings(asked.resource_type)) {
      settings = MakeError(v1::INVALID_REQUEST, "the type of the resource is unknown");
    }
    DescribeConfigsResponse::Result& result = response.results.emplace_back();
    result.resource_type = asked.resource_type;
    result.resource_name = asked.resource_name;
    exchange.SetError(result, settings.status());
    if (settings.ok()) AddConfigs(request, asked, *settings, result);
  }
  co_return response;
}

Future<ListConfigResourcesResponse> HandleListConfigResources(ListConfigResourcesRequest request,
                                                              Exchange& exchange) {
  ListConfigResourcesResponse response;
  // Version 0 lists only the subscriptions to metrics of clients. There are none.
  if (exchange.version() == 0) co_return response;
  const std::vector<int8_t>& types = request.resource_types;
  for (const int8_t type : types) {
    if (type == kTopicResource || type == kBrokerResource || IsResourceWithoutSettings(type))
      continue;
    response.error_code = exchange.Report(ErrorCode::kUnsupportedVersion);
    co_return response;
  }
  v1::GetMetadataRequest native;
  native.set_all_topics(types.empty() || std::ranges::count(types, kTopicResource) > 0);
  const auto cluster = co_await exchange.Call(metadata_methods::kGetMetadata, std::move(native));
  response.error_code = exchange.Report(cluster.status());
  if (!cluster.ok()) co_return response;
  for (const v1::TopicMetadata& topic : cluster->topics()) {
    response.config_resources.push_back({topic.name(), kTopicResource});
  }
  if (!types.empty() && std::ranges::count(types, kBrokerResource) == 0) co_return response;
  for (const v1::BrokerEndpoint& broker : cluster->brokers()) {
    response.config_resources.push_back({absl::StrCat(broker.broker_id()), kBrokerResource});
  }
  co_return response;
}

}  // namespace conclave::kafka
