#ifndef CONCLAVE_BROKER_LINK_PROMOTION_LOCAL_GROUP_RISKS_H_
#define CONCLAVE_BROKER_LINK_PROMOTION_LOCAL_GROUP_RISKS_H_

#include <set>
#include <string>
#include <vector>

#include "broker/link/sync/destination_cluster.h"
#include "common/base/types/ids.h"
#include "common/data/link/linked_topics.h"
#include "common/data/metadata/image.h"
#include "conclave/v1/link_types.pb.h"

// These functions find the risks that a promotion of `topics` has for the groups of this cluster.
// They use only stored data, so they also work without the source, and after a restart.
namespace conclave::link {

// Returns the ids of `topics`, and of the deleted topics that had their names.
std::set<TopicId> PresentAndDeletedIds(const MetadataImage& image, const LinkedTopics& topics);

// Names the groups that have lost their offsets because a topic was deleted and copied again.
// `groups` must have the offsets in PresentAndDeletedIds().
std::vector<std::string> DescribeDroppedOffsets(const MetadataImage& image,
                                                const v1::LinkRecord& link,
                                                const LinkedTopics& topics,
                                                const LocalGroups& groups);

// Names the share groups that have no topic for dead letters in this cluster. Only a forced
// promotion needs this, because it cannot compare the settings with those of the source.
std::vector<std::string> DescribeDiscardingQueues(const MetadataImage& image,
                                                  const LocalGroups& groups);

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_PROMOTION_LOCAL_GROUP_RISKS_H_
