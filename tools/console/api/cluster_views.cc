#include "tools/console/api/cluster_views.h"

#include <algorithm>
#include <map>
#include <set>

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "tools/console/api/leader_requests.h"

namespace conclave::tools::console {

namespace {

// The description of a topic is large, because it has all settings.
constexpr int kMaxTopicsWithMoves = 50;

// Returns the topics that may have a move: a replica on an active broker is not in sync.
v1::DescribeTopicsRequest TopicsThatCopy(const v1::GetMetadataResponse& metadata) {
  std::set<int32_t> active;
  for (const v1::BrokerEndpoint& broker : metadata.brokers()) active.insert(broker.broker_id());
  const auto copies = [&](const v1::PartitionMetadata& partition) {
    return std::ranges::any_of(partition.replicas(), [&](int32_t broker) {
      return active.contains(broker) && std::ranges::count(partition.isr(), broker) == 0;
    });
  };
  v1::DescribeTopicsRequest request;
  for (const v1::TopicMetadata& topic : metadata.topics()) {
    if (request.names_size() < kMaxTopicsWithMoves &&
        std::ranges::any_of(topic.partitions(), copies))
      request.add_names(topic.name());
  }
  return request;
}

void AddMoves(ClusterConnection& cluster, const v1::GetMetadataResponse& metadata,
              v1::console::Placement& placement) {
  const v1::DescribeTopicsRequest request = TopicsThatCopy(metadata);
  if (request.names().empty()) return;
  const auto reader = cluster.reader();
  const auto described = cluster.Await<v1::DescribeTopicsResponse>(
      [&](auto done) { reader->DescribeTopics(request, std::move(done)); });
  // Without the controllers, the page shows these replicas as not in sync, which is also true.
  if (!described.ok()) return;
  for (const v1::TopicDescription& topic : described->topics()) {
    for (const v1::PartitionDescription& partition : topic.partitions()) {
      if (partition.adding().empty() && partition.removing().empty()) continue;
      v1::console::Move& move = *placement.add_moves();
      move.set_topic(topic.name());
      move.set_partition(partition.partition());
      *move.mutable_adding() = partition.adding();
      *move.mutable_removing() = partition.removing();
    }
  }
}

void AddCounters(const v1::TrafficCounters& counters, v1::TrafficCounters& sum) {
  sum.set_received_bytes(sum.received_bytes() + counters.received_bytes());
  sum.set_received_records(sum.received_records() + counters.received_records());
  sum.set_sent_bytes(sum.sent_bytes() + counters.sent_bytes());
}

// Adds a TopicUsage with the offsets for each topic of the metadata.
void AddOffsets(ClusterConnection& cluster, const v1::GetMetadataResponse& metadata,
                bool with_partitions, v1::console::TopicUsages& usages) {
  std::vector<const v1::TopicMetadata*> topics;
  for (const v1::TopicMetadata& topic : metadata.topics()) topics.push_back(&topic);
  const v1::ListOffsetsResponse all_bounds = ListLogBounds(cluster, metadata, topics, false);
  int position = 0;
  for (const v1::TopicMetadata* topic : topics) {
    v1::console::TopicUsage& usage = *usages.add_topics();
    usage.set_name(topic->name());
    for (int index = 0; index < topic->partitions_size(); ++index) {
      const v1::ListOffsetsResult& bounds = all_bounds.partitions(position++);
      v1::console::PartitionUsage partition;
      partition.set_partition(index);
      if (bounds.error().code() == v1::NONE) {
        partition.set_log_start_offset(bounds.log_start_offset());
        partition.set_high_watermark(bounds.high_watermark());
      } else {
        usage.set_silent_partitions(usage.silent_partitions() + 1);
      }
      usage.set_start_offsets(usage.start_offsets() + partition.log_start_offset());
      usage.set_end_offsets(usage.end_offsets() + partition.high_watermark());
      if (with_partitions) *usage.add_partitions() = std::move(partition);
    }
  }
}

// `usages` must have the topics of `metadata` in the same order.
void AddSizesAndTraffic(const v1::GetMetadataResponse& metadata,
                        const v1::DescribeBrokerResponse& broker,
                        v1::console::TopicUsages& usages) {
  usages.add_counted_brokers(broker.broker_id());
  std::map<std::string, v1::console::TopicUsage*> by_id, by_name;
  for (int i = 0; i < metadata.topics_size(); ++i) {
    by_id[metadata.topics(i).topic_id()] = by_name[metadata.topics(i).name()] =
        usages.mutable_topics(i);
  }
  for (const v1::TrafficCounters& counters : broker.traffic()) {
    const auto usage = by_name.find(counters.topic());
    if (usage != by_name.end()) AddCounters(counters, *usage->second->mutable_traffic());
  }
  for (const v1::LogDescription& log : broker.logs()) {
    const auto found = log.leader() ? by_id.find(log.topic_id()) : by_id.end();
    if (found == by_id.end()) continue;
    v1::console::TopicUsage& usage = *found->second;
    usage.set_size_bytes(usage.size_bytes() + log.size_bytes());
    if (log.partition() >= 0 && log.partition() < usage.partitions_size())
      usage.mutable_partitions(log.partition())->set_size_bytes(log.size_bytes());
  }
}

}  // namespace

absl::StatusOr<v1::console::Placement> GetPlacement(ClusterConnection& cluster,
                                                    const v1::console::PlacementRequest& request) {
  ASSIGN_OR_RETURN(const auto metadata, cluster.AllMetadata());
  v1::console::Placement placement;
  placement.set_version(VersionOf(*metadata));
  if (placement.version() == request.known_version()) return placement;
  *placement.mutable_brokers() = metadata->brokers();
  *placement.mutable_topics() = metadata->topics();
  AddMoves(cluster, *metadata, placement);
  return placement;
}

absl::StatusOr<v1::console::BrokerStates> GetBrokerStates(ClusterConnection& cluster,
                                                          const v1::console::Empty&) {
  ASSIGN_OR_RETURN(const auto metadata, cluster.MetadataOf({}));
  v1::DescribeBrokerRequest request;
  request.set_with_traffic(true);
  ASSIGN_OR_RETURN(auto answers, cluster.DescribeBrokers(*metadata, request));
  v1::console::BrokerStates states;
  for (auto& [broker, answer] : answers) {
    v1::console::BrokerState& state = *states.add_brokers();
    state.set_broker_id(broker);
    if (!answer.ok()) {
      *state.mutable_error() = ErrorFromStatus(answer.status());
      continue;
    }
    v1::TrafficCounters sum;
    for (const v1::TrafficCounters& counters : answer->traffic()) AddCounters(counters, sum);
    answer->clear_traffic();
    *answer->add_traffic() = sum;
    *state.mutable_description() = *std::move(answer);
  }
  return states;
}

absl::StatusOr<v1::console::TopicUsages> GetTopicUsage(
    ClusterConnection& cluster, const v1::console::TopicUsageRequest& request) {
  const bool is_single = !request.topic().empty();
  ASSIGN_OR_RETURN(const auto metadata,
                   is_single ? cluster.MetadataOf({request.topic()}) : cluster.AllMetadata());
  for (const v1::TopicMetadata& topic : metadata->topics()) {
    if (is_single) RETURN_IF_ERROR(StatusFromError(topic.error()));
  }
  v1::console::TopicUsages usages;
  AddOffsets(cluster, *metadata, is_single, usages);
  v1::DescribeBrokerRequest describe;
  describe.set_with_logs(true);
  describe.set_with_traffic(true);
  const auto answers = cluster.DescribeBrokers(*metadata, describe);
  // A user who may not describe the cluster sees only the offsets.
  if (!answers.ok()) return usages;
  for (const auto& [broker, answer] : *answers) {
    if (answer.ok()) AddSizesAndTraffic(*metadata, *answer, usages);
  }
  return usages;
}

}  // namespace conclave::tools::console
