#include "tools/cli/cluster/replica_list.h"

#include <algorithm>
#include <map>
#include <tuple>

#include "tools/cli/base/cli.h"

namespace conclave::tools {
namespace {

const char* ReplicaState(int32_t broker, const v1::PartitionDescription& partition) {
  if (partition.leader() == broker) return "leader";
  const bool is_in_sync =
      partition.leader() >= 0 && std::ranges::count(partition.isr(), broker) > 0;
  return is_in_sync ? "in sync" : "not in sync";
}

}  // namespace

std::vector<ListedReplica> ListReplicas(int32_t broker, const v1::DescribeTopicsResponse& topics,
                                        const v1::DescribeBrokerResponse& report) {
  std::map<std::string, std::string> paths;
  for (const v1::DirectoryDescription& directory : report.directories())
    paths[directory.id()] = directory.path();
  // The directory is a part of the key, because a partition has two logs on one broker while it
  // moves between directories.
  std::map<std::tuple<std::string, std::string, int32_t>, uint64_t> sizes;
  for (const v1::LogDescription& log : report.logs()) {
    if (log.directory() < 0 || log.directory() >= report.directories_size()) continue;
    sizes[{report.directories(log.directory()).id(), log.topic_id(), log.partition()}] =
        log.size_bytes();
  }
  std::vector<ListedReplica> listed;
  for (const v1::TopicDescription& topic : topics.topics()) {
    for (const v1::PartitionDescription& partition : topic.partitions()) {
      const auto add = [&](const v1::Replica& replica, const char* state) {
        if (replica.broker_id() != broker) return;
        const auto path = paths.find(replica.directory_id());
        const auto size =
            sizes.find({replica.directory_id(), topic.topic_id(), partition.partition()});
        listed.push_back(
            {path == paths.end() ? IdText(replica.directory_id()) : path->second, topic.name(),
             partition.partition(), state,
             size == sizes.end() ? std::nullopt : std::optional<uint64_t>(size->second)});
      };
      for (const v1::Replica& replica : partition.replicas())
        add(replica, ReplicaState(broker, partition));
      if (partition.move().has_future()) add(partition.move().future(), "future");
    }
  }
  std::ranges::stable_sort(listed, {}, &ListedReplica::directory);
  return listed;
}

}  // namespace conclave::tools
