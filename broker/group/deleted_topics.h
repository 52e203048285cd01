#ifndef CONCLAVE_BROKER_GROUP_DELETED_TOPICS_H_
#define CONCLAVE_BROKER_GROUP_DELETED_TOPICS_H_

#include <string>

#include "broker/group/group_runtime.h"
#include "broker/group/present_members.h"

namespace conclave::group {

// Protects the offsets of a topic that is deleted and then undeleted.
//
// Kafka's clients commit by name. They may have read another topic under the name meanwhile, and
// would overwrite the restored offsets with their positions in that topic. The function therefore
// removes these members after an undelete, so that they join again and fetch the offsets.
//
// It marks the stored offsets of a deleted topic, so that a later coordinator notices the undelete,
// too. Call it after each change of the topics, and before a coordinator serves its first request.
void FollowDeletedTopics(GroupRuntime& runtime, const PresentMembers& members,
                         const std::string& group, Now now);

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_DELETED_TOPICS_H_
