#ifndef CONCLAVE_BROKER_GROUP_CLASSIC_CLASSIC_DESCRIPTION_H_
#define CONCLAVE_BROKER_GROUP_CLASSIC_CLASSIC_DESCRIPTION_H_

#include <optional>
#include <set>
#include <string>

#include "broker/group/classic_generation.h"
#include "broker/group/topic_view.h"
#include "conclave/v1/group.pb.h"

namespace conclave::group {

// The coordinator does not need to understand the metadata and the assignments of a classic group.
// For the protocol type "consumer" it reads them anyway, for operators, for static members, and for
// the expiry of offsets.

// Returns the topics to which the members subscribe. Returns nullopt for another protocol type, and
// if the metadata of a member cannot be read.
std::optional<std::set<std::string>> TopicsOfConsumers(const ClassicGeneration& group);

// Returns the topics to which `member` subscribes; nullopt if they cannot be read. The member need
// not be in the group yet.
std::optional<std::set<std::string>> TopicsOfConsumer(const ClassicGeneration& group,
                                                      const ClassicMember& member);
// Returns the subscribed topics whose last partition is assigned to no member. The result is empty
// if a subscription or an assignment cannot be read.
std::set<std::string> TopicsWithNewPartitions(const ClassicGeneration& group,
                                              const TopicView& topics);

// Adds the members to `out`. As in Kafka, metadata and assignments appear only if `is_stable`.
void DescribeClassicMembers(const ClassicGeneration& group, bool is_stable, const TopicView& topics,
                            v1::GroupDescription& out);

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_CLASSIC_CLASSIC_DESCRIPTION_H_
