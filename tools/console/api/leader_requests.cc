#include "tools/console/api/leader_requests.h"

#include <algorithm>
#include <chrono>
#include <set>
#include <thread>

#include "common/base/error/status_macros.h"
#include "common/network/rpc/fetch_payloads.h"

namespace conclave::tools::console {

LeaderFinder::LeaderFinder(const v1::GetMetadataResponse& metadata) {
  for (const v1::TopicMetadata& topic : metadata.topics()) topics_[topic.name()] = &topic;
}

absl::StatusOr<int32_t> LeaderFinder::Find(const std::string& topic, int32_t partition) const {
  const auto found = topics_.find(topic);
  if (found != topics_.end()) RETURN_IF_ERROR(StatusFromError(found->second->error()));
  if (found == topics_.end() || partition < 0 || partition >= found->second->partitions_size()) {
    return MakeError(v1::UNKNOWN_TOPIC_OR_PARTITION, "topic \"", topic, "\" has no partition ",
                     partition);
  }
  return found->second->partitions(partition).leader();
}

v1::ListOffsetsResponse ListLogBounds(ClusterConnection& cluster,
                                      const v1::GetMetadataResponse& metadata,
                                      const std::vector<const v1::TopicMetadata*>& topics,
                                      bool with_markers) {
  v1::ListOffsetsRequest request;
  request.set_with_markers(with_markers);
  for (const v1::TopicMetadata* topic : topics) {
    for (const v1::PartitionMetadata& partition : topic->partitions()) {
      v1::ListOffsetsPartition& asked = *request.add_partitions();
      asked.set_topic(topic->name());
      asked.set_partition(partition.partition());
      asked.set_spec(v1::OFFSET_SPEC_EARLIEST);
    }
  }
  return CallLeaders(cluster, metadata, fetch_methods::kListOffsets, std::move(request));
}

absl::StatusOr<v1::ListOffsetsResponse> ListOffsets(ClusterConnection& cluster,
                                                    const v1::ListOffsetsRequest& request) {
  using std::chrono::steady_clock;
  // A search by time reads from the disk, so one request must not ask for a partition many times.
  std::set<std::pair<std::string, int32_t>> partitions;
  std::set<std::string> topics;
  for (const v1::ListOffsetsPartition& partition : request.partitions()) {
    topics.insert(partition.topic());
    if (!partitions.emplace(partition.topic(), partition.partition()).second) {
      return MakeError(v1::INVALID_REQUEST, "the request names a partition twice");
    }
  }
  const auto may_recover = [](const v1::ListOffsetsResult& result) {
    return IsRetriableElsewhere(StatusFromError(result.error()));
  };
  const auto retry_until = steady_clock::now() + std::chrono::seconds(1);
  while (true) {
    ASSIGN_OR_RETURN(const auto metadata, cluster.MetadataOf({topics.begin(), topics.end()}));
    auto response = CallLeaders(cluster, *metadata, fetch_methods::kListOffsets, request);
    if (steady_clock::now() > retry_until ||
        std::ranges::none_of(response.partitions(), may_recover))
      return response;
    std::this_thread::sleep_for(std::chrono::milliseconds(350));
  }
}

}  // namespace conclave::tools::console
