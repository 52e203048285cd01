#ifndef CONCLAVE_BROKER_GROUP_KAFKA_MEMBERS_H_
#define CONCLAVE_BROKER_GROUP_KAFKA_MEMBERS_H_

#include <string>

#include "broker/group/group_runtime.h"
#include "broker/group/member_lookup.h"

namespace conclave::group {

// Removes the members of an existing group that use one of Kafka's protocols. They join again, and
// fetch the committed offsets. `reason` is for operators.
void RemoveKafkaMembers(GroupRuntime& runtime, const MemberLookup& members,
                        const std::string& group, const std::string& reason, Now now);

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_KAFKA_MEMBERS_H_
