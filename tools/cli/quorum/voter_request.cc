#include "tools/cli/quorum/voter_request.h"

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/types/ids.h"

namespace conclave::tools {
namespace {

using Members = std::vector<v1::QuorumMemberId>;

Members Find(const google::protobuf::RepeatedPtrField<v1::QuorumMember>& members, int32_t node,
             bool only_reachable, const std::string& directory = "") {
  Members found;
  for (const v1::QuorumMember& member : members) {
    if (member.node_id() != node) continue;
    if (only_reachable && member.state() == v1::QUORUM_MEMBER_STATE_UNREACHABLE) continue;
    if (!directory.empty() &&
        DirectoryId::Parse(directory) != DirectoryId::FromBytes(member.directory_id()))
      continue;
    found.emplace_back().set_node_id(node);
    found.back().set_directory_id(member.directory_id());
  }
  return found;
}

absl::StatusOr<v1::QuorumMemberId> FindAdded(const v1::DescribeQuorumResponse& quorum,
                                             const VoterArguments& arguments) {
  const int32_t node = *arguments.add;
  Members found = Find(quorum.observers(), node, /*only_reachable=*/true, arguments.directory_id);
  // Without a directory id, a voter cannot be told from the one that it should replace.
  if (found.empty() && (arguments.remove != node || !arguments.directory_id.empty())) {
    found = Find(quorum.voters(), node, /*only_reachable=*/true, arguments.directory_id);
  }
  // After a replacement, the old directory is the observer. The same command must not undo it.
  if (arguments.remove == node && arguments.directory_id.empty() &&
      !Find(quorum.voters(), node, /*only_reachable=*/true).empty() && found.size() <= 1) {
    return MakeError(
        v1::NOT_READY, "voter ", node, " is running; it may be the new controller already. ",
        found.empty() ? "No observer has its node id; see 'conclave quorum replace-voter --help'"
                      : "To replace it by the observer, add --directory-id=" +
                            DirectoryId::FromBytes(found.front().directory_id())
                                .value_or(DirectoryId())
                                .ToString());
  }
  if (found.size() == 1) return found.front();
  if (found.empty()) {
    return MakeError(v1::NOT_READY, "the quorum has no observer with node id ", node,
                     arguments.directory_id.empty() ? "" : " and this directory id",
                     ". Format the new controller without --initial-voters (or with "
                     "--replace-lost-disk), start it "
                     "with controller.bootstrap, and check 'conclave quorum status'");
  }
  return MakeError(v1::INVALID_REQUEST, "several observers have node id ", node,
                   ". Choose one with --directory-id; 'conclave quorum status' lists them");
}

}  // namespace

absl::StatusOr<v1::ChangeVotersRequest> MakeVoterRequest(const v1::DescribeQuorumResponse& quorum,
                                                         const VoterArguments& arguments) {
  if (!arguments.directory_id.empty() && !DirectoryId::Parse(arguments.directory_id)) {
    return MakeError(v1::INVALID_REQUEST, "'", arguments.directory_id,
                     "' is not a directory id; see 'conclave quorum status'");
  }
  v1::ChangeVotersRequest request;
  request.set_cluster_id(quorum.cluster_id());
  if (arguments.add) {
    ASSIGN_OR_RETURN(auto added, FindAdded(quorum, arguments));
    *request.mutable_add() = std::move(added);
  }
  if (!arguments.remove) return request;
  Members found = Find(quorum.voters(), *arguments.remove, /*only_reachable=*/false);
  if (found.empty()) found = Find(quorum.observers(), *arguments.remove, /*only_reachable=*/false);
  if (found.empty()) {
    return MakeError(v1::INVALID_REQUEST, "controller ", *arguments.remove,
                     " is not a voter; see 'conclave quorum status'",
                     arguments.add ? ". If it was removed already, use add-voter" : "");
  }
  if (found.front().directory_id() != request.add().directory_id())
    *request.mutable_remove() = found.front();
  return request;
}

}  // namespace conclave::tools
