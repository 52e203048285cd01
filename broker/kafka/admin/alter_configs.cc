#include "broker/kafka/admin/alter_configs.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "broker/kafka/admin/config_resources.h"
#include "broker/kafka/admin/topic_settings.h"
#include "broker/kafka/exchange/conversions.h"
#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/config/broker_config.h"
#include "common/data/config/kafka_only_settings.h"
#include "common/data/config/topic_config.h"
#include "common/network/rpc/admin_methods.h"

namespace conclave::kafka {
namespace {

enum ConfigOperation : int8_t { kSet = 0, kDelete = 1, kAppend = 2, kSubtract = 3 };

absl::Status CheckAlterable(int8_t resource_type) {
  if (resource_type == kTopicResource) return absl::OkStatus();
  return MakeError(v1::INVALID_REQUEST,
                   resource_type == kBrokerResource
                       ? "the settings of a broker cannot be changed while it runs; change its "
                         "configuration file and restart it"
                       : "Conclave can change only the settings of topics");
}

absl::Status MissingValue(const std::string& key) {
  return MakeError(v1::INVALID_REQUEST,
                   absl::StrCat("the value of ", ToValidUtf8(key), " must not be null"));
}

// Translates a request that only sets throttle rates of a broker, or deletes settings that Conclave
// lacks, as kafka-reassign-partitions.sh does. Returns nullopt for any other request.
std::optional<v1::AlterConfigsRequest> ThrottleChangeOf(const AlterConfigsRequest::Resource&) {
  return std::nullopt;
}

std::optional<v1::AlterConfigsRequest> ThrottleChangeOf(
    const IncrementalAlterConfigsRequest::Resource& resource) {
  if (resource.resource_type != kBrokerResource) return std::nullopt;
  v1::AlterConfigsRequest native;
  native.set_resource(v1::CONFIG_RESOURCE_BROKER);
  native.set_name(ToValidUtf8(resource.resource_name));
  for (const auto& config : resource.configs) {
    if (config.config_operation == kDelete && BrokerSettings().Find(config.name) == nullptr) {
      if (IsThrottleRate(config.name)) native.add_unset(config.name);
    } else if (config.config_operation == kSet && IsThrottleRate(config.name)) {
      (*native.mutable_set())[config.name] = ToValidUtf8(config.value.value_or(""));
    } else {
      return std::nullopt;
    }
  }
  return native;
}

template <class Config>
absl::Status CheckDistinctKeys(const std::vector<Config>& configs) {
  std::set<std::string> keys;
  for (const Config& config : configs) {
    if (keys.insert(config.name).second) continue;
    return MakeError(v1::INVALID_REQUEST, absl::StrCat("the request names the setting ",
                                                       ToValidUtf8(config.name), " twice"));
  }
  return absl::OkStatus();
}

absl::Status AddChanges(const std::vector<AlterConfigsRequest::Config>& configs,
                        const v1::TopicDescription& topic, v1::AlterConfigsRequest& native) {
  for (const AlterConfigsRequest::Config& config : configs) {
    if (!config.value) return MissingValue(config.name);
    ASSIGN_OR_RETURN((*native.mutable_set())[ToValidUtf8(config.name)],
                     NativeSettingValue(config.name, config.value));
  }
  for (const auto& [key, value] : OwnSettings(topic)) {
    if (!native.set().contains(key)) native.add_unset(key);
  }
  return absl::OkStatus();
}

absl::Status AddChanges(const std::vector<IncrementalAlterConfigsRequest::Config>& configs,
                        const v1::TopicDescription& topic, v1::AlterConfigsRequest& native) {
  std::map<std::string, std::string> current;
  for (const v1::ConfigEntry& entry : topic.configs()) current[entry.key()] = entry.value();
  for (const IncrementalAlterConfigsRequest::Config& config : configs) {
    const std::string key = ToValidUtf8(config.name);
    const int8_t operation = config.config_operation;
    if (operation == kDelete) {
      if (TopicSettings().Find(key) != nullptr) native.add_unset(key);
      continue;
    }
    if (!config.value) return MissingValue(key);
    if (operation != kSet && operation != kAppend && operation != kSubtract) {
      return MakeError(v1::INVALID_REQUEST, absl::StrCat("the operation for ", key, " is unknown"));
    }
    ASSIGN_OR_RETURN(std::string value, NativeSettingValue(key, config.value));
    if (operation != kSet) {
      ASSIGN_OR_RETURN(value, ChangedList(key, current[key], value, operation == kAppend));
    }
    (*native.mutable_set())[key] = value;
  }
  return absl::OkStatus();
}

template <class Resource>
Future<absl::Status> AlterResource(const Resource& resource, bool validate_only,
                                   Exchange& exchange) {
  if (std::optional<v1::AlterConfigsRequest> throttle = ThrottleChangeOf(resource)) {
    if (throttle->set().empty() && throttle->unset().empty()) co_return absl::OkStatus();
    throttle->set_validate_only(validate_only);
    auto call = exchange.Call(admin_methods::kAlterBrokerConfigs, *std::move(throttle));
    const auto result = co_await call;
    co_return result.status();
  }
  absl::Status status = CheckAlterable(resource.resource_type);
  if (status.ok())
    status = exchange.connection().access.permissions().Check(
        v1::ACL_OPERATION_ALTER_CONFIGS, v1::RESOURCE_TYPE_TOPIC, resource.resource_name);
  status.Update(CheckDistinctKeys(resource.configs));
  if (!status.ok()) co_return status;
  v1::DescribeTopicsRequest describe;
  describe.add_names(NativeTopicName(resource.resource_name));
  const auto found = co_await exchange.Call(admin_methods::kDescribeTopics, std::move(describe));
  if (!found.ok()) co_return found.status();
  const v1::TopicDescription& topic = found->topics(0);
  if (topic.has_configs_error()) co_return StatusFromError(topic.configs_error());
  if (topic.has_error() && topic.configs().empty()) co_return StatusFromError(topic.error());

  v1::AlterConfigsRequest native;
  native.set_resource(v1::CONFIG_RESOURCE_TOPIC);
  native.set_name(resource.resource_name);
  native.set_validate_only(validate_only);
  native.set_allow_deletion(true);
  status = AddChanges(resource.configs, topic, native);
  if (!status.ok() || (native.set().empty() && native.unset().empty())) co_return status;
  const auto result = co_await exchange.Call(admin_methods::kAlterConfigs, std::move(native));
  co_return result.status();
}

template <class Request>
Future<typename Request::Response> AlterResources(Request request, Exchange& exchange) {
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

Future<AlterConfigsResponse> HandleAlterConfigs(AlterConfigsRequest request, Exchange& exchange) {
  return AlterResources(std::move(request), exchange);
}

Future<IncrementalAlterConfigsResponse> HandleIncrementalAlterConfigs(
    IncrementalAlterConfigsRequest request, Exchange& exchange) {
  return AlterResources(std::move(request), exchange);
}

}  // namespace conclave::kafka
