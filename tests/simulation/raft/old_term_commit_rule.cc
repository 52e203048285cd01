// The best-known mistake in Raft implementations (figure 8, R2): committing an entry of an older
// term by counting its replicas. One test links this rule instead of raft/core/commit_rule.cc, and
// checks that the simulation detects it.
#include <algorithm>

#include "raft/core/commit_rule.h"

namespace conclave::raft {

LogIndex NextCommitIndex(const RaftLog& log, LogIndex held, Term) {
  return std::max(log.commit_index(), held);
}

}  // namespace conclave::raft
