#ifndef CONCLAVE_BROKER_COORDINATOR_LINEARIZABLE_READ_QUEUE_H_
#define CONCLAVE_BROKER_COORDINATOR_LINEARIZABLE_READ_QUEUE_H_

#include <optional>
#include <utility>
#include <vector>

#include "broker/coordinator/types.h"

namespace conclave::coordinator {

// Queues reads until a leadership check, in which the replicas confirm that this broker is still
// the leader. A check serves only reads that arrived before it began (section 8 of the Raft paper).
// Only one check runs at a time. Not thread-safe.
template <class Read>
class LinearizableReadQueue {
 public:
  void Add(Read read) { next_.push_back(std::move(read)); }

  // Starts a round of confirming the leadership with the replicas, and returns its id. The caller
  // sends the messages. Returns nullopt if a round is running or no read waits.
  std::optional<ReadRound> Start() {
    if (!running_.empty() || next_.empty()) return std::nullopt;
    running_ = std::exchange(next_, {});
    return ++last_;
  }

  // Ends the leadership check `round`, and returns the reads that waited for it. Returns no reads
  // if `round` is not the running check.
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

#endif  // CONCLAVE_BROKER_COORDINATOR_LINEARIZABLE_READ_QUEUE_H_
