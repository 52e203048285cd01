#include <glog/logging.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "client/group/group_consumer.h"
#include "common/error/error.h"
#include "common/rpc/group_methods.h"

// The part of GroupConsumer that commits offsets. Only one commit runs at a time: of two parallel
// commits the older one could be applied last.
namespace conclave::client {

void GroupConsumer::CommitBy(MonotonicTime deadline, Done done) {
  commit_waiters_.push_back({deadline, true, std::move(done)});
  SendCommits();
}

void GroupConsumer::CommitChosenPositions() {
  const bool any = std::any_of(held_.begin(), held_.end(),
                               [](const auto& held) { return held.second.chosen.has_value(); });
  if (!any || state_ != State::kMember) return;
  commit_waiters_.push_back({executor_.clock().Now() + options_.commit_timeout, false,
                             lifetime_.Guard([this](const absl::Status& status) {
                               if (status.ok()) return;
                               Report({GroupEvent::Kind::kTrouble, {}, "", status});
                             })});
  SendCommits();
}

std::optional<Offset> GroupConsumer::ToCommit(const Held& held, bool consumed) const {
  const std::optional<Offset> offset = consumed && held.consumed ? held.consumed : held.chosen;
  return offset == held.committed ? std::nullopt : offset;
}

void GroupConsumer::SendCommits() {
  if (committing_ || commit_waiters_.empty()) return;
  std::vector<CommitWaiter> waiters = std::exchange(commit_waiters_, {});
  MonotonicTime deadline = waiters.front().deadline;
  bool consumed = false;
  for (const CommitWaiter& waiter : waiters) {
    deadline = std::max(deadline, waiter.deadline);
    consumed = consumed || waiter.consumed;
  }
  v1::CommitOffsetsRequest request;
  request.set_group(options_.group);
  // The coordinator refuses the commit if the member's epoch is outdated, because the partitions
  // may belong to another member.
  request.set_member_id(membership_.member_id());
  request.set_member_epoch(membership_.member_epoch());
  Sent sent;
  for (const auto& [name, held] : held_) {
    const std::optional<Offset> position = ToCommit(held, consumed);
    if (!position) continue;
    v1::OffsetCommit* offset = request.add_offsets();
    offset->set_topic(name.topic);
    offset->set_topic_id(held.id.ToBytes());
    offset->set_partition(name.partition.value());
    offset->set_offset(position->value());
    // The leader epoch of the current position, which is at or after the committed offset in the
    // same log. Epoch 0 is not sent, because other clients use 0 for "unknown".
    const LeaderEpoch epoch = consumer_.PositionEpoch(name);
    offset->set_leader_epoch(epoch > LeaderEpoch(0) ? epoch.value() : -1);
    sent[name] = *position;
  }
  if (sent.empty()) {
    for (CommitWaiter& waiter : waiters) waiter.done(absl::OkStatus());
    return;
  }
  committing_ = true;
  caller_.Call<v1::CommitOffsetsRequest, v1::CommitOffsetsResponse>(
      group_methods::kCommitOffsets, std::move(request), deadline, nullptr,
      lifetime_.Guard([this, generation = membership_generation_, sent = std::move(sent),
                       waiters = std::move(waiters)](
                          const absl::StatusOr<v1::CommitOffsetsResponse>& response) mutable {
        HandleCommitResponse(generation, sent, std::move(waiters), response);
      }));
}

void GroupConsumer::HandleCommitResponse(
    uint64_t generation, const Sent& sent, std::vector<CommitWaiter> waiters,
    const absl::StatusOr<v1::CommitOffsetsResponse>& response) {
  committing_ = false;
  absl::Status status = response.status();
  if (status.ok()) {
    status = ApplyCommitResults(*response, generation == membership_generation_, sent);
  } else if (generation == membership_generation_ &&
             (ErrorCodeOf(status) == v1::UNKNOWN_MEMBER_ID ||
              ErrorCodeOf(status) == v1::FENCED_MEMBER_EPOCH)) {
    membership_.Lost(status);
  }
  for (CommitWaiter& waiter : waiters) waiter.done(status);
  SendCommits();
  Reconcile();
}

absl::Status GroupConsumer::ApplyCommitResults(const v1::CommitOffsetsResponse& response,
                                               bool same_membership, const Sent& sent) {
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
    uncommitted_.Committed(name, offset->second);
    const auto held = held_.find(name);
    if (!same_membership || held == held_.end()) continue;
    held->second.committed = offset->second;
    held->second.chosen.reset();
    if (!held->second.consumed) held->second.consumed = offset->second;
  }
  if (first.ok() && answered < sent.size()) {
    return MakeError(v1::UNKNOWN_SERVER_ERROR,
                     absl::StrCat("the coordinator returned results for ", answered, " of ",
                                  sent.size(), " offsets; commit again"));
  }
  return first;
}

void GroupConsumer::ArmAutoCommit() {
  executor_.Cancel(auto_commit_timer_);
  if (!options_.auto_commit) return;
  auto_commit_timer_ = executor_.PostAfter(options_.auto_commit_interval, lifetime_.Guard([this] {
    ArmAutoCommit();
    if (committing_) return;
    CommitBy(executor_.clock().Now() + options_.commit_timeout,
             lifetime_.Guard([this](const absl::Status& status) {
               if (status.ok()) return;
               Report({GroupEvent::Kind::kTrouble, {}, "", status});
             }));
  }));
}

}  // namespace conclave::client
