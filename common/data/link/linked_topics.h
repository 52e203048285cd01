#ifndef CONCLAVE_COMMON_DATA_LINK_LINKED_TOPICS_H_
#define CONCLAVE_COMMON_DATA_LINK_LINKED_TOPICS_H_

#include <cstdint>
#include <map>
#include <string>

#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/data/metadata/image.h"
#include "conclave/internal/link_records.pb.h"
#include "conclave/v1/link_types.pb.h"

namespace conclave {

// What the metadata says about one topic of a link. It stays valid when the metadata changes.
struct LinkedTopic {
  TopicId id;
  int32_t partitions = 0;
  v1::LinkedTopicRecord record;
};

using LinkedTopics = std::map<std::string, LinkedTopic>;

// Returns the topics that a link copies or has promoted, by their names.
LinkedTopics LinkedTopicsOf(const MetadataImage& image, uint64_t link);
// Returns the topics that a link still copies, without the promoted topics.
LinkedTopics CopiedTopicsOf(const MetadataImage& image, uint64_t link);

// Returns true if the link may create a topic with this name, or may take the existing one over.
bool MayBecomeLinked(const MetadataImage& image, const v1::LinkRecord& link,
                     const std::string& name);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_LINK_LINKED_TOPICS_H_
