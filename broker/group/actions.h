#ifndef CONCLAVE_BROKER_GROUP_ACTIONS_H_
#define CONCLAVE_BROKER_GROUP_ACTIONS_H_

#include <string>
#include <variant>
#include <vector>

#include "absl/status/status.h"
#include "broker/coordinator/actions.h"
#include "broker/group/records.h"
#include "broker/group/types.h"
#include "conclave/internal/link_updates.pb.h"
#include "conclave/internal/share_peer.pb.h"
#include "conclave/internal/transaction_peer.pb.h"
#include "conclave/v1/group.pb.h"
#include "conclave/v1/share.pb.h"

// The actions that a GroupCoordinator requests from its driver. The driver must execute them in
// order.
namespace conclave::group {

using coordinator::Append;
using coordinator::ConfirmLeadership;
using coordinator::LogLine;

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
                   v1::SyncGroupResponse, v1::ClassicHeartbeatResponse, v1::LeaveGroupResponse,
                   v1::EndGroupTransactionResponse, v1::CopyOffsetsResponse,
                   v1::ShareHeartbeatResponse, v1::DescribeShareOffsetsResponse,
                   v1::ResetShareOffsetsResponse, v1::DeleteShareOffsetsResponse,
                   v1::ClaimShareProgressResponse, v1::StoreShareProgressResponse>;
  RequestId request;
  absl::Status status;
  Response response;
};

// Send this request to the transaction coordinator, and pass its result to TransactionVerified().
struct VerifyTransaction {
  RequestId request;
  v1::VerifyTransactionRequest verify;
};

using Action =
    std::variant<Append, Send, EndStream, Reply, VerifyTransaction, ConfirmLeadership, LogLine>;

}  // namespace conclave::group

#endif  // CONCLAVE_BROKER_GROUP_ACTIONS_H_
