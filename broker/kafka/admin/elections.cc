#include "broker/kafka/admin/elections.h"

#include <string>
#include <utility>
#include <vector>

#include "broker/kafka/exchange/conversions.h"
#include "common/base/error/error.h"
#include "common/network/rpc/admin_methods.h"
#include "common/network/rpc/metadata_methods.h"

namespace conclave::kafka {
namespace {

constexpr int8_t kPreferredElection = 0;
constexpr int8_t kUncleanElection = 1;

// Asks for each partition by itself, because the controller refuses a whole request for one unknown
// partition.
Future<ElectLeadersResponse::Topic> ElectInTopic(const ElectLeadersRequest& request,
                                                 const ElectLeadersRequest::Topic& asked,
                                                 KafkaExchange& exchange) {
  ElectLeadersResponse::Topic topic;
  topic.topic = asked.topic;
  const bool is_preferred = request.election_type == kPreferredElection;
  for (const int32_t index : asked.partitions) {
    v1::ElectLeadersRequest native;
    native.set_type(is_preferred ? v1::ELECTION_TYPE_PREFERRED : v1::ELECTION_TYPE_UNCLEAN);
    native.set_topic(NativeTopicName(asked.topic));
    native.add_partitions(index);
    const auto result = co_await exchange.Call(admin_methods::kElectLeaders, std::move(native),
                                               TimeoutOf(request.timeout_ms));
    ElectLeadersResponse::Partition& partition = topic.partition_result.emplace_back();
    partition.partition_id = index;
    exchange.SetError(
        partition, result.ok() ? result->partitions(0).error() : ErrorFromStatus(result.status()));
    if (is_preferred && partition.error_code == ErrorCode::kEligibleLeadersNotAvailable) {
      partition.error_code = ErrorCode::kPreferredLeaderNotAvailable;
    }
  }
  co_return topic;
}

// Returns the partitions for which an election could change something.
std::vector<ElectLeadersRequest::Topic> PartitionsToElect(const v1::GetMetadataResponse& metadata,
                                                          int8_t type) {
  std::vector<ElectLeadersRequest::Topic> topics;
  for (const v1::TopicMetadata& topic : metadata.topics()) {
    topics.emplace_back().topic = topic.name();
    for (const v1::PartitionMetadata& partition : topic.partitions()) {
      const bool is_needed = type == kPreferredElection
                                 ? partition.leader() != partition.replicas(0)
                                 : partition.leader() < 0;
      if (is_needed) topics.back().partitions.push_back(partition.partition());
    }
  }
  return topics;
}

}  // namespace

Future<ElectLeadersResponse> HandleElectLeaders(ElectLeadersRequest request,
                                                KafkaExchange& exchange) {
  ElectLeadersResponse response;
  if (request.election_type != kPreferredElection && request.election_type != kUncleanElection) {
    response.error_code = exchange.Report(ErrorCode::kInvalidRequest);
    co_return response;
  }
  if (!request.topic_partitions) {
    v1::GetMetadataRequest all;
    all.set_all_topics(true);
    const auto metadata = co_await exchange.Call(metadata_methods::kGetMetadata, std::move(all));
    response.error_code = exchange.Report(metadata.status());
    if (!metadata.ok()) co_return response;
    request.topic_partitions = PartitionsToElect(*metadata, request.election_type);
  }
  exchange.CloseConnection(
      CheckPartitionCount(*request.topic_partitions, &ElectLeadersRequest::Topic::partitions));
  if (!exchange.close_reason().ok()) co_return response;
  for (const ElectLeadersRequest::Topic& asked : *request.topic_partitions) {
    ElectLeadersResponse::Topic topic = co_await ElectInTopic(request, asked, exchange);
    response.replica_election_results.push_back(std::move(topic));
  }
  co_return response;
}

}  // namespace conclave::kafka
