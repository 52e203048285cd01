#include <glog/logging.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "client/group/group_consumer.h"
#include "common/base/error/error.h"
#include "common/network/rpc/group_methods.h"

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
  if (!any || state_ != State::kMember || options_.transactional) return;
  commit_waiters_.push_back({executor_.clock().Now() + options_.commit_timeout, false,
                             lifetime_.Guard([this](const absl::Status& status) {
                               if (status.ok()) return;
                               Report({GroupEvent::Kind::kTrouble, {}, "", status});
                             })});
  SendCommits();
}

std::optional<Offset> GroupConsumer::ToCommit(const Held& held, bool consumed) const {
  // A late commit of the member could replace the offsets of a later transaction.
  if (options_.transactional) return std::nullopt;
  const std::optional<Offset> offset = consumed && held.consumed ? held.consumed : held.chosen;
  return offset == held.committed ? std::nullopt : offset;
}

v1::CommitOffsetsRequest GroupConsumer::NewCommit() const {
  v1::CommitOffsetsRequest request;
  request.set_group(options_.group);
  // The coordinator refuses the commit if the member's epoch is outdated, because the partitions
  // may belong to another member.
  request.set_member_id(membership_.member_id());
  request.set_member_epoch(membership_.member_epoch());
  return request;
}

void GroupConsumer::AddOffset(const TopicPartition& name, Offset position,
                              v1::CommitOffsetsRequest& request) const {
  v1::OffsetCommit* offset = request.add_offsets();
  offset->set_topic(name.topic);
  offset->set_topic_id(held_.at(name).id.ToBytes());
  offset->set_partition(name.partition.value());
  offset->set_offset(position.value());
  // The leader epoch of the current position, which is at or after the committed offset in the
  // same log. Epoch 0 is not sent, because other clients use 0 for "unknown".
  const LeaderEpoch epoch = consumer_.PositionEpoch(name);
  offset->set_leader_epoch(epoch > LeaderEpoch(0) ? epoch.value() : -1);
}

absl::StatusOr<v1::CommitOffsetsRequest> GroupConsumer::OffsetsForTransaction() {
  if (!options_.transactional)
    return MakeError(
        v1::INVALID_CONFIG,
        "a consumer whose offsets go into transactions needs the option `transactional`");
  if (state_ == State::kClosing || state_ == State::kClosed)
    return MakeError(v1::INVALID_REQUEST, "the consumer is closed");
  if (absl::Status lost = uncommitted_.Check(); !lost.ok()) return lost;
  v1::CommitOffsetsRequest request = NewCommit();
  for (const auto& [name, held] : held_) {
    std::optional<Offset> position = held.revoked ? held.last : consumer_.Position(name);
    if (!position) position = held.returned;
    if (position && position != held.committed) AddOffset(name, *position, request);
  }
  return request;
}

void GroupConsumer::TransactionCommitted(const v1::CommitOffsetsRequest& offsets) {
  for (const v1::OffsetCommit& each : offsets.offsets()) {
    const TopicPartition name{each.topic(), PartitionIndex(each.partition())};
    const Offset offset(each.offset());
    uncommitted_.Committed(name, offset);
    const auto held = held_.find(name);
    if (held == held_.end() || held->second.id.ToBytes() != each.topic_id()) continue;
    held->second.committed = offset;
    held->second.chosen.reset();
    if (held->second.returned <= offset) held->second.outstanding = false;
  }
  Reconcile();
}

void GroupConsumer::Rewind() {
  if (!options_.transactional) return;
  uncommitted_ = UncommittedRecords();
  if (state_ != State::kMember) return;
  std::vector<TopicPartition> revoked;
  for (auto& [name, held] : std::exchange(held_, {})) {
    if (held.revoked) revoked.push_back(name);
    if (held.chosen) rewound_[name] = std::move(held);
  }
  starting_.clear();
  AssignConsumer();
  if (revoked.empty()) return Reconcile();
  membership_.ReportOwned(OwnedPartitionsNow());
  Report({GroupEvent::Kind::kRevoked, std::move(revoked), target_reason_, absl::OkStatus()});
  Reconcile();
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
  v1::CommitOffsetsRequest request = NewCommit();
  Sent sent;
  for (const auto& [name, held] : held_) {
    const std::optional<Offset> position = ToCommit(held, consumed);
    if (!position) continue;
    AddOffset(name, *position, request);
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
  if (!options_.auto_commit || options_.transactional) return;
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
