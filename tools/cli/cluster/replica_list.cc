#include "tools/cli/cluster/replica_list.h"

#include <algorithm>
#include <map>
#include <utility>

#include "tools/cli/base/cli.h"

namespace conclave::tools {

std::vector<ListedReplica> ListReplicas(int32_t broker, const v1::DescribeTopicsResponse& topics,
                                        const v1::DescribeBrokerResponse& report) {
  std::map<std::string, std::string> paths;
  for (const v1::DirectoryDescription& directory : report.directories())
    paths[directory.id()] = directory.path();
  std::map<std::pair<std::string, int32_t>, uint64_t> sizes;
  for (const v1::LogDescription& log : report.logs())
    sizes[{log.topic_id(), log.partition()}] = log.size_bytes();
  std::vector<ListedReplica> listed;
  for (const v1::TopicDescription& topic : topics.topics()) {
    for (const v1::PartitionDescription& partition : topic.partitions()) {
      const auto replica = std::ranges::find(partition.replicas(), broker, &v1::Replica::broker_id);
      if (replica == partition.replicas().end()) continue;
      const auto path = paths.find(replica->directory_id());
      const auto size = sizes.find({topic.topic_id(), partition.partition()});
      const bool is_in_sync =
          partition.leader() >= 0 && std::ranges::count(partition.isr(), broker) > 0;
      listed.push_back(
          {path == paths.end() ? IdText(replica->directory_id()) : path->second, topic.name(),
           partition.partition(),
           partition.leader() == broker ? "leader"
           : is_in_sync                 ? "in sync"
                                        : "not in sync",
           size == sizes.end() ? std::nullopt : std::optional<uint64_t>(size->second)});
    }
  }
  std::ranges::stable_sort(listed, {}, &ListedReplica::directory);
  return listed;
}

}  // namespace conclave::tools
