#ifndef CONCLAVE_BROKER_GROUP_CLASSIC_MEMBERSHIP_H_
#define CONCLAVE_BROKER_GROUP_CLASSIC_MEMBERSHIP_H_

#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "broker/group/types.h"
#include "conclave/v1/group.pb.h"

namespace conclave::group {

// The members of classic groups, as GroupCoordinator sees them. The log contains only their last
// generation, so the coordinator must ask for the current members. ClassicCoordinator implements
// this interface.
class ClassicMembership {
 public:
  virtual ~ClassicMembership() = default;

  // --- Events ---

  // The coordinator has loaded its groups and starts to serve.
  virtual void Activate(Now now) = 0;
  virtual void Committed(AppendTicket ticket, Now now) = 0;
  // Called after the append `ticket` and all later appends have failed, and their changes in memory
  // have been rolled back.
  virtual void AppendFailed(AppendTicket ticket, const absl::Status& why, Now now) = 0;
  virtual void Tick(Now now) = 0;
  // These topics were created or deleted, or have more partitions.
  virtual void TopicsChanged(const std::set<std::string>& topics, Now now) = 0;
  // Removes all members of a group. They lose their partitions without a commit, and join again.
  virtual void RemoveAllMembers(const std::string& group, const std::string& reason, Now now) = 0;

  // --- Changes of the protocol ---

  // Converts a classic group with members to the type `consumer`, because a member of KIP-848 wants
  // to join. `instance_id` belongs to that member. After an error, the group is unchanged. Errors:
  // INCONSISTENT_GROUP_PROTOCOL, GROUP_MAX_SIZE_REACHED, COORDINATOR_LOAD_IN_PROGRESS.
  virtual absl::Status ConvertToConsumer(const std::string& group, const std::string& instance_id,
                                         Now now) = 0;
  // Converts a group of type `consumer` to a classic group if it has only classic members.
  virtual void MaybeConvertToClassic(const std::string& group, Now now) = 0;

  // --- Queries. A query about one group requires MemberCount() > 0. ---

  virtual size_t MemberCount(const std::string& group) const = 0;
  virtual std::vector<std::string> GroupsWithMembers() const = 0;
  // Returns OK if the caller is a member that may commit now. This also extends its session.
  virtual absl::Status AdmitCommit(const v1::CommitOffsetsRequest& commit, Now now) = 0;
  // Returns the topics that the members read; nullopt if the coordinator cannot know them.
  virtual std::optional<std::set<std::string>> SubscribedTopics(const std::string& group) const = 0;
  // Describe() and List() write the group's state, protocols and members to `out`.
  virtual void Describe(const std::string& group, v1::GroupDescription& out) const = 0;
  virtual void List(const std::string& group, v1::GroupListing& out) const = 0;
};

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_CLASSIC_MEMBERSHIP_H_
