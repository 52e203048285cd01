#include "tools/cli/topic/partition_filter.h"

#include <algorithm>

namespace conclave::tools {

bool PartitionFilter::Selects(const v1::PartitionDescription& partition) const {
  if (SelectsAll()) return true;
  if (partition.problem() == v1::HEALTH_PROBLEM_PARTITIONS_OFFLINE) return true;
  return under_replicated && partition.problem() != v1::HEALTH_PROBLEM_UNSPECIFIED;
}

void PartitionFilter::Apply(v1::TopicDescription& topic) const {
  auto& partitions = *topic.mutable_partitions();
  partitions.erase(
      std::remove_if(partitions.begin(), partitions.end(),
                     [this](const v1::PartitionDescription& p) { return !Selects(p); }),
      partitions.end());
}

std::string PartitionFilter::Description() const {
  return under_replicated ? "under-replicated or offline" : "offline";
}

}  // namespace conclave::tools
