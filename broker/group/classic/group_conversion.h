#ifndef CONCLAVE_BROKER_GROUP_CLASSIC_GROUP_CONVERSION_H_
#define CONCLAVE_BROKER_GROUP_CLASSIC_GROUP_CONVERSION_H_

#include <map>
#include <string>

#include "absl/status/statusor.h"
#include "broker/group/classic_generation.h"
#include "broker/group/coordinator_config.h"
#include "broker/group/group_record_writer.h"
#include "broker/group/image.h"
#include "broker/group/topic_view.h"

// Converts a group with members between the types `classic` and `consumer`. Each member keeps its
// generation and its partitions, and must join again (docs/decisions/0075-protocol-migration.md).
namespace conclave::group {

// Returns true if `protocol` names an assignor that comes with Kafka's clients. These assignors
// need nothing but the partitions in an assignment.
bool IsStandardAssignor(const std::string& protocol);

// Returns the members of a classic group as members of a group of type `consumer`. `is_stable` is
// false during a rebalance. Returns INCONSISTENT_GROUP_PROTOCOL if the group cannot be converted,
// and COORDINATOR_LOAD_IN_PROGRESS if that is unknown until the rebalance has ended.
absl::StatusOr<std::map<std::string, Member>> ConvertedMembers(const std::string& name,
                                                               const ClassicGeneration& group,
                                                               bool is_stable,
                                                               const TopicView& topics,
                                                               const CoordinatorConfig& config);

// Replaces the stored generation of a group with the result of ConvertedMembers().
void WriteConsumerGroup(GroupRecordWriter& writer, const std::string& name,
                        std::map<std::string, Member> members);

// Replaces the members of a group of type `consumer` with the record of a classic generation. All
// members must use the classic protocol.
void WriteClassicGroup(GroupRecordWriter& writer, const std::string& name, const TopicView& topics);

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_CLASSIC_GROUP_CONVERSION_H_
