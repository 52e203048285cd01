#include "common/data/link/linked_topics.h"

#include "common/data/metadata/topic.h"

namespace conclave {

LinkedTopics LinkedTopicsOf(const MetadataImage& image, uint64_t link) {
  LinkedTopics topics;
  for (const TopicId id : image.links().TopicsOf(link)) {
    const Topic& topic = *image.FindTopicIncludingDeleted(id);
    topics[topic.name] = {id, static_cast<int32_t>(topic.partitions.size()),
                          *image.links().FindTopic(id)};
  }
  return topics;
}

LinkedTopics CopiedTopicsOf(const MetadataImage& image, uint64_t link) {
  LinkedTopics topics = LinkedTopicsOf(image, link);
  std::erase_if(topics, [](const auto& entry) { return entry.second.record.is_promoted(); });
  return topics;
}

}  // namespace conclave
