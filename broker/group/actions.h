#ifndef CONCLAVE_BROKER_GROUP_ACTIONS_H_
#define CONCLAVE_BROKER_GROUP_ACTIONS_H_

#include <string>
#include <variant>
#include <vector>

#include "absl/status/status.h"
#include "broker/group/records.h"
#include "broker/group/types.h"
#include "conclave/v1/group.pb.h"

// The actions that a GroupCoordinator requests from its driver. The driver must execute them in
// order.
namespace conclave::group {

// Append these records as one batch with acks=all. Then call Appended() or AppendFailed() before
// executing the next Append. After AppendFailed(), skip the later Append actions that were already
// taken, because the coordinator has undone them, too.
struct Append {
  AppendTicket ticket;
  std::vector<GroupRecord> records;
};

// Send the message on the member's stream.
struct Send {
  StreamId stream;
  v1::CoordinatorMessage message;
};

// End the stream with this status, after all messages that were sent on it. The coordinator will
// send nothing more on it.
struct EndStream {
  StreamId stream;
  absl::Status status;
};

// Answer a call. If the status is OK, the response has the type that belongs to the request.
struct Reply {
  using Response =
      std::variant<std::monostate, v1::CommitOffsetsResponse, v1::FetchOffsetsResponse,
                   v1::DescribeGroupsResponse, v1::ListGroupsResponse, v1::DeleteGroupResponse,
                   v1::DeleteOffsetsResponse, v1::ConsumerHeartbeatResponse, v1::JoinGroupResponse,
                   v1::SyncGroupResponse, v1::ClassicHeartbeatResponse, v1::LeaveGroupResponse>;
  RequestId request;
  absl::Status status;
  Response response;
};

// Check whether this broker is still the leader of the partition in its leader epoch. Every replica
// in the ISR and the ELR must confirm this in answer to a message that was sent after this action.
// Then call LeadershipConfirmed() or LeadershipNotConfirmed(). Only one check runs at a time.
struct ConfirmLeadership {
  ReadRound round;
};

// Write a line to the broker's log.
struct LogLine {
  std::string text;
};

using Action = std::variant<Append, Send, EndStream, Reply, ConfirmLeadership, LogLine>;

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_ACTIONS_H_
