#ifndef CONCLAVE_BROKER_COORDINATOR_READ_ROUNDS_H_
#define CONCLAVE_BROKER_COORDINATOR_READ_ROUNDS_H_

#include <optional>
#include <utility>
#include <vector>

#include "broker/coordinator/types.h"

namespace conclave::coordinator {

// The reads that wait for a leadership check. A check serves only reads that arrived before it
// began (section 8 of the Raft paper). Only one check runs at a time. Not thread-safe.
template <class Read>
class ReadRounds {
 public:
  void Add(Read read) { next_.push_back(std::move(read)); }

  // Returns the check that the caller must start now; nullopt if one is running or no read waits.
  std::optional<ReadRound> Start() {
    if (!running_.empty() || next_.empty()) return std::nullopt;
    running_ = std::exchange(next_, {});
    return ++last_;
  }

  // Returns the reads of this check; none if it is not the running one.
  std::vector<Read> Finish(ReadRound round) {
    return round == last_ ? std::exchange(running_, {}) : std::vector<Read>();
  }

  void Clear() {
    running_.clear();
    next_.clear();
  }

 private:
  ReadRound last_;
  std::vector<Read> running_;
  std::vector<Read> next_;
};

}  // namespace conclave::coordinator

#endif  // CONCLAVE_BROKER_COORDINATOR_READ_ROUNDS_H_
