#include "broker/kafka/admin/topics.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "broker/kafka/admin/topic_settings.h"
#include "broker/kafka/exchange/conversions.h"
#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/config/topic_config.h"
#include "common/network/rpc/admin_methods.h"
#include "common/network/rpc/metadata_methods.h"

namespace conclave::kafka {
namespace {

// The response has all settings of each topic.
constexpr size_t kMaxCreatedTopics = 10'000;

absl::Status NamedTwice() {
  return MakeError(v1::INVALID_REQUEST, "the request names this topic more than once");
}

// Removes the repetitions of topics, and returns the names that were repeated. Kafka answers each
// name once.
template <class Topic>
std::set<std::string> RemoveRepetitions(std::vector<Topic>& topics) {
  std::set<std::string> seen;
  std::set<std::string> repeated;
  std::erase_if(topics, [&](const Topic& topic) {
    if (seen.insert(topic.name).second) return false;
    repeated.insert(topic.name);
    return true;
  });
  return repeated;
}

absl::Status AddAssignments(const CreateTopicsRequest::Topic& asked, v1::NewTopic& topic) {
  std::vector<CreateTopicsRequest::Assignment> sorted = asked.assignments;
  std::ranges::sort(sorted, {}, &CreateTopicsRequest::Assignment::partition_index);
  for (const CreateTopicsRequest::Assignment& assignment : sorted) {
    if (assignment.partition_index != topic.assignments_size()) {
      return MakeError(v1::INVALID_REPLICA_ASSIGNMENT,
                       "the partitions of an assignment must be numbered from 0, without gaps");
    }
    topic.add_assignments()->mutable_broker_ids()->Add(assignment.broker_ids.begin(),
                                                       assignment.broker_ids.end());
  }
  return absl::OkStatus();
}

absl::StatusOr<v1::NewTopic> ToNewTopic(const CreateTopicsRequest::Topic& asked,
                                        int32_t default_partitions) {
  if (asked.name == kMetadataTopic) {
    return MakeError(v1::INVALID_REQUEST, "Kafka's tools use this name for the controllers' log");
  }
  v1::NewTopic topic;
  topic.set_name(NativeTopicName(asked.name));
  if (asked.num_partitions != -1) {
    topic.set_partitions(asked.num_partitions);
  } else if (asked.assignments.empty()) {
    topic.set_partitions(default_partitions);
  }
  if (asked.replication_factor != -1) topic.set_replication_factor(asked.replication_factor);
  RETURN_IF_ERROR(AddAssignments(asked, topic));
  for (const CreateTopicsRequest::Config& config : asked.configs) {
    ASSIGN_OR_RETURN((*topic.mutable_configs())[ToValidUtf8(config.name)],
                     NativeSettingValue(config.name, config.value));
  }
  return topic;
}

void FillCreatedTopic(const v1::NewTopic& asked, const v1::CreateTopicResult& result,
                      const SettingMap& defaults, CreateTopicsResponse::Topic& topic) {
  topic.topic_id = TopicIdOf(result.topic_id());
  topic.num_partitions = result.partitions();
  topic.replication_factor = static_cast<int16_t>(result.replication_factor());
  const std::map<std::string, std::string> given(asked.configs().begin(), asked.configs().end());
  for (const DescribedSetting& setting :
       DescribeTopicSettings(given, defaults, static_cast<size_t>(result.replication_factor()))) {
    CreateTopicsResponse::Config& config = topic.configs->emplace_back();
    config.name = setting.key;
    config.value = setting.value;
    config.config_source = static_cast<int8_t>(setting.source);
  }
}

// Kafka repeats the texts of the request here. Only DescribeConfigs has the normal forms.
void RepeatGivenValues(const CreateTopicsRequest::Topic& asked,
                       CreateTopicsResponse::Topic& topic) {
  for (CreateTopicsResponse::Config& config : *topic.configs) {
    const auto given =
        std::ranges::find(asked.configs, config.name, &CreateTopicsRequest::Config::name);
    if (given != asked.configs.end()) config.value = given->value;
  }
}

// Returns each topic of a request once. One that is named twice has an error, and is not deleted.
std::vector<DeleteTopicsResponse::Topic> TopicsToDelete(
    std::vector<DeleteTopicsRequest::Topic> asked, const std::vector<std::string>& names,
    KafkaExchange& exchange) {
  for (const std::string& name : names) asked.emplace_back().name = name;
  std::vector<DeleteTopicsResponse::Topic> topics;
  std::map<std::pair<std::optional<std::string>, TopicId>, size_t> places;
  for (const DeleteTopicsRequest::Topic& each : asked) {
    const auto [place, is_new] = places.try_emplace({each.name, each.topic_id}, topics.size());
    if (!is_new) {
      exchange.SetError(topics[place->second], NamedTwice());
      continue;
    }
    topics.emplace_back().name = each.name;
    topics.back().topic_id = each.topic_id;
  }
  return topics;
}

// Sets the names of the topics that the request gives by their ids, or their errors.
Future<absl::Status> ResolveTopicIds(KafkaExchange& exchange, DeleteTopicsResponse& response) {
  v1::GetMetadataRequest lookup;
  std::vector<DeleteTopicsResponse::Topic*> by_id;
  for (DeleteTopicsResponse::Topic& topic : response.responses) {
    if (topic.name.has_value() == !topic.topic_id.IsNone()) {
      exchange.SetError(
          topic, MakeError(v1::INVALID_REQUEST, "give either the name or the id of the topic"));
    } else if (!topic.name && topic.error_code == ErrorCode::kNone) {
      lookup.add_topic_ids(topic.topic_id.ToBytes());
      by_id.push_back(&topic);
    }
  }
  if (by_id.empty()) co_return absl::OkStatus();
  const auto metadata = co_await exchange.Call(metadata_methods::kGetMetadata, std::move(lookup));
  if (!metadata.ok()) co_return metadata.status();
  for (size_t i = 0; i < by_id.size(); ++i) {
    const v1::TopicMetadata& found = metadata->topics(static_cast<int>(i));
    exchange.SetError(*by_id[i], found.error());
    if (!found.has_error()) by_id[i]->name = found.name();
  }
  co_return absl::OkStatus();
}

// The native request succeeds if the topic has the number of partitions already. Kafka's fails.
Future<absl::Status> AddPartitions(const CreatePartitionsRequest& request,
                                   const CreatePartitionsRequest::Topic& asked,
                                   KafkaExchange& exchange) {
  const absl::Status allowed = exchange.connection().access.permissions().Check(
      v1::ACL_OPERATION_ALTER, v1::RESOURCE_TYPE_TOPIC, asked.name);
  if (!allowed.ok()) co_return allowed;
  v1::DescribeTopicsRequest describe;
  describe.add_names(NativeTopicName(asked.name));
  const Duration timeout = TimeoutOf(request.timeout_ms);
  const auto found =
      co_await exchange.Call(admin_methods::kDescribeTopics, std::move(describe), timeout);
  if (!found.ok()) co_return found.status();
  if (found->topics(0).has_error()) co_return StatusFromError(found->topics(0).error());
  if (found->topics(0).partitions_size() == asked.count) {
    co_return MakeError(v1::INVALID_PARTITIONS, "topic ", asked.name, " already has ", asked.count,
                        " partitions");
  }
  if (asked.assignments && asked.assignments->empty() &&
      asked.count > found->topics(0).partitions_size()) {
    co_return MakeError(
        v1::INVALID_REPLICA_ASSIGNMENT,
        "the list of assignments is empty; give one for each new partition, or null");
  }
  v1::CreatePartitionsRequest native;
  native.set_topic(asked.name);
  native.set_partitions(asked.count);
  native.set_validate_only(request.validate_only);
  for (size_t i = 0; asked.assignments && i < asked.assignments->size(); ++i) {
    const std::vector<int32_t>& brokers = (*asked.assignments)[i].broker_ids;
    native.add_assignments()->mutable_broker_ids()->Add(brokers.begin(), brokers.end());
  }
  const auto result =
      co_await exchange.Call(admin_methods::kCreatePartitions, std::move(native), timeout);
  co_return result.status();
}

}  // namespace

Future<CreateTopicsResponse> HandleCreateTopics(CreateTopicsRequest request,
                                                KafkaExchange& exchange) {
  CreateTopicsResponse response;
  if (request.topics.size() > kMaxCreatedTopics) {
    exchange.CloseConnection(MakeError(v1::INVALID_REQUEST, "one request can create at most ",
                                       kMaxCreatedTopics, " topics"));
    co_return response;
  }
  const std::set<std::string> repeated = RemoveRepetitions(request.topics);
  v1::CreateTopicsRequest native;
  native.set_validate_only(request.validate_only);
  std::vector<size_t> forwarded;
  for (const CreateTopicsRequest::Topic& asked : request.topics) {
    auto topic = ToNewTopic(asked, exchange.environment().default_partitions);
    if (repeated.contains(asked.name)) topic = NamedTwice();
    if (topic.ok()) {
      *native.add_topics() = *std::move(topic);
      forwarded.push_back(response.topics.size());
    }
    response.topics.emplace_back().name = asked.name;
    exchange.SetError(response.topics.back(), topic.status());
  }
  if (forwarded.empty()) co_return response;
  auto creating =
      exchange.Call(admin_methods::kCreateTopics, native, TimeoutOf(request.timeout_ms));
  const auto created = co_await creating;
  for (int i = 0; i < native.topics_size(); ++i) {
    CreateTopicsResponse::Topic& topic = response.topics[forwarded[static_cast<size_t>(i)]];
    exchange.SetError(
        topic, created.ok() ? created->topics(i).error() : ErrorFromStatus(created.status()));
    if (topic.error_code != ErrorCode::kNone) continue;
    FillCreatedTopic(native.topics(i), created->topics(i),
                     {created->topic_defaults().begin(), created->topic_defaults().end()}, topic);
    RepeatGivenValues(request.topics[forwarded[static_cast<size_t>(i)]], topic);
  }
  co_return response;
}

Future<DeleteTopicsResponse> HandleDeleteTopics(DeleteTopicsRequest request,
                                                KafkaExchange& exchange) {
  DeleteTopicsResponse response;
  response.responses = TopicsToDelete(std::move(request.topics), request.topic_names, exchange);
  const absl::Status resolved = co_await ResolveTopicIds(exchange, response);
  v1::DeleteTopicsRequest native;
  std::vector<DeleteTopicsResponse::Topic*> forwarded;
  for (DeleteTopicsResponse::Topic& topic : response.responses) {
    if (!resolved.ok()) exchange.SetError(topic, resolved);
    if (topic.error_code != ErrorCode::kNone) continue;
    native.add_names(NativeTopicName(*topic.name));
    native.add_topic_ids(topic.topic_id.IsNone() ? "" : topic.topic_id.ToBytes());
    forwarded.push_back(&topic);
  }
  if (forwarded.empty()) co_return response;
  const auto deleted = co_await exchange.Call(admin_methods::kDeleteTopics, std::move(native),
                                              TimeoutOf(request.timeout_ms));
  for (size_t i = 0; i < forwarded.size(); ++i) {
    if (!deleted.ok()) {
      exchange.SetError(*forwarded[i], deleted.status());
      continue;
    }
    const v1::DeleteTopicResult& result = deleted->topics(static_cast<int>(i));
    exchange.SetError(*forwarded[i], result.error());
    if (!result.has_error()) forwarded[i]->topic_id = TopicIdOf(result.topic_id());
  }
  co_return response;
}

Future<CreatePartitionsResponse> HandleCreatePartitions(CreatePartitionsRequest request,
                                                        KafkaExchange& exchange) {
  CreatePartitionsResponse response;
  const std::set<std::string> repeated = RemoveRepetitions(request.topics);
  for (const CreatePartitionsRequest::Topic& asked : request.topics) {
    absl::Status status = NamedTwice();
    if (!repeated.contains(asked.name)) status = co_await AddPartitions(request, asked, exchange);
    response.results.emplace_back().name = asked.name;
    exchange.SetError(response.results.back(), status);
  }
  co_return response;
}

}  // namespace conclave::kafka
