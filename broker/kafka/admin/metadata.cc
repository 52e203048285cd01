#include "broker/kafka/admin/metadata.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "broker/kafka/exchange/conversions.h"
#include "common/base/error/error.h"
#include "common/data/metadata/topic_name.h"
#include "common/network/rpc/admin_methods.h"
#include "common/network/rpc/metadata_methods.h"

namespace conclave::kafka {
namespace {

constexpr int8_t kBrokerEndpoints = 1;
constexpr int8_t kControllerEndpoints = 2;

v1::GetMetadataRequest ToNativeMetadata(const MetadataRequest& request, int16_t version) {
  v1::GetMetadataRequest native;
  native.set_allow_auto_creation(request.allow_auto_topic_creation);
  native.set_all_topics(!request.topics || (version == 0 && request.topics->empty()));
  if (native.all_topics()) return native;
  std::set<std::string> names;
  std::set<TopicId> ids;
  for (const MetadataRequest::Topic& topic : *request.topics) {
    if (!topic.topic_id.IsNone()) {
      if (ids.insert(topic.topic_id).second) native.add_topic_ids(topic.topic_id.ToBytes());
    } else if (const std::string name = topic.name.value_or("");
               CheckTopicName(name).ok() && names.insert(name).second) {
      native.add_topics(name);
    }
  }
  return native;
}

MetadataResponse::Partition ToMetadataPartition(const v1::PartitionMetadata& native,
                                                const std::set<int32_t>& brokers) {
  MetadataResponse::Partition partition;
  partition.partition_index = native.partition();
  partition.leader_id = brokers.contains(native.leader()) ? native.leader() : -1;
  if (partition.leader_id < 0) partition.error_code = ErrorCode::kLeaderNotAvailable;
  partition.leader_epoch = native.leader_epoch();
  partition.replica_nodes.assign(native.replicas().begin(), native.replicas().end());
  partition.isr_nodes.assign(native.isr().begin(), native.isr().end());
  for (const int32_t replica : native.replicas()) {
    if (!brokers.contains(replica)) partition.offline_replicas.push_back(replica);
  }
  return partition;
}

MetadataResponse::Topic ToMetadataTopic(const v1::TopicMetadata& native,
                                        const std::set<int32_t>& brokers, KafkaExchange& exchange) {
  MetadataResponse::Topic topic;
  topic.name = native.name().empty() ? std::nullopt : std::optional(native.name());
  topic.topic_id = TopicIdOf(native.topic_id());
  topic.is_internal = IsInternalTopicName(native.name());
  topic.error_code = native.error().code() == v1::NOT_READY
                         ? exchange.Report(ErrorCode::kLeaderNotAvailable)
                         : exchange.Report(native.error());
  for (const v1::PartitionMetadata& partition : native.partitions()) {
    topic.partitions.push_back(ToMetadataPartition(partition, brokers));
  }
  return topic;
}

void AddInvalidTopics(const MetadataRequest& request, KafkaExchange& exchange,
                      MetadataResponse& response) {
  if (!request.topics) return;
  for (const MetadataRequest::Topic& asked : *request.topics) {
    if (!asked.topic_id.IsNone() || CheckTopicName(asked.name.value_or("")).ok()) continue;
    MetadataResponse::Topic& topic = response.topics.emplace_back();
    topic.name = asked.name.value_or("");
    topic.error_code = exchange.Report(ErrorCode::kInvalidTopicException);
  }
}

int32_t ControllerAmong(const std::set<int32_t>& brokers, BrokerId self) {
  if (brokers.contains(self.value())) return self.value();
  return brokers.empty() ? -1 : *brokers.begin();
}

// Returns an error if the client should ask another broker. Metadata has no error for that.
absl::Status CheckUseful(const absl::StatusOr<v1::GetMetadataResponse>& native, BrokerId self) {
  if (!native.ok()) return native.status();
  for (const v1::BrokerEndpoint& broker : native->brokers()) {
    if (broker.broker_id() == self.value()) return absl::OkStatus();
  }
  for (const v1::TopicMetadata& topic : native->topics()) {
    if (topic.error().code() == v1::NOT_READY) return StatusFromError(topic.error());
  }
  if (!native->brokers().empty()) return absl::OkStatus();
  return MakeError(v1::NOT_READY, "no broker is active yet");
}

std::string ClusterIdText(const std::string& bytes) {
  return ClusterId::FromBytes(bytes).value_or(ClusterId()).ToString();
}

Future<absl::Status> AddFencedBrokers(KafkaExchange& exchange, DescribeClusterResponse& response) {
  v1::DescribeClusterRequest request;
  const auto cluster = co_await exchange.Call(admin_methods::kDescribeCluster, std::move(request));
  // Kafka answers this request without any permission. A client that may not describe the cluster
  // therefore still gets the active brokers.
  if (ErrorCodeOf(cluster.status()) == v1::CLUSTER_AUTHORIZATION_FAILED) co_return absl::OkStatus();
  if (!cluster.ok()) co_return cluster.status();
  for (const v1::BrokerDescription& native : cluster->brokers()) {
    const bool is_listed = std::ranges::count(response.brokers, native.broker_id(),
                                              &DescribeClusterResponse::Broker::broker_id) > 0;
    if (is_listed || native.endpoint().empty()) continue;
    DescribeClusterResponse::Broker& broker = response.brokers.emplace_back();
    broker.broker_id = native.broker_id();
    broker.is_fenced = native.state() == v1::BROKER_LIFECYCLE_FENCED;
    SetAddress(broker, native.endpoint(), native.rack());
  }
  co_return absl::OkStatus();
}

// Adds the partitions from `first` on, as long as there is room. Returns false if the page is full.
bool AddToPage(const MetadataResponse::Topic& topic, int32_t first, int32_t& room,
               DescribeTopicPartitionsResponse& page) {
  if (room == 0) {
    page.next_cursor = {*topic.name, first};
    return false;
  }
  page.topics.push_back({topic.error_code,
                         topic.name,
                         topic.topic_id,
                         topic.is_internal,
                         {},
                         topic.topic_authorized_operations});
  for (const MetadataResponse::Partition& partition : topic.partitions) {
    if (partition.partition_index < first) continue;
    if (room == 0) {
      page.next_cursor = {*topic.name, partition.partition_index};
      return false;
    }
    --room;
    page.topics.back().partitions.push_back(
        {ErrorCode::kNone, partition.partition_index, partition.leader_id, partition.leader_epoch,
         partition.replica_nodes, partition.isr_nodes, std::vector<int32_t>(),
         std::vector<int32_t>(), partition.offline_replicas});
  }
  return true;
}

}  // namespace

Future<MetadataResponse> HandleMetadata(MetadataRequest request, KafkaExchange& exchange) {
  MetadataResponse response;
  exchange.CloseConnection(CheckItemCount(request.topics ? request.topics->size() : 0));
  if (!exchange.close_reason().ok()) co_return response;
  auto asking =
      exchange.Call(metadata_methods::kGetMetadata, ToNativeMetadata(request, exchange.version()));
  const auto native = co_await asking;
  exchange.CloseConnection(CheckUseful(native, exchange.environment().self));
  if (!exchange.close_reason().ok()) co_return response;

  std::set<int32_t> brokers;
  for (const v1::BrokerEndpoint& endpoint : native->brokers()) {
    brokers.insert(endpoint.broker_id());
    MetadataResponse::Broker& broker = response.brokers.emplace_back();
    broker.node_id = endpoint.broker_id();
    SetAddress(broker, endpoint.endpoint(), endpoint.rack());
  }
  response.cluster_id = ClusterIdText(native->cluster_id());
  response.controller_id = ControllerAmong(brokers, exchange.environment().self);
  if (request.include_cluster_authorized_operations) {
    response.cluster_authorized_operations =
        exchange.connection().access.AuthorizedOperations(v1::RESOURCE_TYPE_CLUSTER, "");
  }
  for (const v1::TopicMetadata& topic : native->topics()) {
    response.topics.push_back(ToMetadataTopic(topic, brokers, exchange));
    if (request.include_topic_authorized_operations) {
      response.topics.back().topic_authorized_operations =
          exchange.connection().access.AuthorizedOperations(v1::RESOURCE_TYPE_TOPIC, topic.name());
    }
  }
  AddInvalidTopics(request, exchange, response);
  co_return response;
}

Future<DescribeTopicPartitionsResponse> HandleDescribeTopicPartitions(
    DescribeTopicPartitionsRequest request, KafkaExchange& exchange) {
  MetadataRequest lookup;
  lookup.allow_auto_topic_creation = false;
  lookup.include_topic_authorized_operations = true;
  for (const auto& topic : request.topics) lookup.topics->emplace_back().name = topic.name;
  if (request.topics.empty()) lookup.topics = std::nullopt;
  auto looking = HandleMetadata(std::move(lookup), exchange);
  MetadataResponse metadata = co_await looking;
  std::ranges::sort(metadata.topics, {}, &MetadataResponse::Topic::name);
  const auto cursor = request.cursor.value_or(DescribeTopicPartitionsRequest::Cursor());
  int32_t room = std::max(request.response_partition_limit, 1);
  DescribeTopicPartitionsResponse page;
  for (const MetadataResponse::Topic& topic : metadata.topics) {
    if (topic.name < cursor.topic_name) continue;
    if (!AddToPage(topic, topic.name == cursor.topic_name ? cursor.partition_index : 0, room, page))
      break;
  }
  co_return page;
}

Future<DescribeClusterResponse> HandleDescribeCluster(DescribeClusterRequest request,
                                                      KafkaExchange& exchange) {
  DescribeClusterResponse response;
  response.endpoint_type = request.endpoint_type;
  if (request.endpoint_type != kBrokerEndpoints) {
    response.error_code = exchange.Report(request.endpoint_type == kControllerEndpoints
                                              ? ErrorCode::kMismatchedEndpointType
                                              : ErrorCode::kUnsupportedEndpointType);
    response.error_message = "only brokers serve Kafka's protocol; use --bootstrap-server";
    co_return response;
  }
  v1::GetMetadataRequest no_topics;
  const auto native = co_await exchange.Call(metadata_methods::kGetMetadata, std::move(no_topics));
  exchange.SetError(response, native.status());
  if (!native.ok()) co_return response;
  std::set<int32_t> brokers;
  for (const v1::BrokerEndpoint& endpoint : native->brokers()) {
    brokers.insert(endpoint.broker_id());
    DescribeClusterResponse::Broker& broker = response.brokers.emplace_back();
    broker.broker_id = endpoint.broker_id();
    SetAddress(broker, endpoint.endpoint(), endpoint.rack());
  }
  response.cluster_id = ClusterIdText(native->cluster_id());
  response.controller_id = ControllerAmong(brokers, exchange.environment().self);
  if (request.include_cluster_authorized_operations) {
    response.cluster_authorized_operations =
        exchange.connection().access.AuthorizedOperations(v1::RESOURCE_TYPE_CLUSTER, "");
  }
  if (request.include_fenced_brokers) {
    const absl::Status added = co_await AddFencedBrokers(exchange, response);
    exchange.SetError(response, added);
  }
  co_return response;
}

}  // namespace conclave::kafka
