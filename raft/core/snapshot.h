#ifndef CONCLAVE_RAFT_CORE_SNAPSHOT_H_
#define CONCLAVE_RAFT_CORE_SNAPSHOT_H_

#include <memory>
#include <optional>
#include <string>

#include "conclave/internal/raft.pb.h"
#include "raft/core/types.h"
#include "raft/core/voter_set.h"

namespace conclave::raft {

// Describes the first entries of a log, all of them committed, after they were removed. The default
// describes no entries.
struct LogPrefix {
  // The last removed entry.
  LogPosition last;
  // The voters that are in effect after the last removed entry.
  VoterSet voters;

  v1::LogPrefix ToProto() const;
  // Returns nullopt if the index or the term is 0, or the voters are invalid.
  static std::optional<LogPrefix> FromProto(const v1::LogPrefix& proto);

  friend bool operator==(const LogPrefix&, const LogPrefix&) = default;
};

// The state of the application after the entries of `prefix` (Raft 7). Copies share the data.
struct Snapshot {
  LogPrefix prefix;
  // The serialized state of the application; never null. Raft does not interpret it.
  std::shared_ptr<const std::string> data;

  LogIndex index() const { return prefix.last.index; }
};

}  // namespace conclave::raft

#endif  // CONCLAVE_RAFT_CORE_SNAPSHOT_H_
