#ifndef CONCLAVE_BROKER_GROUP_ASSIGNOR_H_
#define CONCLAVE_BROKER_GROUP_ASSIGNOR_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"

// The assignment strategies. They are pure functions: every coordinator computes the same result
// from the same input. If the result is passed in again as the previous assignment, it does not
// change.
namespace conclave::group {

enum class Assignor {
  // Keeps the previous assignment, and moves a partition only if that improves the balance of the
  // members' totals (KIP-848). Within this rule, it spreads each topic over its subscribers.
  kUniform,
  // Gives each member a contiguous range of each topic, in the order of member ids. If the same
  // members subscribe to topics with the same number of partitions, partitions with the same number
  // go to the same member.
  kRange,
  // Gives the same result as kUniform.
  kSticky,
};

// Parses "uniform", "range" or "sticky". An empty name means uniform, the default. Returns nullopt
// for any other name.
std::optional<Assignor> ParseAssignor(std::string_view name);
const char* AssignorName(Assignor assignor);

using PartitionSet = std::set<PartitionId>;

struct Subscriber {
  std::set<TopicId> topics;
  // The previous target assignment of the member.
  PartitionSet before;
};

// The input of an assignment: the members by id, and the number of partitions of each topic. Topics
// without subscribers are not assigned. Topics that are not in `topics` do not exist.
struct AssignmentProblem {
  std::map<std::string, Subscriber> members;
  std::map<TopicId, int32_t> topics;
};

using Assignment = std::map<std::string, PartitionSet>;

// Returns a target assignment for every member. Each partition of each subscribed topic goes to
// exactly one of its subscribers.
Assignment Assign(Assignor assignor, const AssignmentProblem& problem);

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_ASSIGNOR_H_
