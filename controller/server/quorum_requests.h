#ifndef CONCLAVE_CONTROLLER_SERVER_QUORUM_REQUESTS_H_
#define CONCLAVE_CONTROLLER_SERVER_QUORUM_REQUESTS_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "common/base/types/time.h"
#include "conclave/v1/admin.pb.h"
#include "raft/node/raft_node.h"

namespace conclave::controller {

// These functions answer requests about the quorum itself. Call them on the node's executor.

// Describes the quorum as this node sees it. The caller adds the ids of the cluster and the quorum.
v1::DescribeQuorumResponse DescribeMembers(const raft::RaftNode& node, MonotonicTime now);

// Takes the next step to add or remove a voter. The node must be the leader. Only controllers that
// have answered after the request's `arrival` count as working.
absl::StatusOr<v1::ChangeVotersResponse> ChangeVoters(raft::RaftNode& node,
                                                      const v1::ChangeVotersRequest& request,
                                                      MonotonicTime arrival);

// Starts to hand over the leadership. The node must be the leader. Returns INVALID_REQUEST unless
// the request names a voter that answers.
absl::StatusOr<v1::TransferLeaderResponse> TransferLeader(raft::RaftNode& node,
                                                          const v1::TransferLeaderRequest& request,
                                                          MonotonicTime arrival);

// Returns the addresses of the voters, for brokers.
std::vector<std::string> VoterAddresses(const raft::RaftNode& node);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_SERVER_QUORUM_REQUESTS_H_
