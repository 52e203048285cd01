#include "broker/kafka/admin/reassignments.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "broker/kafka/exchange/conversions.h"
#include "common/base/error/error.h"
#include "common/network/rpc/admin_methods.h"

namespace conclave::kafka {
namespace {

using Reassignments = AlterPartitionReassignmentsRequest;
using ReassignmentResult = AlterPartitionReassignmentsResponse::Partition;

bool IsMoving(const v1::PartitionDescription& partition) {
  return partition.adding_size() > 0 || partition.removing_size() > 0;
}

// Returns the replicas of a partition without those in `left_out`.
std::vector<int32_t> ReplicasWithout(const v1::PartitionDescription& partition,
                                     const google::protobuf::RepeatedField<int32_t>& left_out) {
  std::vector<int32_t> brokers;
  for (const v1::Replica& replica : partition.replicas()) {
    if (std::ranges::count(left_out, replica.broker_id()) == 0)
      brokers.push_back(replica.broker_id());
  }
  return brokers;
}

absl::StatusOr<const v1::PartitionDescription*> FindDescribed(
    const absl::StatusOr<v1::DescribeTopicsResponse>& found, int32_t index) {
  if (!found.ok()) return found.status();
  const v1::TopicDescription& topic = found->topics(0);
  if (topic.has_error()) return StatusFromError(topic.error());
  if (index >= 0 && index < topic.partitions_size()) return &topic.partitions(index);
  return MakeError(v1::UNKNOWN_TOPIC_OR_PARTITION, "topic ", topic.name(), " has no partition ",
                   index);
}

absl::Status CheckTarget(const std::vector<int32_t>& target,
                         const v1::PartitionDescription& partition, bool may_change_count) {
  if (target.empty()) {
    return MakeError(v1::INVALID_REPLICA_ASSIGNMENT, "the list of replicas must not be empty");
  }
  const size_t present = ReplicasWithout(partition, partition.removing()).size();
  if (may_change_count || target.size() == present) return absl::OkStatus();
  return MakeError(v1::INVALID_REPLICATION_FACTOR,
                   "the request does not allow to change the number of replicas from ", present,
                   " to ", target.size());
}

Future<ReassignmentResult> Reassign(const Reassignments& request, const std::string& topic,
                                    const Reassignments::Partition& asked,
                                    const absl::StatusOr<v1::DescribeTopicsResponse>& found,
                                    KafkaExchange& exchange) {
  ReassignmentResult result;
  result.partition_index = asked.partition_index;
  const auto described = FindDescribed(found, asked.partition_index);
  exchange.SetError(result, described.status());
  if (!described.ok()) co_return result;
  const v1::PartitionDescription& partition = **described;
  if (!asked.replicas && !IsMoving(partition)) {
    result.error_code = exchange.Report(ErrorCode::kNoReassignmentInProgress);
    co_return result;
  }
  absl::Status status = asked.replicas ? CheckTarget(*asked.replicas, partition,
                                                     request.allow_replication_factor_change)
                                       : absl::OkStatus();
  if (status.ok()) {
    v1::ReassignPartitionsRequest native;
    native.set_topic(topic);
    native.add_partitions(asked.partition_index);
    if (asked.replicas) {
      native.mutable_brokers()->Add(asked.replicas->begin(), asked.replicas->end());
      native.set_uses_kafka_throttle(true);
    } else {
      native.set_cancel(true);
    }
    const auto moved = co_await exchange.Call(admin_methods::kReassignPartitions, std::move(native),
                                              TimeoutOf(request.timeout_ms));
    status = moved.status();
  }
  exchange.SetError(result, status);
  co_return result;
}

// `wanted` is nullptr for all partitions.
void AddMovingPartitions(const v1::TopicDescription& described, const std::set<int32_t>* wanted,
                         ListPartitionReassignmentsResponse& response) {
  ListPartitionReassignmentsResponse::Topic topic;
  topic.name = described.name();
  for (const v1::PartitionDescription& native : described.partitions()) {
    if (!IsMoving(native)) continue;
    if (wanted != nullptr && !wanted->contains(native.partition())) continue;
    topic.partitions.push_back({native.partition(),
                                ReplicasWithout(native, {}),
                                {native.adding().begin(), native.adding().end()},
                                {native.removing().begin(), native.removing().end()}});
  }
  if (!topic.partitions.empty()) response.topics.push_back(std::move(topic));
}

}  // namespace

Future<AlterPartitionReassignmentsResponse> HandleAlterPartitionReassignments(
    AlterPartitionReassignmentsRequest request, KafkaExchange& exchange) {
  AlterPartitionReassignmentsResponse response;
  response.allow_replication_factor_change = request.allow_replication_factor_change;
  absl::Status valid = exchange.connection().access.permissions().Check(
      v1::ACL_OPERATION_ALTER, v1::RESOURCE_TYPE_CLUSTER, "");
  valid.Update(CheckPartitionCount(request.topics, &Reassignments::Topic::partitions));
  exchange.SetError(response, valid);
  if (response.error_code != ErrorCode::kNone) co_return response;
  for (const Reassignments::Topic& asked : request.topics) {
    v1::DescribeTopicsRequest describe;
    describe.add_names(NativeTopicName(asked.name));
    const auto found = co_await exchange.Call(admin_methods::kDescribeTopics, std::move(describe),
                                              TimeoutOf(request.timeout_ms));
    response.responses.emplace_back().name = asked.name;
    for (const Reassignments::Partition& partition : asked.partitions) {
      ReassignmentResult result =
          co_await Reassign(request, asked.name, partition, found, exchange);
      response.responses.back().partitions.push_back(std::move(result));
    }
  }
  co_return response;
}

Future<ListPartitionReassignmentsResponse> HandleListPartitionReassignments(
    ListPartitionReassignmentsRequest request, KafkaExchange& exchange) {
  ListPartitionReassignmentsResponse response;
  std::map<std::string, std::set<int32_t>> wanted;
  for (size_t i = 0; request.topics && i < request.topics->size(); ++i) {
    const ListPartitionReassignmentsRequest::Topic& topic = (*request.topics)[i];
    wanted[NativeTopicName(topic.name)].insert(topic.partition_indexes.begin(),
                                               topic.partition_indexes.end());
  }
  absl::Status valid = exchange.connection().access.permissions().Check(
      v1::ACL_OPERATION_DESCRIBE, v1::RESOURCE_TYPE_CLUSTER, "");
  valid.Update(CheckItemCount(wanted.size()));
  exchange.SetError(response, valid);
  if (response.error_code != ErrorCode::kNone || (request.topics && wanted.empty()))
    co_return response;
  v1::DescribeTopicsRequest describe;
  for (const auto& entry : wanted) describe.add_names(entry.first);
  const auto found = co_await exchange.Call(admin_methods::kDescribeTopics, std::move(describe),
                                            TimeoutOf(request.timeout_ms));
  exchange.SetError(response, found.status());
  for (int i = 0; found.ok() && i < found->topics_size(); ++i) {
    const v1::TopicDescription& topic = found->topics(i);
    AddMovingPartitions(topic, request.topics ? &wanted[topic.name()] : nullptr, response);
  }
  co_return response;
}

}  // namespace conclave::kafka
