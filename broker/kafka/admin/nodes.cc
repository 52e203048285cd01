#include "broker/kafka/admin/nodes.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "broker/kafka/exchange/conversions.h"
#include "common/base/error/error.h"
#include "common/data/config/endpoint.h"
#include "common/network/rpc/admin_methods.h"
#include "common/network/rpc/metadata_methods.h"

namespace conclave::kafka {
namespace {

std::vector<DescribeLogDirsResponse::Topic> LogsByTopic(const DescribeLogDirsRequest& request,
                                                        const v1::DescribeBrokerResponse& broker,
                                                        int directory,
                                                        const v1::GetMetadataResponse& metadata) {
  std::map<std::string, std::string> names;
  for (const v1::TopicMetadata& topic : metadata.topics()) names[topic.topic_id()] = topic.name();
  std::map<std::string, std::set<int32_t>> wanted;
  for (size_t i = 0; request.topics && i < request.topics->size(); ++i) {
    const DescribeLogDirsRequest::Topic& topic = (*request.topics)[i];
    wanted[topic.topic].insert(topic.partitions.begin(), topic.partitions.end());
  }
  std::map<std::string, std::vector<DescribeLogDirsResponse::Partition>> logs;
  for (const v1::LogDescription& log : broker.logs()) {
    if (log.directory() != directory) continue;
    const std::string& name = names[log.topic_id()];
    if (name.empty() || (request.topics && !wanted[name].contains(log.partition()))) continue;
    logs[name].push_back({log.partition(), static_cast<int64_t>(log.size_bytes()),
                          std::max<int64_t>(0, log.high_watermark() - log.log_end_offset()),
                          log.is_future()});
  }
  std::vector<DescribeLogDirsResponse::Topic> topics;
  for (auto& [name, partitions] : logs) topics.push_back({name, std::move(partitions)});
  return topics;
}

DescribeQuorumResponse::Replica ToQuorumReplica(const v1::QuorumMember& member, WallTime now) {
  DescribeQuorumResponse::Replica replica;
  replica.replica_id = member.node_id();
  replica.replica_directory_id =
      DirectoryId::FromBytes(member.directory_id()).value_or(DirectoryId());
  replica.log_end_offset =
      member.has_last_index() ? static_cast<int64_t>(member.last_index()) + 1 : -1;
  if (!member.has_last_contact_ms()) return replica;
  replica.last_fetch_timestamp = now.unix_millis() - member.last_contact_ms();
  if (member.state() == v1::QUORUM_MEMBER_STATE_IN_SYNC) {
    replica.last_caught_up_timestamp = replica.last_fetch_timestamp;
  }
  return replica;
}

void RefuseQuorumPartitions(const DescribeQuorumRequest& request, KafkaExchange& exchange,
                            DescribeQuorumResponse& response) {
  for (const DescribeQuorumRequest::Topic& asked : request.topics) {
    response.topics.emplace_back().topic_name = asked.topic_name;
    for (const DescribeQuorumRequest::Partition& each : asked.partitions) {
      DescribeQuorumResponse::Partition& partition =
          response.topics.back().partitions.emplace_back();
      partition.partition_index = each.partition_index;
      partition.error_code = exchange.Report(ErrorCode::kUnknownTopicOrPartition);
    }
  }
}

void FillQuorum(const v1::DescribeQuorumResponse& quorum, WallTime now,
                DescribeQuorumResponse& response) {
  response.error_message = "";
  response.topics.emplace_back().topic_name = kMetadataTopic;
  DescribeQuorumResponse::Partition& partition = response.topics.back().partitions.emplace_back();
  partition.leader_id = quorum.leader_id();
  partition.leader_epoch = static_cast<int32_t>(quorum.term());
  partition.high_watermark = static_cast<int64_t>(quorum.commit_index()) + 1;
  for (const v1::QuorumMember& member : quorum.observers()) {
    partition.observers.push_back(ToQuorumReplica(member, now));
  }
  for (const v1::QuorumMember& broker : quorum.brokers()) {
    partition.observers.push_back(ToQuorumReplica(broker, now));
  }
  for (const v1::QuorumMember& member : quorum.voters()) {
    partition.current_voters.push_back(ToQuorumReplica(member, now));
    const auto address = ParseEndpoint(member.endpoint());
    if (!address.ok()) continue;
    response.nodes.push_back({member.node_id(), {{"CONTROLLER", address->host, address->port}}});
  }
}

}  // namespace

Future<DescribeLogDirsResponse> HandleDescribeLogDirs(DescribeLogDirsRequest request,
                                                      KafkaExchange& exchange) {
  DescribeLogDirsResponse response;
  v1::DescribeBrokerRequest with_logs;
  with_logs.set_with_logs(true);
  const auto broker = co_await exchange.Call(admin_methods::kDescribeBroker, std::move(with_logs));
  v1::GetMetadataRequest all;
  all.set_all_topics(true);
  const auto metadata = co_await exchange.Call(metadata_methods::kGetMetadata, std::move(all));
  response.error_code = exchange.Report(broker.ok() ? metadata.status() : broker.status());
  if (response.error_code != ErrorCode::kNone) co_return response;
  for (int i = 0; i < broker->directories_size(); ++i) {
    const v1::DirectoryDescription& described = broker->directories(i);
    const bool is_offline = described.state() == v1::DIRECTORY_STATE_OFFLINE;
    DescribeLogDirsResponse::Result& directory = response.results.emplace_back();
    directory.log_dir = described.path();
    directory.total_bytes = is_offline ? -1 : static_cast<int64_t>(described.total_bytes());
    directory.usable_bytes = is_offline ? -1 : static_cast<int64_t>(described.free_bytes());
    if (is_offline) directory.error_code = ErrorCode::kKafkaStorageError;
    directory.topics = LogsByTopic(request, *broker, i, *metadata);
  }
  co_return response;
}

Future<DescribeQuorumResponse> HandleDescribeQuorum(DescribeQuorumRequest request,
                                                    KafkaExchange& exchange) {
  DescribeQuorumResponse response;
  const auto& topics = request.topics;
  exchange.SetError(response,
                    CheckPartitionCount(topics, &DescribeQuorumRequest::Topic::partitions));
  if (response.error_code != ErrorCode::kNone) co_return response;
  if (topics.size() != 1 || topics[0].topic_name != kMetadataTopic ||
      topics[0].partitions.size() != 1 || topics[0].partitions[0].partition_index != 0) {
    RefuseQuorumPartitions(request, exchange, response);
    co_return response;
  }
  v1::DescribeQuorumRequest native;
  const auto quorum = co_await exchange.Call(admin_methods::kDescribeQuorum, std::move(native));
  exchange.SetError(response, quorum.status());
  if (quorum.ok()) FillQuorum(*quorum, exchange.environment().executor.clock().WallNow(), response);
  co_return response;
}

Future<UnregisterBrokerResponse> HandleUnregisterBroker(UnregisterBrokerRequest request,
                                                        KafkaExchange& exchange) {
  v1::UnregisterBrokerRequest native;
  native.set_broker_id(request.broker_id);
  const auto result = co_await exchange.Call(admin_methods::kUnregisterBroker, std::move(native));
  UnregisterBrokerResponse response;
  exchange.SetError(response, result.status());
  co_return response;
}

}  // namespace conclave::kafka
