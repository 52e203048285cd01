#ifndef CONCLAVE_TOOLS_CONSOLE_API_LEADER_REQUESTS_H_
#define CONCLAVE_TOOLS_CONSOLE_API_LEADER_REQUESTS_H_

#include <map>
#include <string>
#include <vector>

#include "common/base/error/error.h"
#include "common/network/rpc/method.h"
#include "conclave/v1/fetch.pb.h"
#include "conclave/v1/metadata.pb.h"
#include "tools/console/api/cluster_connection.h"

namespace conclave::tools::console {

// Finds the leaders of partitions. The metadata must outlive it.
class LeaderFinder {
 public:
  explicit LeaderFinder(const v1::GetMetadataResponse& metadata);

  // Returns the broker id of the partition's leader, or -1 if there is no leader. Returns the error
  // of the topic, or UNKNOWN_TOPIC_OR_PARTITION, if the metadata lacks the partition.
  absl::StatusOr<int32_t> Find(const std::string& topic, int32_t partition) const;

 private:
  std::map<std::string, const v1::TopicMetadata*> topics_;
};

// Splits a ListOffsetsRequest or a FetchRequest by partition leader, and sends one request to each
// leader, without retries. The response has a result for each partition of the request, in the same
// order. All failures are errors in these results.
template <class Request, class Response>
Response CallLeaders(ClusterConnection& cluster, const v1::GetMetadataResponse& metadata,
                     const Method<Request, Response>& method, Request request) {
  const auto partitions = std::move(*request.mutable_partitions());
  request.clear_partitions();
  const LeaderFinder leaders(metadata);
  ClusterConnection::ByBroker<Request> requests;
  ClusterConnection::ByBroker<std::vector<int>> positions;
  Response response;
  for (const auto& partition : partitions) {
    auto& result = *response.add_partitions();
    result.set_topic(partition.topic());
    result.set_partition(partition.partition());
    const absl::StatusOr<int32_t> leader = leaders.Find(partition.topic(), partition.partition());
    if (!leader.ok()) {
      *result.mutable_error() = ErrorFromStatus(leader.status());
      continue;
    }
    *requests.try_emplace(*leader, request).first->second.add_partitions() = partition;
    positions[*leader].push_back(response.partitions_size() - 1);
  }
  for (auto& [broker, answer] : cluster.CallBrokers(metadata, method, requests)) {
    const std::vector<int>& asked = positions[broker];
    if (answer.ok() && answer->partitions_size() != std::ssize(asked))
      answer = MalformedMessage(method.name);
    for (int i = 0; i < std::ssize(asked); ++i) {
      auto& result = *response.mutable_partitions(asked[static_cast<size_t>(i)]);
      if (answer.ok()) result.Swap(answer->mutable_partitions(i));
      if (!answer.ok()) *result.mutable_error() = ErrorFromStatus(answer.status());
    }
  }
  return response;
}

// Returns the start and end offsets of all partitions of these topics, which `metadata` must
// contain. The results are in the order of the topics and their partitions.
v1::ListOffsetsResponse ListLogBounds(ClusterConnection& cluster,
                                      const v1::GetMetadataResponse& metadata,
                                      const std::vector<const v1::TopicMetadata*>& topics,
                                      bool with_markers);

// Lists the offsets of partitions that may have different leaders. It retries for a second after a
// change of leader.
absl::StatusOr<v1::ListOffsetsResponse> ListOffsets(ClusterConnection& cluster,
                                                    const v1::ListOffsetsRequest& request);

}  // namespace conclave::tools::console

#endif  // CONCLAVE_TOOLS_CONSOLE_API_LEADER_REQUESTS_H_
