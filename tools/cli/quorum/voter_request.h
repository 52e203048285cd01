#ifndef CONCLAVE_TOOLS_CLI_QUORUM_VOTER_REQUEST_H_
#define CONCLAVE_TOOLS_CLI_QUORUM_VOTER_REQUEST_H_

#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "conclave/v1/admin.pb.h"

namespace conclave::tools {

// A change of the voters as an operator names it: by node ids.
struct VoterArguments {
  std::optional<int32_t> add = {};
  std::optional<int32_t> remove = {};
  // The directory id of the added controller, as text. If it is empty, exactly one reachable
  // observer must have the node id, and that observer is added.
  std::string directory_id = {};
};

// Builds the request that changes the voters. It finds their directory ids in the leader's
// description of the quorum. A change that is complete or half done is no error, so a command can
// be repeated. Returns NOT_READY if the new controller is not an observer yet or the old one still
// answers, and INVALID_REQUEST if the arguments are wrong or ambiguous.
absl::StatusOr<v1::ChangeVotersRequest> MakeVoterRequest(const v1::DescribeQuorumResponse& quorum,
                                                         const VoterArguments& arguments);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_QUORUM_VOTER_REQUEST_H_
