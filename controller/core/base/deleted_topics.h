#ifndef CONCLAVE_CONTROLLER_CORE_BASE_DELETED_TOPICS_H_
#define CONCLAVE_CONTROLLER_CORE_BASE_DELETED_TOPICS_H_

#include <map>
#include <string>
#include <vector>

#include "common/data/metadata/image.h"
#include "conclave/v1/admin.pb.h"

namespace conclave::controller {

// Returns the ids of the deleted topics by the names that they had, the oldest deletion first.
std::map<std::string, std::vector<TopicId>> DeletedTopicsByName(const MetadataImage& image);

// Returns why an undelete of the topic may not bring back every acknowledged record, as text for
// operators. Returns an empty text if it brings back all of them.
std::string DescribePossibleLoss(const Topic& topic);

// Returns true if the topic was deleted before the last recovery of the quorum. The recovery may
// have lost an undelete, so the topic may have been in use. Only an operator may purge it.
bool AwaitsOperator(const MetadataImage& image, const TopicDeletion& deletion);

v1::ListDeletedTopicsResponse ListDeletedTopics(const MetadataImage& image);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_BASE_DELETED_TOPICS_H_
