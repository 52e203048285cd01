#include "broker/kafka/admin/describe_configs.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "broker/kafka/admin/broker_settings.h"
#include "broker/kafka/admin/config_resources.h"
#include "broker/kafka/admin/topic_settings.h"
#include "broker/kafka/exchange/conversions.h"
#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"
#include "common/data/config/group_config.h"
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

// Kafka's tools expect that advertised.listeners has the address that they use, in Kafka's form.
void ShowAdvertisedListener(KafkaExchange& exchange, std::vector<DescribedSetting>& settings) {
  const Environment& broker = exchange.environment();
  const auto address = broker.addresses.Find(broker.self, exchange.context().listener);
  for (DescribedSetting& setting : settings) {
    if (setting.key != "advertised.listeners" || !address) continue;
    const bool has_plain_logins =
        broker.sasl_plaintext_listeners.contains(exchange.context().listener);
    setting.value = (exchange.connection().sasl.is_encrypted ? "SASL_SSL://"
                     : has_plain_logins                      ? "SASL_PLAINTEXT://"
                                                             : "PLAINTEXT://") +
                    address->endpoint;
    setting.source = ConfigSource::kBrokerFile;
    setting.synonyms = {{setting.key, setting.value, setting.source}};
  }
}

// Describes a broker or its loggers. The broker with the empty name stands for the cluster.
Future<DescribedSettings> SettingsOfBroker(const DescribeConfigsRequest::Resource& asked,
                                           KafkaExchange& exchange) {
  const bool is_cluster = asked.resource_type == kBrokerResource && asked.resource_name.empty();
  const std::string self = ToString(exchange.environment().self);
  if (!is_cluster && asked.resource_name != self) {
    co_return MakeError(v1::INVALID_REQUEST, "this is broker ", self, "; ask broker ",
                        NativeTopicName(asked.resource_name), " itself for its settings");
  }
  v1::DescribeBrokerRequest request;
  request.set_with_settings(true);
  const auto broker = co_await exchange.Call(admin_methods::kDescribeBroker, std::move(request));
  if (!broker.ok()) co_return broker.status();
  if (is_cluster) co_return DescribeClusterSettings(*broker);
  if (asked.resource_type == kBrokerLoggerResource)
    co_return std::vector{DescribeRootLogger(*broker)};
  v1::GetMetadataRequest no_topics;
  const auto cluster = co_await exchange.Call(metadata_methods::kGetMetadata, std::move(no_topics));
  if (!cluster.ok()) co_return cluster.status();
  std::vector<DescribedSetting> settings = DescribeBrokerSettings(*broker, cluster->brokers_size());
  ShowAdvertisedListener(exchange, settings);
  co_return settings;
}

Future<DescribedSettings> SettingsOfGroup(const std::string& group, KafkaExchange& exchange) {
  v1::DescribeGroupConfigsRequest request;
  request.set_group(ToValidUtf8(group));
  const auto described =
      co_await exchange.Call(admin_methods::kDescribeGroupConfigs, std::move(request));
  if (!described.ok()) co_return described.status();
  std::vector<DescribedSetting> settings;
  for (const v1::ConfigEntry& entry : described->configs()) {
    const SettingDefinition* definition = GroupSettings().Find(entry.key());
    if (definition == nullptr) continue;
    std::vector<ConfigValue> values = {{entry.key(), entry.default_value()}};
    if (entry.origin() == v1::CONFIG_ORIGIN_GROUP)
      values.insert(values.begin(), {entry.key(), entry.value(), ConfigSource::kGroup});
    settings.push_back(DescribeSetting(*definition, std::move(values)));
  }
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
  size_t replicas = kDefaultReplicationFactor;
  if (!topic.partitions().empty()) {
    const v1::PartitionDescription& first = topic.partitions(0);
    replicas = static_cast<size_t>(first.replicas_size() - first.adding_size());
  }
  auto settings = DescribeTopicSettings(OwnSettings(topic), ClusterDefaults(topic), replicas);
  if (topic.has_source_cluster_id()) {
    constexpr int8_t kStringType = 2;
    settings.push_back({{kLinkSourceClusterId, topic.source_cluster_id()},
                        kStringType,
                        "The cluster from which a link copies this topic.",
                        /*is_read_only=*/true});
  }
  return settings;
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
    config.read_only = setting.is_read_only;
    config.config_source = static_cast<int8_t>(setting.source);
    config.config_type = setting.type;
    config.documentation = std::nullopt;
    if (request.include_documentation) config.documentation = setting.documentation;
    if (!request.include_synonyms || !setting.value) continue;
    for (const ConfigValue& other : setting.synonyms) {
      if (other.value)
        config.synonyms.push_back({other.key, other.value, static_cast<int8_t>(other.source)});
    }
  }
}

// Keeps only the first mention of each resource, because each answer is large.
void RemoveRepeatedResources(std::vector<DescribeConfigsRequest::Resource>& resources) {
  std::set<std::pair<int8_t, std::string>> seen;
  std::erase_if(resources, [&seen](const DescribeConfigsRequest::Resource& resource) {
    return !seen.emplace(resource.resource_type, resource.resource_name).second;
  });
}

bool IsKnownResource(int8_t type) {
  return type == kTopicResource || type == kBrokerResource || type == kBrokerLoggerResource ||
         type == kClientMetricsResource || type == kGroupResource;
}

// A request for all types leaves the groups out if the user may not list them.
bool ListsGroups(const std::vector<int8_t>& types, KafkaExchange& exchange) {
  if (!types.empty()) return std::ranges::count(types, kGroupResource) > 0;
  return exchange.connection().access.permissions().Allows(v1::ACL_OPERATION_DESCRIBE_CONFIGS,
                                                           v1::RESOURCE_TYPE_CLUSTER, "");
}

Future<absl::Status> AddGroupsWithSettings(KafkaExchange& exchange,
                                           ListConfigResourcesResponse& response) {
  v1::DescribeBrokerRequest request;
  request.set_with_settings(true);
  const auto broker = co_await exchange.Call(admin_methods::kDescribeBroker, std::move(request));
  if (!broker.ok()) co_return broker.status();
  for (const std::string& group : broker->groups_with_settings())
    response.config_resources.push_back({group, kGroupResource});
  co_return absl::OkStatus();
}

}  // namespace

Future<DescribeConfigsResponse> HandleDescribeConfigs(DescribeConfigsRequest request,
                                                      KafkaExchange& exchange) {
  DescribeConfigsResponse response;
  if (request.resources.size() > kMaxDescribedResources) {
    exchange.CloseConnection(MakeError(v1::INVALID_REQUEST,
                                       "one DescribeConfigs request can name at most ",
                                       kMaxDescribedResources, " resources"));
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
    } else if (asked.resource_type == kBrokerResource ||
               asked.resource_type == kBrokerLoggerResource) {
      settings = co_await SettingsOfBroker(asked, exchange);
    } else if (asked.resource_type == kGroupResource) {
      settings = co_await SettingsOfGroup(asked.resource_name, exchange);
    } else if (!IsKnownResource(asked.resource_type)) {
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
                                                              KafkaExchange& exchange) {
  ListConfigResourcesResponse response;
  // Version 0 lists only the subscriptions to metrics of clients. There are none.
  if (exchange.version() == 0) co_return response;
  const std::vector<int8_t>& types = request.resource_types;
  for (const int8_t type : types) {
    if (IsKnownResource(type)) continue;
    response.error_code = exchange.Report(ErrorCode::kUnsupportedVersion);
    co_return response;
  }
  if (ListsGroups(types, exchange)) {
    const absl::Status listed = co_await AddGroupsWithSettings(exchange, response);
    response.error_code = exchange.Report(listed);
    if (!listed.ok()) co_return response;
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
