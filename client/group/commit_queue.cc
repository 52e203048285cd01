#include "client/group/commit_queue.h"

#include <algorithm>
#include <cstddef>

#include "client/base/topic_partition.h"
#include "common/base/error/error.h"
#include "common/network/rpc/group_methods.h"

namespace conclave::client {

void CommitQueue::Commit(Scope scope, MonotonicTime deadline, Done done) {
  waiters_.push_back({deadline, scope, std::move(done)});
  SendCommits();
}

void CommitQueue::FailWaiting(const absl::Status& why) {
  for (Waiter& waiter : std::exchange(waiters_, {})) waiter.done(why);
}

bool CommitQueue::HasWaitingConsumed() const {
  return std::ranges::count(waiters_, Scope::kConsumed, &Waiter::scope) > 0;
}

v1::CommitOffsetsRequest CommitQueue::NewCommit() const {
  v1::CommitOffsetsRequest request;
  request.set_group(caller_.group());
  // The coordinator refuses the commit if the member's epoch is outdated, because the partitions
  // may belong to another member.
  request.set_member_id(membership_.member_id());
  request.set_member_epoch(membership_.member_epoch());
  return request;
}

void CommitQueue::SendCommits() {
  if (committing_ || waiters_.empty()) return;
  std::vector<Waiter> waiters = std::exchange(waiters_, {});
  MonotonicTime deadline = waiters.front().deadline;
  bool consumed = false;
  for (const Waiter& waiter : waiters) {
    deadline = std::max(deadline, waiter.deadline);
    consumed = consumed || waiter.scope == Scope::kConsumed;
  }
  v1::CommitOffsetsRequest request = NewCommit();
  Sent sent;
  if (!transactional_) {
    sent = held_.AddToCommit(consumed, request);
  } else if (!consumed) {
    // A late normal commit could replace the offsets of a later transaction.
    sent = held_.AddStartOffsets(request);
  }
  if (sent.empty()) {
    for (Waiter& waiter : waiters) waiter.done(absl::OkStatus());
    return;
  }
  committing_ = true;
  caller_.Call<v1::CommitOffsetsRequest, v1::CommitOffsetsResponse>(
      group_methods::kCommitOffsets, std::move(request), deadline, nullptr,
      lifetime_.Guard([this, generation = held_.generation(), sent = std::move(sent),
                       waiters = std::move(waiters)](
                          const absl::StatusOr<v1::CommitOffsetsResponse>& response) mutable {
        HandleCommitResponse(generation, sent, std::move(waiters), response);
      }));
}

void CommitQueue::HandleCommitResponse(uint64_t generation, const Sent& sent,
                                       std::vector<Waiter> waiters,
                                       const absl::StatusOr<v1::CommitOffsetsResponse>& response) {
  committing_ = false;
  absl::Status status = response.status();
  if (status.ok()) {
    status = ApplyCommitResults(*response, generation, sent);
  } else if (generation == held_.generation() && (ErrorCodeOf(status) == v1::UNKNOWN_MEMBER_ID ||
                                                  ErrorCodeOf(status) == v1::FENCED_MEMBER_EPOCH)) {
    membership_.Lost(status);
  }
  for (Waiter& waiter : waiters) waiter.done(status);
  SendCommits();
  on_answered_();
}

absl::Status CommitQueue::ApplyCommitResults(const v1::CommitOffsetsResponse& response,
                                             uint64_t generation, const Sent& sent) {
  absl::Status first;
  size_t answered = 0;
  for (const v1::OffsetCommitResult& result : response.offsets()) {
    const TopicPartition name{result.topic(), PartitionIndex(result.partition())};
    const auto offset = sent.find(name);
    if (offset == sent.end()) continue;
    ++answered;
    if (result.error().code() != v1::NONE) {
      if (first.ok()) first = StatusFromError(result.error());
      continue;
    }
    // The coordinator may have ignored a start offset.
    if (!transactional_) held_.NoteCommitted(name, offset->second, generation);
  }
  if (first.ok() && answered < sent.size()) {
    return MakeError(v1::UNKNOWN_SERVER_ERROR, "the coordinator returned results for ", answered,
                     " of ", sent.size(), " offsets; commit again");
  }
  return first;
}

}  // namespace conclave::client
