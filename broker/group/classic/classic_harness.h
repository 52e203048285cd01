#ifndef CONCLAVE_BROKER_GROUP_CLASSIC_CLASSIC_HARNESS_H_
#define CONCLAVE_BROKER_GROUP_CLASSIC_CLASSIC_HARNESS_H_

#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "broker/group/classic/classic_coordinator.h"
#include "broker/group/coordinator_harness.h"

namespace conclave::group {

// A CoordinatorHarness that also serves classic groups. All calls are for the group "g".
class ClassicHarness : public CoordinatorHarness {
 public:
  explicit ClassicHarness(CoordinatorConfig config = {}) : CoordinatorHarness(config) {
    before_load = [this] {
      classic = std::make_unique<ClassicCoordinator>(*coordinator);
      coordinator->SetClassicMembership(*classic);
    };
    FailOver();
    SetTopic("t", 2);
  }

  // Returns a request with a session timeout of 10 s and a rebalance timeout of 30 s.
  static v1::JoinGroupRequest JoinRequest(const std::string& id, const std::string& instance = "",
                                          const std::string& metadata = "m") {
    v1::JoinGroupRequest join;
    join.set_group("g");
    join.set_member_id(id);
    join.set_instance_id(instance);
    join.set_session_timeout_ms(10'000);
    join.set_rebalance_timeout_ms(30'000);
    join.set_protocol_type("consumer");
    v1::ClassicProtocol& protocol = *join.add_protocols();
    protocol.set_name("range");
    protocol.set_metadata(metadata);
    return join;
  }

  template <class Part, class Request>
  RequestId Call(Part& part, void (Part::*method)(RequestId, const Request&, Now),
                 const Request& request) {
    const RequestId id = NewRequest();
    (part.*method)(id, request, now);
    Run();
    return id;
  }
  RequestId Join(const v1::JoinGroupRequest& join) {
    return Call(*classic, &ClassicCoordinator::JoinGroup, join);
  }
  RequestId Sync(const std::string& id, int32_t generation,
                 const std::map<std::string, std::string>& assignments = {}) {
    v1::SyncGroupRequest sync;
    sync.set_group("g");
    sync.set_member_id(id);
    sync.set_generation(generation);
    for (const auto& [member, bytes] : assignments) {
      auto& assignment = *sync.add_assignments();
      assignment.set_member_id(member);
      assignment.set_assignment(bytes);
    }
    return Call(*classic, &ClassicCoordinator::SyncGroup, sync);
  }
  v1::ErrorCode Heartbeat(const std::string& id, int32_t generation,
                          const std::string& instance = "") {
    v1::ClassicHeartbeatRequest heartbeat;
    heartbeat.set_group("g");
    heartbeat.set_member_id(id);
    heartbeat.set_instance_id(instance);
    heartbeat.set_generation(generation);
    return CodeOf(Call(*classic, &ClassicCoordinator::Heartbeat, heartbeat));
  }
  // Sends a LeaveGroup. Each element of `leavers` is a member id and an instance id.
  RequestId Leave(const std::vector<std::pair<std::string, std::string>>& leavers) {
    v1::LeaveGroupRequest leave;
    leave.set_group("g");
    for (const auto& [id, instance] : leavers) {
      auto& member = *leave.add_members();
      member.set_member_id(id);
      member.set_instance_id(instance);
    }
    return Call(*classic, &ClassicCoordinator::LeaveGroup, leave);
  }
  v1::GroupDescription Describe() {
    v1::DescribeGroupsRequest describe;
    describe.add_groups("g");
    return Get<v1::DescribeGroupsResponse>(
               Call(*coordinator, &GroupCoordinator::DescribeGroups, describe))
        .groups(0);
  }

  // CodeOf() returns the error code of a call, and Get() its response. Both throw if the call has
  // no reply. Get() also throws for a response of another type.
  v1::ErrorCode CodeOf(RequestId request) const { return ErrorCodeOf(replies.at(request).status); }
  template <class Response>
  Response Get(RequestId request) const {
    EXPECT_EQ(replies.at(request).status, absl::OkStatus());
    return std::get<Response>(replies.at(request).response);
  }

  std::unique_ptr<ClassicCoordinator> classic;
};

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_CLASSIC_CLASSIC_HARNESS_H_
