#ifndef CONCLAVE_RAFT_CORE_READS_H_
#define CONCLAVE_RAFT_CORE_READS_H_

#include <cstdint>
#include <deque>
#include <vector>

#include "raft/core/types.h"

namespace conclave::raft {

// A read that may be answered once the entry at `index` has been applied.
struct ConfirmedRead {
  ReadContext context;
  LogIndex index;
};

// Reads that wait for proof that this replica is still the leader (ReadIndex, Ongaro's thesis 6.4).
// The proof is that a quorum answers a round of appends that started after the read arrived. Not
// thread-safe.
class PendingReads {
 public:
  // Adds a read that arrived at commit index `commit`. `round` is the first heartbeat round that
  // can confirm it; it must not be smaller than in earlier calls.
  void Add(ReadContext context, LogIndex commit, uint64_t round) {
    reads_.push_back({context, commit, round});
  }
  size_t size() const { return reads_.size(); }
  bool empty() const { return reads_.empty(); }

  // Removes and returns the reads that are confirmed once a quorum has answered round `answered`.
  // `floor` is the index of the first entry of the leader's term, which must be committed. Every
  // read waits at least for `floor`: before that entry was committed, this leader's commit index
  // could be lower than that of previous leaders.
  std::vector<ConfirmedRead> TakeConfirmed(uint64_t answered, LogIndex floor);
  // Removes and returns all reads.
  std::vector<ReadContext> TakeAll();

 private:
  struct Read {
    ReadContext context;
    LogIndex commit;
    uint64_t round;
  };
  std::deque<Read> reads_;
};

}  // namespace conclave::raft

#endif  // CONCLAVE_RAFT_CORE_READS_H_
