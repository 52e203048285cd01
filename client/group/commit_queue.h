#ifndef CONCLAVE_CLIENT_GROUP_COMMIT_QUEUE_H_
#define CONCLAVE_CLIENT_GROUP_COMMIT_QUEUE_H_

#include <cstdint>
#include <functional>
#include <utility>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "client/group/coordinator_caller.h"
#include "client/group/held_partitions.h"
#include "client/group/membership.h"
#include "common/base/executor/lifetime.h"
#include "common/base/types/time.h"
#include "conclave/v1/group.pb.h"

namespace conclave::client {

// Sends the commits of a group member. Only one commit runs at a time, because an older commit
// could otherwise overwrite a newer commit. All commits that wait share the next request.
//
// Use and destroy the object on the executor. The arguments of the constructor must outlive it.
class CommitQueue {
 public:
  using Done = absl::AnyInvocable<void(absl::Status)>;
  enum class Scope {
    kChosenPositions,  // Only positions that the reset policy chose must be committed.
    kConsumed,         // The offsets of consumed records must be committed, too.
  };

  // `on_answered` runs after the callbacks of each request. With `transactional`, the queue sends
  // only start offsets, because the producer commits the offsets.
  CommitQueue(bool transactional, HeldPartitions& held, CoordinatorCaller& caller,
              Membership& membership, std::function<void()> on_answered)
      : transactional_(transactional),
        held_(held),
        caller_(caller),
        membership_(membership),
        on_answered_(std::move(on_answered)) {}

  // Commits the offsets that `scope` selects. Retries until `deadline`, and passes the first error
  // to `done`. If there is nothing to commit, `done` may run before this method returns.
  void Commit(Scope scope, MonotonicTime deadline, Done done);
  // Fails the commits that have not been sent.
  void FailWaiting(const absl::Status& why);
  // Returns a commit request that identifies the member and has no offsets yet.
  v1::CommitOffsetsRequest NewCommit() const;

  bool is_running() const { return committing_; }
  bool is_idle() const { return !committing_ && waiters_.empty(); }
  // Returns true if a commit with the scope kConsumed has not been sent yet.
  bool HasWaitingConsumed() const;

 private:
  struct Waiter {
    MonotonicTime deadline;
    Scope scope;
    Done done;
  };
  using Sent = HeldPartitions::Offsets;

  void SendCommits();
  void HandleCommitResponse(uint64_t generation, const Sent& sent, std::vector<Waiter> waiters,
                            const absl::StatusOr<v1::CommitOffsetsResponse>& response);
  absl::Status ApplyCommitResults(const v1::CommitOffsetsResponse& response, uint64_t generation,
                                  const Sent& sent);

  const bool transactional_;
  HeldPartitions& held_;
  CoordinatorCaller& caller_;
  Membership& membership_;
  const std::function<void()> on_answered_;
  std::vector<Waiter> waiters_;
  bool committing_ = false;
  Lifetime lifetime_;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_GROUP_COMMIT_QUEUE_H_
