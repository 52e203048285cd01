#include "controller/core/base/named_partitions.h"

#include "common/base/error/error.h"
#include "controller/core/base/unknown_topic.h"

namespace conclave::controller {

absl::StatusOr<std::set<PartitionId>> FindPartitions(const MetadataImage& image,
                                                     const std::string& name,
                                                     const std::vector<int32_t>& indexes) {
  const Topic* topic = image.FindTopic(name);
  if (topic == nullptr) return UnknownTopic(name);
  const auto count = static_cast<int32_t>(topic->partitions.size());
  std::set<PartitionId> ids;
  for (const int32_t index : indexes) {
    if (index < 0 || index >= count) {
      return MakeError(v1::UNKNOWN_TOPIC_OR_PARTITION, "topic ", topic->name, " has no partition ",
                       index, "; its partitions are 0 to ", count - 1);
    }
    ids.insert({topic->id, PartitionIndex(index)});
  }
  if (indexes.empty()) {
    for (int32_t index = 0; index < count; ++index) ids.insert({topic->id, PartitionIndex(index)});
  }
  return ids;
}

}  // namespace conclave::controller
