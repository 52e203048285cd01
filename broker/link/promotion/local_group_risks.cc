#include "broker/link/promotion/local_group_risks.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/data/config/group_config.h"
#include "common/data/metadata/partition.h"
#include "common/data/metadata/topic.h"

namespace conclave::link {

std::set<TopicId> PresentAndDeletedIds(const MetadataImage& image, const LinkedTopics& topics) {
  std::set<TopicId> ids;
  for (const auto& [name, topic] : topics) ids.insert(topic.id);
  for (const auto& [unix_ms, id] : image.deleted_topics()) {
    if (topics.contains(image.FindTopicIncludingDeleted(id)->deletion->name)) ids.insert(id);
  }
  return ids;
}

std::vector<std::string> DescribeDroppedOffsets(const MetadataImage& image,
                                                const v1::LinkRecord& link,
                                                const LinkedTopics& topics,
                                                const LocalGroups& groups) {
  std::vector<std::string> texts;
  for (const auto& [name, group] : groups) {
    std::set<std::string> dropped;
    for (const PartitionId& id : group.partitions) {
      const Topic* old = image.FindTopicIncludingDeleted(id.topic);
      if (old == nullptr || !old->deletion) continue;
      const auto copy = topics.find(old->deletion->name);
      if (copy != topics.end() && !group.partitions.contains({copy->second.id, id.index}))
        dropped.insert(copy->first);
    }
    if (dropped.empty()) continue;
    texts.push_back(absl::StrCat(
        "group ", name, " has lost its offsets in ", absl::StrJoin(dropped, ", "),
        ", which was deleted here and copied again. It may skip to the end; set its offsets with "
        "'conclave offsets set' before you start it"));
  }
  const auto is_purged = [&](const std::string& id) {
    return image.FindTopicIncludingDeleted(TopicId::FromBytes(id).value_or(TopicId())) == nullptr;
  };
  if (std::ranges::any_of(link.topics_to_take_over(), is_purged))
    texts.push_back(
        "a topic of the take-over was deleted and purged here, so it is unknown which groups had "
        "offsets in it. Groups that the source lacks may skip to the end; set their offsets with "
        "'conclave offsets set' before you start them");
  return texts;
}

std::vector<std::string> DescribeDiscardingQueues(const MetadataImage& image,
                                                  const LocalGroups& groups) {
  std::vector<std::string> texts;
  for (const auto& [name, group] : groups) {
    if (!group.is_share_group ||
        !ResolveShareGroupConfig(image.ConfigsOfGroup(name)).dead_letter_topic.empty())
      continue;
    texts.push_back(absl::StrCat(
        "share group ", name,
        " would discard failed jobs, because it has no topic for dead letters here. If it has one "
        "at the source, use 'conclave config set --group' before you start its workers"));
  }
  return texts;
}

}  // namespace conclave::link
