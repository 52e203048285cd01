#include "client/group/group_consumer.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "client/base/denial.h"
#include "client/group/uncommitted_records.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "common/network/rpc/group_methods.h"

namespace conclave::client {
namespace {

// How long the member tries to notify the coordinator that it leaves.
constexpr Duration kLeaveTimeout = Duration::Seconds(5);

}  // namespace

GroupConsumer::GroupConsumer(GroupConsumerOptions options, Transport& transport, Executor& executor,
                             const Random& random)
    : options_(std::move(options)),
      options_error_(CheckOptions(options_)),
      executor_(executor),
      random_(random.Fork("group consumer")),
      consumer_(OptionsOfConsumer(), transport, executor, random_),
      caller_({.bootstrap = options_.consumer.bootstrap}, options_.group, transport, executor,
              random_),
      membership_({.client_id = options_.client_id,
                   .instance_id = options_.instance_id,
                   .assignor = options_.assignor,
                   .session_timeout = options_.session_timeout,
                   .rebalance_timeout = RebalanceTimeoutOf(options_)},
                  caller_, transport, executor, random_, *this),
      commits_(options_.transactional, held_, caller_, membership_,
               [this] { reconciler_.Reconcile(); }),
      reconciler_(options_, held_, commits_, caller_, membership_, executor, random_, *this),
      pacer_(options_.max_poll_interval) {}

GroupConsumer::~GroupConsumer() {
  executor_.Cancel(idle_timer_);
  executor_.Cancel(auto_commit_timer_);
}

ConsumerOptions GroupConsumer::OptionsOfConsumer() {
  ConsumerOptions options = options_.consumer;
  options.on_event = [this](const ConsumerEvent& event) {
    if (held_.HandleEvent(event)) {
      // Consumer calls this callback from one of its own methods, so the commit must wait until
      // that method has returned.
      executor_.Post(lifetime_.Guard([this] { CommitChosenPositions(); }));
    }
    if (options_.consumer.on_event) options_.consumer.on_event(event);
  };
  return options;
}

// --- Public methods

void GroupConsumer::Subscribe(std::vector<std::string> topics) {
  if (!options_error_.ok() || state_ == State::kClosing || state_ == State::kClosed) return;
  topics_ = std::move(topics);
  refusal_ = absl::OkStatus();
  rejoin_at_ = MonotonicTime::Never();
  if (leaving_) {
    rejoin_ = true;
    return;
  }
  const bool joins = state_ != State::kMember;
  state_ = State::kMember;
  membership_.Subscribe(topics_);
  if (!joins) return;
  if (!poll_) ArmIdleTimer();
  ArmAutoCommit();
}

void GroupConsumer::Poll(size_t max_records, MonotonicTime deadline,
                         absl::AnyInvocable<void(Consumer::PollResult)> done) {
  if (poll_ || state_ == State::kClosing || state_ == State::kClosed) {
    return done(
        MakeError(v1::INVALID_REQUEST, poll_ ? "another Poll is running; wait until it is done"
                                             : "the consumer is closed; create a new one"));
  }
  if (!options_error_.ok()) return done(options_error_);
  if (executor_.clock().Now() >= rejoin_at_) Subscribe(topics_);
  if (!refusal_.ok()) return done(ReportRefusal());
  executor_.Cancel(idle_timer_);
  ++polls_;
  held_.uncommitted().ForgetReported();
  pacer_.Finished(executor_.clock().Now());
  held_.CountAsConsumed();
  if (state_ == State::kLeft) Subscribe(topics_);
  poll_ = std::move(done);
  PollConsumer(pacer_.Limit(max_records), deadline);
  reconciler_.Reconcile();
}

void GroupConsumer::PollConsumer(size_t max_records, MonotonicTime deadline) {
  consumer_.Poll(max_records, deadline,
                 lifetime_.Guard([this, max_records, deadline](Consumer::PollResult result) {
                   Polled(max_records, deadline, std::move(result));
                 }));
}

void GroupConsumer::Polled(size_t max_records, MonotonicTime deadline,
                           Consumer::PollResult result) {
  if (!poll_) return;
  if (ErrorCodeOf(result.status()) == v1::UNKNOWN_TOPIC_OR_PARTITION) {
    LOG(WARNING) << "group " << options_.group << ": " << Describe(result.status());
    PollConsumer(max_records, deadline);
    return Report({GroupEvent::Kind::kTrouble, {}, "", result.status()});
  }
  size_t count = 0;
  if (result.ok()) {
    for (const PartitionRecords& part : *result) {
      count += part.records.size();
      held_.NoteReturned(part);
    }
  }
  ArmIdleTimer();
  auto done = std::move(poll_);
  poll_ = nullptr;
  const MonotonicTime returned_at = executor_.clock().Now();
  pacer_.Returned(count, returned_at);
  done(std::move(result));
  // Work in the callback delays the heartbeats, so it must fit into the session timeout, too.
  const Duration most = options_.session_timeout / 4 * 3;
  if (executor_.clock().Now() - returned_at >= most) pacer_.SetWorkLimit(most);
}

void GroupConsumer::EndPoll(const absl::Status& why) {
  if (!poll_) return;
  consumer_.CancelPoll();
  auto done = std::move(poll_);
  poll_ = nullptr;
  done(why);
}

void GroupConsumer::Commit(Done done) {
  if (options_.transactional) {
    return done(MakeError(
        v1::INVALID_REQUEST,
        "the consumer is transactional, so only a TransactionalProducer can commit its offsets"));
  }
  if (state_ == State::kClosing || state_ == State::kClosed) {
    return done(
        MakeError(v1::INVALID_REQUEST,
                  "the consumer is closed, so nothing was committed; call Commit before Close"));
  }
  held_.CountAsConsumed();
  commits_.Commit(CommitQueue::Scope::kConsumed, executor_.clock().Now() + options_.commit_timeout,
                  [this, done = std::move(done)](absl::Status status) mutable {
                    status.Update(held_.uncommitted().Report());
                    done(std::move(status));
                  });
  reconciler_.Reconcile();
}

absl::StatusOr<v1::CommitOffsetsRequest> GroupConsumer::OffsetsForTransaction() {
  if (!options_.transactional)
    return MakeError(
        v1::INVALID_CONFIG,
        "a consumer whose offsets go into transactions needs the option `transactional`");
  if (state_ == State::kClosing || state_ == State::kClosed)
    return MakeError(v1::INVALID_REQUEST, "the consumer is closed");
  if (absl::Status lost = held_.uncommitted().Check(); !lost.ok()) return lost;
  v1::CommitOffsetsRequest request = commits_.NewCommit();
  held_.AddToTransaction(request);
  return request;
}

void GroupConsumer::TransactionCommitted(const v1::CommitOffsetsRequest& offsets) {
  held_.TransactionCommitted(offsets);
  reconciler_.Reconcile();
}

void GroupConsumer::Rewind() {
  if (!options_.transactional) return;
  held_.uncommitted() = UncommittedRecords();
  reconciler_.Rewind();
}

void GroupConsumer::Close(Done done) { StartClosing(options_.auto_commit, std::move(done)); }

void GroupConsumer::CloseWithoutCommit(Done done) { StartClosing(false, std::move(done)); }

void GroupConsumer::StartClosing(bool commits_consumed, Done done) {
  if (state_ == State::kClosing || state_ == State::kClosed) return done(absl::OkStatus());
  state_ = State::kClosing;
  reconciler_.CancelTimer();
  executor_.Cancel(idle_timer_);
  executor_.Cancel(auto_commit_timer_);
  consumer_.Assign({});
  EndPoll(MakeError(v1::INVALID_REQUEST, "the consumer was closed during Poll"));
  auto leave = [this, done = std::move(done)](const absl::Status& committed) mutable {
    auto left = [this, committed, done = std::move(done)](const absl::Status& status) mutable {
      state_ = State::kClosed;
      done(committed.ok() ? status : committed);
    };
    // The member is already leaving, because Poll() was not called.
    if (leaving_) return left(absl::OkStatus());
    membership_.Leave(executor_.clock().Now() + kLeaveTimeout, lifetime_.Guard(std::move(left)));
  };
  // Without `commits_consumed`, this commits only positions that the reset policy chose, and the
  // offsets of a Commit() that still waits. In both cases it waits for a running commit.
  if (!commits_consumed && !commits_.HasWaitingConsumed()) held_.ForgetConsumed();
  commits_.Commit(CommitQueue::Scope::kConsumed, executor_.clock().Now() + options_.commit_timeout,
                  lifetime_.Guard(std::move(leave)));
}

std::optional<Offset> GroupConsumer::LastCommitted(const TopicPartition& partition) const {
  return held_.LastCommitted(partition);
}

std::optional<Offset> GroupConsumer::Position(const TopicPartition& partition) const {
  return consumer_.Position(partition);
}

std::optional<Offset> GroupConsumer::HighWatermark(const TopicPartition& partition) const {
  return consumer_.HighWatermark(partition);
}

void GroupConsumer::ListOffsets(OffsetQuery query, MonotonicTime deadline,
                                OffsetLookup::Done done) {
  consumer_.ListOffsets(std::move(query), deadline, std::move(done));
}

void GroupConsumer::Partitions(const std::string& topic, MonotonicTime deadline,
                               Consumer::PartitionsDone done) {
  consumer_.Partitions(topic, deadline, std::move(done));
}

void GroupConsumer::Committed(MonotonicTime deadline,
                              absl::AnyInvocable<void(absl::StatusOr<Offsets>)> done) {
  v1::FetchOffsetsRequest request;
  request.set_group(options_.group);
  caller_.Call<v1::FetchOffsetsRequest, v1::FetchOffsetsResponse>(
      group_methods::kFetchOffsets, std::move(request), deadline, nullptr,
      [done = std::move(done)](absl::StatusOr<v1::FetchOffsetsResponse> response) mutable {
        if (!response.ok()) return done(response.status());
        Offsets offsets;
        for (const v1::CommittedOffset& one : response->offsets()) {
          if (!one.has_offset() || one.topic().empty()) continue;
          offsets[{one.topic(), PartitionIndex(one.partition())}] = Offset(one.offset());
        }
        done(std::move(offsets));
      });
}

// --- Automatic commits

void GroupConsumer::CommitInBackground(CommitQueue::Scope scope) {
  commits_.Commit(scope, executor_.clock().Now() + options_.commit_timeout,
                  lifetime_.Guard([this](const absl::Status& status) {
                    if (!status.ok()) Report({GroupEvent::Kind::kTrouble, {}, "", status});
                  }));
}

void GroupConsumer::CommitChosenPositions() {
  // The next owner would choose the earliest offset again.
  if (options_.transactional && options_.consumer.reset == ResetPolicy::kEarliest) return;
  if (held_.HasChosenPositions() && IsMember())
    CommitInBackground(CommitQueue::Scope::kChosenPositions);
}

void GroupConsumer::ArmAutoCommit() {
  executor_.Cancel(auto_commit_timer_);
  if (!options_.auto_commit || options_.transactional) return;
  auto_commit_timer_ = executor_.PostAfter(options_.auto_commit_interval, lifetime_.Guard([this] {
    ArmAutoCommit();
    if (!commits_.is_running()) CommitInBackground(CommitQueue::Scope::kConsumed);
  }));
}

// --- Membership

void GroupConsumer::OnAssigned(GroupPartitions partitions, const std::string& reason) {
  reconciler_.SetTarget(std::move(partitions), reason);
}

void GroupConsumer::OnDenied(const absl::Status& why) {
  if (!poll_) return;
  ArmIdleTimer();
  EndPoll(why);
}

void GroupConsumer::OnLost(const absl::Status& why) { Drop(why); }

void GroupConsumer::OnContact(const absl::Status& status) {
  held_.SetPaused(!status.ok());
  if (!status.ok()) Report({GroupEvent::Kind::kTrouble, held_.Active(), "", status});
}

void GroupConsumer::OnRefused(const absl::Status& why) {
  refusal_ = why;
  state_ = State::kIdle;
  if (!held_.All().empty()) Drop(why);
  if (poll_) EndPoll(ReportRefusal());
}

absl::Status GroupConsumer::ReportRefusal() {
  if (IsDenial(refusal_)) rejoin_at_ = std::min(rejoin_at_, executor_.clock().Now() + kDenialPause);
  return refusal_;
}

// Forgets all partitions. Their offsets cannot be committed any more.
void GroupConsumer::Drop(const absl::Status& why) {
  GroupEvent event{GroupEvent::Kind::kLost, held_.LoseAll(why), "", why};
  reconciler_.Clear();
  commits_.FailWaiting(why);
  Report(std::move(event));
}

void GroupConsumer::ArmIdleTimer() {
  executor_.Cancel(idle_timer_);
  if (state_ != State::kMember || pacer_.interval() == Duration::Infinite()) return;
  idle_timer_ =
      executor_.PostAfter(pacer_.interval(), lifetime_.Guard([this] { CommitAndLeave(); }));
}

void GroupConsumer::CommitAndLeave() {
  if (state_ != State::kMember || poll_) return;
  if (!options_.auto_commit) return LeaveForIdleness();
  // If the commit fails, the member reports the lost records when it leaves.
  commits_.Commit(CommitQueue::Scope::kConsumed, executor_.clock().Now() + kLeaveTimeout,
                  lifetime_.Guard([this, polls = polls_](const absl::Status&) {
                    if (polls == polls_) LeaveForIdleness();
                  }));
}

void GroupConsumer::LeaveForIdleness() {
  if (state_ != State::kMember || poll_) return;
  state_ = State::kLeft;
  leaving_ = true;
  executor_.Cancel(auto_commit_timer_);
  membership_.Leave(executor_.clock().Now() + kLeaveTimeout,
                    lifetime_.Guard([this](const absl::Status&) {
                      leaving_ = false;
                      if (std::exchange(rejoin_, false)) Subscribe(topics_);
                    }));
  Drop(MakeError(v1::UNKNOWN_MEMBER_ID, "Poll was not called for ",
                 pacer_.interval().milliseconds(),
                 " ms (max_poll_interval), so the member left group ", options_.group,
                 "; the next Poll joins the group again; process fewer records per "
                 "Poll, or increase the interval"));
}

void GroupConsumer::Report(GroupEvent event) {
  std::string partitions;
  for (const TopicPartition& partition : event.partitions) {
    absl::StrAppend(&partitions, partitions.empty() ? "" : " ", ToString(partition));
  }
  const std::string where = absl::StrCat("group ", options_.group, ", member ", member_id(), ": ");
  switch (event.kind) {
    case GroupEvent::Kind::kAssigned:
      LOG(INFO) << where << "started " << partitions << ": " << Printable(event.reason);
      break;
    case GroupEvent::Kind::kRevoked:
      LOG(INFO) << where << "revoked " << partitions << "; commit: " << Describe(event.status);
      break;
    case GroupEvent::Kind::kLost:
      LOG(WARNING) << "group " << options_.group << ": lost "
                   << (partitions.empty() ? "the membership" : partitions)
                   << " and joins again. Reason: " << Describe(event.status);
      break;
    case GroupEvent::Kind::kTrouble:
      LOG(WARNING) << where << Describe(event.status);
      break;
  }
  if (options_.on_event) options_.on_event(event);
}

}  // namespace conclave::client
