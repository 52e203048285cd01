#ifndef CONCLAVE_TOOLS_CLI_TOPIC_PARTITION_FILTER_H_
#define CONCLAVE_TOOLS_CLI_TOPIC_PARTITION_FILTER_H_

#include <string>

#include "conclave/v1/admin.pb.h"

namespace conclave::tools {

// Selects partitions by their health. If no flag is set, it selects all partitions. If both flags
// are set, a partition must match at least one.
struct PartitionFilter {
  // Partitions without a leader.
  bool offline = false;
  // Partitions that lack in-sync replicas. Offline partitions are among them.
  bool under_replicated = false;

  bool SelectsAll() const { return !offline && !under_replicated; }
  bool Selects(const v1::PartitionDescription& partition) const;
  // Removes the partitions that the filter does not select from `topic`.
  void Apply(v1::TopicDescription& topic) const;
  // Returns the condition as an adjective, such as "offline". Must not be called if the filter
  // selects all partitions.
  std::string Description() const;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_TOPIC_PARTITION_FILTER_H_
