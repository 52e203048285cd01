#include "controller/core/base/deleted_topics.h"

#include "absl/strings/str_cat.h"
#include "common/data/config/deleted_topic_policy.h"

namespace conclave::controller {

std::map<std::string, std::vector<TopicId>> DeletedTopicsByName(const MetadataImage& image) {
  std::map<std::string, std::vector<TopicId>> by_name;
  for (const auto& [unix_ms, id] : image.deleted_topics())
    by_name[image.FindTopicIncludingDeleted(id)->deletion->name].push_back(id);
  return by_name;
}

// While a topic is deleted, the controller elects only replicas that have every acknowledged
// record. A partition with a leader and without a note is therefore complete.
std::string DescribePossibleLoss(const Topic& topic) {
  size_t count = 0;
  std::string example;
  for (size_t i = 0; i < topic.partitions.size(); ++i) {
    const Partition& partition = topic.partitions[i];
    if (partition.leader != kNoBroker && partition.note.empty()) continue;
    if (++count == 1)
      example = absl::StrCat("Partition ", i, ": ",
                             partition.note.empty() ? "no leader" : partition.note);
  }
  if (count == 0) return "";
  return absl::StrCat(
      "for ", count, " of ", topic.partitions.size(),
      " partitions, no available replica is known to have every acknowledged record. ", example);
}

bool AwaitsOperator(const MetadataImage& image, const TopicDeletion& deletion) {
  return !image.recovered_from().empty() &&
         deletion.unix_ms <= image.recovered_from().back().changed_unix_ms;
}

v1::ListDeletedTopicsResponse ListDeletedTopics(const MetadataImage& image) {
  const Duration retention = DeletedTopicPolicy::Of(image.ClusterConfigs()).retention;
  v1::ListDeletedTopicsResponse response;
  for (const auto& [unix_ms, id] : image.deleted_topics()) {
    const Topic& topic = *image.FindTopicIncludingDeleted(id);
    v1::DeletedTopic& listed = *response.add_topics();
    listed.set_name(topic.deletion->name);
    listed.set_topic_id(id.ToBytes());
    listed.set_partitions(static_cast<int32_t>(topic.partitions.size()));
    listed.set_deleted_unix_ms(unix_ms);
    if (!AwaitsOperator(image, *topic.deletion))
      listed.set_purge_unix_ms(unix_ms + retention.milliseconds());
    listed.set_possible_loss(DescribePossibleLoss(topic));
  }
  return response;
}

}  // namespace conclave::controller
