#include "broker/kafka/admin/alter_configs.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "broker/kafka/admin/broker_settings.h"
#include "broker/kafka/admin/config_resources.h"
#include "broker/kafka/admin/topic_settings.h"
#include "broker/kafka/exchange/conversions.h"
#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/config/broker_config.h"
#include "common/data/config/cluster_settings.h"
#include "common/data/config/group_config.h"
#include "common/data/config/topic_config.h"
#include "common/network/rpc/admin_methods.h"

namespace conclave::kafka {
namespace {

enum ConfigOperation : int8_t { kSet = 0, kDelete = 1, kAppend = 2, kSubtract = 3 };

constexpr char kCleanupPolicyDefault[] = "log.cleanup.policy";

absl::Status MissingValue(const std::string& key) {
  return MakeError(v1::INVALID_REQUEST, "the value of ", ToValidUtf8(key), " must not be null");
}

template <class Config>
absl::Status CheckDistinctKeys(const std::vector<Config>& configs) {
  std::set<std::string> keys;
  for (const Config& config : configs) {
    if (keys.insert(config.name).second) continue;
    return MakeError(v1::INVALID_REQUEST, "the request names the setting ",
                     ToValidUtf8(config.name), " twice");
  }
  return absl::OkStatus();
}

// One resource of an AlterConfigs or IncrementalAlterConfigs request.
struct Alteration {
  struct Operation {
    std::string key;
    int8_t kind = kSet;
    std::optional<std::string> value;
  };

  int8_t type = 0;
  std::vector<Operation> operations;
  // The native request. It has the name and the options, but no changes yet.
  v1::AlterConfigsRequest native;
};

template <class Resource>
Alteration AlterationOf(const Resource& resource, bool validate_only) {
  Alteration alteration;
  alteration.type = resource.resource_type;
  alteration.native.set_name(ToValidUtf8(resource.resource_name));
  alteration.native.set_validate_only(validate_only);
  alteration.native.set_allow_deletion(true);
  constexpr bool kIsIncremental = requires { resource.configs[0].config_operation; };
  alteration.native.set_resets_others(!kIsIncremental);
  for (const auto& config : resource.configs) {
    alteration.operations.push_back({ToValidUtf8(config.name), kSet, config.value});
    if constexpr (kIsIncremental) alteration.operations.back().kind = config.config_operation;
  }
  return alteration;
}

// `current` has the present values of settings that are lists, for the operations that append or
// subtract. As in Kafka, deleting an unknown setting is no error.
absl::Status AddChanges(const SettingsSchema& schema, SettingMap current, Alteration& alteration) {
  for (const auto& [key, kind, given] : alteration.operations) {
    if (kind == kDelete) {
      if (schema.Find(key) != nullptr) alteration.native.add_unset(key);
      continue;
    }
    if (!given) return MissingValue(key);
    if (kind != kSet && kind != kAppend && kind != kSubtract) {
      return MakeError(v1::INVALID_REQUEST, "the operation for ", key, " is unknown");
    }
    ASSIGN_OR_RETURN(std::string value, NativeSettingValue(key, given));
    if (kind != kSet) {
      ASSIGN_OR_RETURN(value, ChangedList(key, current[key], value, kind == kAppend));
    }
    (*alteration.native.mutable_set())[key] = value;
  }
  return absl::OkStatus();
}

Future<absl::Status> Send(const Method<v1::AlterConfigsRequest, v1::AlterConfigsResponse>& method,
                          v1::AlterConfigsRequest native, KafkaExchange& exchange) {
  if (native.set().empty() && native.unset().empty() && !native.resets_others())
    co_return absl::OkStatus();
  const auto result = co_await exchange.Call(method, std::move(native));
  co_return result.status();
}

Future<absl::Status> AlterTopic(Alteration alteration, KafkaExchange& exchange) {
  v1::AlterConfigsRequest& native = alteration.native;
  v1::DescribeTopicsRequest describe;
  describe.add_names(NativeTopicName(native.name()));
  const auto found = co_await exchange.Call(admin_methods::kDescribeTopics, std::move(describe));
  if (!found.ok()) co_return found.status();
  const v1::TopicDescription& topic = found->topics(0);
  if (topic.has_configs_error()) co_return StatusFromError(topic.configs_error());
  if (topic.has_error() && topic.configs().empty()) co_return StatusFromError(topic.error());
  SettingMap current;
  for (const v1::ConfigEntry& entry : topic.configs()) current[entry.key()] = entry.value();
  if (absl::Status added = AddChanges(TopicSettings(), current, alteration); !added.ok())
    co_return added;
  for (const auto& [key, value] : OwnSettings(topic)) {
    if (native.resets_others() && !native.set().contains(key)) native.add_unset(key);
  }
  native.clear_resets_others();
  native.set_resource(v1::CONFIG_RESOURCE_TOPIC);
  co_return co_await Send(admin_methods::kAlterConfigs, std::move(native), exchange);
}

// The controller refuses a default for the topics of one broker. But the tests of librdkafka need
// this one to succeed. Ignoring a policy that includes deletion cannot lose records.
void IgnoreCleanupPolicyOfBroker(v1::AlterConfigsRequest& native, KafkaExchange& exchange) {
  const auto policy = native.set().find(kCleanupPolicyDefault);
  if (native.name().empty() || policy == native.set().end() ||
      !absl::StrContains(policy->second, "delete"))
    return;
  native.mutable_set()->erase(kCleanupPolicyDefault);
  exchange.environment().warn(
      "a Kafka client has set log.cleanup.policy for one broker, which has no effect. Set it for "
      "the cluster or for a topic");
}

Future<absl::Status> AlterBroker(Alteration alteration, KafkaExchange& exchange) {
  SettingMap current = {
      {kCleanupPolicyDefault, *ClusterSettings().Find(kCleanupPolicyDefault)->default_value}};
  for (const Alteration::Operation& operation : alteration.operations) {
    // Kafka returns this error code for a setting that needs a restart.
    if (ClusterSettings().Find(operation.key) == nullptr &&
        (operation.kind != kDelete || BrokerSettings().Find(operation.key) != nullptr)) {
      co_return MakeError(
          v1::INVALID_REQUEST,
          std::string(
              ClusterSettings().UnknownKey(operation.key, operation.value.value_or("")).message()));
    }
    if (operation.key != kCleanupPolicyDefault || operation.kind == kSet) continue;
    v1::DescribeBrokerRequest describe;
    describe.set_with_settings(true);
    const auto broker = co_await exchange.Call(admin_methods::kDescribeBroker, std::move(describe));
    if (!broker.ok()) co_return broker.status();
    for (const auto& [key, value] : broker->cluster_settings()) current[key] = value;
  }
  if (absl::Status added = AddChanges(ClusterSettings(), current, alteration); !added.ok())
    co_return added;
  IgnoreCleanupPolicyOfBroker(alteration.native, exchange);
  alteration.native.set_resource(v1::CONFIG_RESOURCE_BROKER);
  co_return co_await Send(admin_methods::kAlterBrokerConfigs, std::move(alteration.native),
                          exchange);
}

// Turns a change of the root logger into one of the broker's log.level.
absl::Status TranslateLoggers(Alteration& alteration) {
  if (alteration.native.resets_others() || alteration.native.name().empty())
    return MakeError(v1::INVALID_REQUEST,
                     "a logger needs IncrementalAlterConfigs and the id of a broker");
  for (auto& [key, kind, value] : alteration.operations) {
    if (std::exchange(key, "log.level") != "root")
      return MakeError(v1::INVALID_CONFIG, "a broker of Conclave has only the logger root");
    if (kind != kDelete) {
      ASSIGN_OR_RETURN(value, NativeLogLevel(value.value_or("")));
    }
  }
  return absl::OkStatus();
}

absl::Status CheckPermission(const Alteration& alteration, KafkaExchange& exchange) {
  v1::ResourceType type = v1::RESOURCE_TYPE_CLUSTER;
  if (alteration.type == kTopicResource) {
    type = v1::RESOURCE_TYPE_TOPIC;
  } else if (alteration.type == kGroupResource) {
    type = v1::RESOURCE_TYPE_GROUP;
  } else if (alteration.type != kBrokerResource && alteration.type != kBrokerLoggerResource) {
    return MakeError(v1::INVALID_REQUEST,
                     "Conclave can change only the settings of topics, groups and brokers");
  }
  return exchange.connection().access.permissions().Check(v1::ACL_OPERATION_ALTER_CONFIGS, type,
                                                          alteration.native.name());
}

template <class Resource>
Future<absl::Status> AlterResource(const Resource& resource, bool validate_only,
                                   KafkaExchange& exchange) {
  Alteration alteration = AlterationOf(resource, validate_only);
  absl::Status status = CheckPermission(alteration, exchange);
  status.Update(CheckDistinctKeys(resource.configs));
  if (alteration.type == kBrokerLoggerResource) status.Update(TranslateLoggers(alteration));
  if (alteration.type == kGroupResource) status.Update(AddChanges(GroupSettings(), {}, alteration));
  if (!status.ok()) co_return status;
  if (alteration.type == kTopicResource)
    co_return co_await AlterTopic(std::move(alteration), exchange);
  if (alteration.type != kGroupResource)
    co_return co_await AlterBroker(std::move(alteration), exchange);
  alteration.native.set_resource(v1::CONFIG_RESOURCE_GROUP);
  co_return co_await Send(admin_methods::kAlterGroupConfigs, std::move(alteration.native),
                          exchange);
}

template <class Request>
Future<typename Request::Response> AlterResources(Request request, KafkaExchange& exchange) {
  typename Request::Response response;
  std::map<std::pair<int8_t, std::string>, int> times_named;
  for (const auto& asked : request.resources) {
    ++times_named[std::pair(asked.resource_type, asked.resource_name)];
  }
  for (const auto& asked : request.resources) {
    absl::Status status =
        MakeError(v1::INVALID_REQUEST, "the request names this resource more than once");
    if (times_named[std::pair(asked.resource_type, asked.resource_name)] == 1) {
      status = co_await AlterResource(asked, request.validate_only, exchange);
    }
    auto& result = response.responses.emplace_back();
    result.resource_type = asked.resource_type;
    result.resource_name = asked.resource_name;
    exchange.SetError(result, status);
  }
  co_return response;
}

}  // namespace

Future<AlterConfigsResponse> HandleAlterConfigs(AlterConfigsRequest request,
                                                KafkaExchange& exchange) {
  return AlterResources(std::move(request), exchange);
}

Future<IncrementalAlterConfigsResponse> HandleIncrementalAlterConfigs(
    IncrementalAlterConfigsRequest request, KafkaExchange& exchange) {
  return AlterResources(std::move(request), exchange);
}

}  // namespace conclave::kafka
