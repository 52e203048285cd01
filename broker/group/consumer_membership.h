#ifndef CONCLAVE_BROKER_GROUP_CONSUMER_MEMBERSHIP_H_
#define CONCLAVE_BROKER_GROUP_CONSUMER_MEMBERSHIP_H_

#include <map>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/group/group_runtime.h"
#include "broker/group/member_lookup.h"
#include "broker/group/member_session_manager.h"
#include "broker/group/runtime_types.h"
#include "conclave/v1/group.pb.h"

namespace conclave::group {

// Applies the messages of the members of groups of type `consumer` (KIP-848): joins, reconnections,
// subscriptions, revocations and departures. Not thread-safe. The arguments of the constructor must
// outlive the object.
class ConsumerMembership {
 public:
  ConsumerMembership(GroupRuntime& runtime, const MemberLookup& members,
                     MemberSessionManager& sessions)
      : runtime_(runtime), members_(members), sessions_(sessions) {}

  // Applies a message from a member. Ends the stream with an error if the message is not
  // acceptable. The coordinator must be serving.
  void HandleMessage(StreamId stream, const v1::MemberMessage& message, Now now);
  // Removes members from a group. `reasons` maps each member id to the reason, which is empty if
  // the member has left by itself.
  void RemoveMembers(const std::string& group, const std::map<std::string, std::string>& reasons,
                     Now now, bool stores_new_offsets = true);

 private:
  void HandleFirstMessage(StreamId stream, const v1::MemberMessage& message, Now now);
  absl::Status Join(StreamId stream, const v1::MemberMessage& message, Now now);
  absl::Status Resume(StreamId stream, const v1::MemberMessage& message, Now now);
  absl::Status HandleNextMessage(StreamId stream, const MemberName& name,
                                 const v1::MemberMessage& message, Now now);
  absl::Status CheckEpoch(const MemberName& name, const v1::MemberMessage& message) const;
  absl::Status ApplyMessage(const MemberName& name, const v1::MemberMessage& message, Now now,
                            std::vector<Deferred> then);
  absl::StatusOr<MemberDescription> Describe(const v1::MemberMessage& message,
                                             const MemberDescription* before) const;
  absl::StatusOr<std::string> IdToReplace(const std::string& group, const std::string& instance,
                                          const std::string& member) const;
  void Leave(StreamId stream, const MemberName& name, bool will_be_back, Now now);

  GroupRuntime& runtime_;
  const MemberLookup& members_;
  MemberSessionManager& sessions_;
};

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_CONSUMER_MEMBERSHIP_H_
