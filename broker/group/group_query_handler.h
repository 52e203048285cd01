#ifndef CONCLAVE_BROKER_GROUP_GROUP_QUERY_HANDLER_H_
#define CONCLAVE_BROKER_GROUP_GROUP_QUERY_HANDLER_H_

#include <functional>
#include <string>

#include "absl/status/status.h"
#include "broker/group/group_runtime.h"
#include "broker/group/member_lookup.h"
#include "broker/group/member_session_manager.h"
#include "broker/group/runtime_types.h"
#include "conclave/v1/group.pb.h"

namespace conclave::group {

// Builds the responses to calls that change nothing, from the committed image. Not thread-safe. The
// arguments of the constructor must outlive the object.
class GroupQueryHandler {
 public:
  // Selects groups by their names. An empty function selects all.
  using Filter = std::function<bool(const std::string&)>;

  GroupQueryHandler(const GroupRuntime& runtime, const MemberLookup& members,
                    const MemberSessionManager& sessions)
      : runtime_(runtime), members_(members), sessions_(sessions) {}

  // Returns the response or the error for a read. Call this only after the replicas have confirmed
  // that this broker is still the leader.
  Reply ReplyTo(const RuntimeTypes::Read& read) const;
  v1::ListGroupsResponse ListGroups(const v1::ListGroupsRequest& list,
                                    const Filter& is_listed) const;

 private:
  absl::Status CheckReader(const v1::FetchOffsetsRequest& fetch) const;
  v1::FetchOffsetsResponse OffsetsOf(const v1::FetchOffsetsRequest& fetch) const;
  void MarkUnstable(const v1::FetchOffsetsRequest& fetch, v1::FetchOffsetsResponse& response) const;
  void DescribeMember(const Member& member, v1::MemberDescription& out) const;
  v1::GroupDescription DescriptionOf(const std::string& name) const;

  const GroupRuntime& runtime_;
  const MemberLookup& members_;
  const MemberSessionManager& sessions_;
};

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_GROUP_QUERY_HANDLER_H_
