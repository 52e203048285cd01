#ifndef CONCLAVE_BROKER_GROUP_CONSUMER_HEARTBEAT_ADAPTER_H_
#define CONCLAVE_BROKER_GROUP_CONSUMER_HEARTBEAT_ADAPTER_H_

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "broker/group/actions.h"
#include "broker/group/group_coordinator.h"
#include "broker/group/types.h"
#include "conclave/v1/group.pb.h"

namespace conclave::group {

// Serves polling members: members of `consumer` groups that ask for their assignment with heartbeat
// calls, as Kafka's clients do (KIP-848).
//
// The adapter passes each heartbeat to the coordinator as the first message of a new stream, which
// replaces the member's previous stream. The first message from the coordinator is the response.
// So every response contains only committed state, and the adapter remembers nothing about a member
// that a lost response or a new coordinator could make wrong. Not thread-safe.
class ConsumerHeartbeatAdapter {
 public:
  // `coordinator` must outlive this object.
  explicit ConsumerHeartbeatAdapter(GroupCoordinator& coordinator) : coordinator_(coordinator) {}

  // Handles a ConsumerGroupHeartbeat. The call gets exactly one Reply.
  void Heartbeat(RequestId request, const v1::ConsumerHeartbeatRequest& heartbeat, Now now);

  // Returns the coordinator's pending actions. Messages for Kafka's consumers are converted to
  // heartbeat responses. Drivers call this method instead of GroupCoordinator::TakeActions().
  std::vector<Action> TakeActions();

 private:
  struct Call {
    RequestId request;
    std::string group;
    std::string member_id;
    int32_t member_epoch = 0;
    // True if the heartbeat has all fields, which a client sends after an error. The response must
    // then contain the assignment, even if it is unchanged.
    bool is_complete = false;
  };

  absl::Status CheckInstance(const v1::ConsumerHeartbeatRequest& heartbeat) const;
  absl::StatusOr<v1::MemberMessage> ToMessage(const v1::ConsumerHeartbeatRequest& heartbeat) const;
  v1::MemberSubscription SubscriptionOf(const v1::ConsumerHeartbeatRequest& heartbeat) const;
  // Answers the heartbeat that `stream` represents, unless it is already answered. `message` is
  // nullptr if the stream has ended.
  void Respond(StreamId stream, const absl::Status& status, const v1::CoordinatorMessage* message);
  Duration IntervalOf(const std::string& group, const std::string& member_id) const;

  GroupCoordinator& coordinator_;
  StreamId next_stream_ = kFirstPollStream;
  std::map<StreamId, Call> calls_;
};

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_CONSUMER_HEARTBEAT_ADAPTER_H_
