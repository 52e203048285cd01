#include "raft/core/snapshot.h"

#include <optional>
#include <utility>

namespace conclave::raft {

v1::LogPrefix LogPrefix::ToProto() const {
  v1::LogPrefix proto;
  proto.set_index(last.index.value());
  proto.set_term(last.term.value());
  proto.set_voters(voters.Serialize());
  return proto;
}

std::optional<LogPrefix> LogPrefix::FromProto(const v1::LogPrefix& proto) {
  auto voters = VoterSet::Parse(proto.voters());
  if (proto.index() == 0 || proto.term() == 0 || !voters.ok()) return std::nullopt;
  return LogPrefix{{Term(proto.term()), LogIndex(proto.index())}, *std::move(voters)};
}

}  // namespace conclave::raft
