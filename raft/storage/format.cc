#include "raft/storage/format.h"

#include <charconv>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/config/endpoint.h"
#include "raft/core/bootstrap.h"
#include "raft/storage/rocksdb_log_storage.h"

namespace conclave::raft {
namespace {

absl::Status Bad(const std::string& part, const std::string& why) {
  return MakeError(v1::INVALID_REQUEST, "initial voters: \"", part, "\" ", why,
                   ". Write each voter as id@host:port#directory-id and separate voters "
                   "with commas");
}

// Returns the canonical text of the endpoint, to which the other controllers connect.
absl::StatusOr<std::string> ParseVoterEndpoint(const std::string& part, const std::string& text) {
  const auto endpoint = ParseEndpoint(text);
  if (!endpoint.ok()) {
    return Bad(part, absl::StrCat("has no host:port after the @ (",
                                  std::string(endpoint.status().message()), ")"));
  }
  if (endpoint->port == 0) return Bad(part, "has port 0, to which no other controller can connect");
  if (IsWildcard(*endpoint)) {
    return Bad(part,
               "has a wildcard address, to which other machines cannot connect; use the machine's "
               "own address");
  }
  return ToString(*endpoint);
}

absl::StatusOr<VoterSet::Member> ParseVoter(const std::string& part) {
  const size_t at = part.find('@');
  const size_t hash = part.rfind('#');
  if (at == std::string::npos) return Bad(part, "has no @");
  if (hash == std::string::npos || hash < at) return Bad(part, "has no #directory-id");
  int32_t id = -1;
  const auto [end, error] = std::from_chars(part.data(), part.data() + at, id);
  if (error != std::errc() || end != part.data() + at || id < 0) {
    return Bad(part, "needs a node id of 0 or more before the @");
  }
  VoterSet::Member member;
  ASSIGN_OR_RETURN(auto endpoint, ParseVoterEndpoint(part, part.substr(at + 1, hash - at - 1)));
  member.endpoint = std::move(endpoint);
  const auto directory = DirectoryId::Parse(part.substr(hash + 1));
  if (!directory || directory->IsNone()) {
    return Bad(part, "has no directory id after the # (create one with 'conclave node random-id')");
  }
  member.key = {.node = NodeId(id), .directory = *directory};
  return member;
}

}  // namespace

absl::StatusOr<VoterSet> ParseInitialVoters(const std::string& text) {
  std::vector<VoterSet::Member> members;
  for (size_t begin = 0; begin <= text.size();) {
    size_t end = text.find(',', begin);
    if (end == std::string::npos) end = text.size();
    ASSIGN_OR_RETURN(auto member, ParseVoter(text.substr(begin, end - begin)));
    members.push_back(std::move(member));
    begin = end + 1;
  }
  auto voters = VoterSet::Of(std::move(members));
  if (!voters.ok()) {
    return MakeError(v1::INVALID_REQUEST,
                     "initial voters: ", std::string(voters.status().message()));
  }
  return voters;
}

std::string InitialVotersText(const VoterSet& voters) {
  std::string text;
  for (const auto& member : voters.members()) {
    absl::StrAppend(&text, text.empty() ? "" : ",", member.key.node.value(), "@", member.endpoint,
                    "#", member.key.directory.ToString());
  }
  return text;
}

absl::Status FormatVoterLog(const std::string& path, const VoterSet& voters,
                            const ReplicaKey& self) {
  if (!voters.Contains(self)) {
    return MakeError(v1::INVALID_REQUEST, "node ", self.node.value(), " with directory ",
                     self.directory.ToString(), " is not among the initial voters ",
                     InitialVotersText(voters));
  }
  return RocksDbLogStorage::Create(path, FormatInitialVoters(voters));
}

absl::Status FormatObserverLog(const std::string& path) {
  return RocksDbLogStorage::Create(path, RecoveredState());
}

}  // namespace conclave::raft
