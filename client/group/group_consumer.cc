#include "client/group/group_consumer.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "client/base/denial.h"
#include "client/base/option_check.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/network/rpc/group_methods.h"

namespace conclave::client {
namespace {

// How long the member tries to notify the coordinator that it leaves.
constexpr Duration kLeaveTimeout = Duration::Seconds(5);

// Coordinators accept no longer rebalance timeout.
constexpr Duration kMaxRebalanceTimeout = Duration::Seconds(3600);

Duration RebalanceTimeoutOf(const GroupConsumerOptions& options) {
  return options.rebalance_timeout.value_or(
      std::clamp(options.max_poll_interval, Duration::Seconds(1), kMaxRebalanceTimeout / 2) * 2);
}

}  // namespace

absl::Status CheckOptions(const GroupConsumerOptions& options) {
  RETURN_IF_ERROR(CheckOptions(options.consumer));
  return OptionCheck()
      .Require(!options.group.empty(), "group", "not be empty")
      .Milliseconds("session_timeout", options.session_timeout)
      .Positive("max_poll_interval", options.max_poll_interval)
      .Milliseconds("rebalance_timeout", RebalanceTimeoutOf(options))
      .Positive("auto_commit_interval", options.auto_commit_interval)
      .Positive("commit_timeout", options.commit_timeout)
      .status();
}

GroupConsumer::GroupConsumer(GroupConsumerOptions options, Transport& transport, Executor& executor,
                             const Random& random)
    : options_(std::move(options)),
      options_error_(CheckOptions(options_)),
      rebalance_timeout_(RebalanceTimeoutOf(options_)),
      executor_(executor),
      random_(random.Fork("group consumer")),
      consumer_(OptionsOfConsumer(), transport, executor, random_),
      caller_({.bootstrap = options_.consumer.bootstrap}, options_.group, transport, executor,
              random_),
      membership_({.client_id = options_.client_id,
                   .instance_id = options_.instance_id,
                   .assignor = options_.assignor,
                   .session_timeout = options_.session_timeout,
                   .rebalance_timeout = rebalance_timeout_},
                  caller_, transport, executor, random_, *this),
      pacer_(options_.max_poll_interval) {}

GroupConsumer::~GroupConsumer() {
  executor_.Cancel(revoke_timer_);
  executor_.Cancel(idle_timer_);
  executor_.Cancel(auto_commit_timer_);
}

ConsumerOptions GroupConsumer::OptionsOfConsumer() {
  ConsumerOptions options = options_.consumer;
  options.on_event = [this](const ConsumerEvent& event) {
    const auto held = held_.find(event.partition);
    const bool moved =
        event.kind == ConsumerEvent::Kind::kReset || event.kind == ConsumerEvent::Kind::kTruncated;
    if (moved && held != held_.end()) held->second.returned.reset();
    if (event.kind == ConsumerEvent::Kind::kReset && held != held_.end()) {
      held->second.chosen = event.to;
      held->second.consumed.reset();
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
  uncommitted_.ForgetReported();
  pacer_.Finished(executor_.clock().Now());
  CountAsConsumed();
  if (state_ == State::kLeft) Subscribe(topics_);
  poll_ = std::move(done);
  PollConsumer(pacer_.Limit(max_records), deadline);
  Reconcile();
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
      const auto held = held_.find(part.partition);
      if (held == held_.end()) continue;
      held->second.outstanding = true;
      held->second.returned = part.records.back().offset + 1;
      // The member must commit the position at which the reset policy started, even if these
      // records are never consumed. Otherwise the policy could choose another position for the next
      // owner.
      if (!held->second.consumed) held->second.consumed = part.records.front().offset;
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
  CountAsConsumed();
  CommitBy(executor_.clock().Now() + options_.commit_timeout,
           [this, done = std::move(done)](absl::Status status) mutable {
             status.Update(uncommitted_.Report());
             done(std::move(status));
           });
  Reconcile();
}

void GroupConsumer::Close(Done done) { StartClosing(options_.auto_commit, std::move(done)); }

void GroupConsumer::CloseWithoutCommit(Done done) { StartClosing(false, std::move(done)); }

void GroupConsumer::StartClosing(bool commits_consumed, Done done) {
  if (state_ == State::kClosing || state_ == State::kClosed) return done(absl::OkStatus());
  state_ = State::kClosing;
  executor_.Cancel(revoke_timer_);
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
  const bool commit_waits = std::any_of(commit_waiters_.begin(), commit_waiters_.end(),
                                        [](const CommitWaiter& waiter) { return waiter.consumed; });
  if (!commits_consumed && !commit_waits) {
    for (auto& [name, held] : held_) held.consumed.reset();
  }
  CommitBy(executor_.clock().Now() + options_.commit_timeout, lifetime_.Guard(std::move(leave)));
}

std::vector<TopicPartition> GroupConsumer::Owned() const {
  std::vector<TopicPartition> owned;
  for (const auto& [name, held] : held_) {
    if (!held.revoked) owned.push_back(name);
  }
  return owned;
}

std::optional<Offset> GroupConsumer::LastCommitted(const TopicPartition& partition) const {
  const auto held = held_.find(partition);
  return held == held_.end() ? std::nullopt : held->second.committed;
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

// --- Consumed records

void GroupConsumer::CountAsConsumed() {
  for (auto& [name, held] : held_) {
    // A position that the reset policy chose counts as consumed before any record was read.
    // Otherwise the policy could choose a later position for the next owner, which would skip
    // records.
    const auto position = held.revoked ? held.last : consumer_.Position(name);
    if (position) {
      held.consumed = position;
    } else if (held.returned) {
      // The partition has failed or lost its position after Poll() returned these records.
      held.consumed = held.returned;
    }
    held.outstanding = false;
  }
}

// --- Membership

void GroupConsumer::OnLost(const absl::Status& why) { Drop(why); }

void GroupConsumer::OnRefused(const absl::Status& why) {
  refusal_ = why;
  state_ = State::kIdle;
  if (!held_.empty()) Drop(why);
  if (poll_) EndPoll(ReportRefusal());
}

absl::Status GroupConsumer::ReportRefusal() {
  if (IsDenial(refusal_)) rejoin_at_ = std::min(rejoin_at_, executor_.clock().Now() + kDenialPause);
  return refusal_;
}

bool GroupConsumer::NoteUncommitted(const TopicPartition& name, const Held& held,
                                    const absl::Status& why) {
  if (!held.returned || (held.committed && *held.committed >= *held.returned)) return false;
  uncommitted_.Add(name, *held.returned, why);
  return true;
}

// Forgets all partitions. Their offsets cannot be committed any more.
void GroupConsumer::Drop(const absl::Status& why) {
  GroupEvent event{GroupEvent::Kind::kLost, {}, "", why};
  for (const auto& [name, held] : held_) {
    event.partitions.push_back(name);
    NoteUncommitted(name, held, why);
  }
  ++membership_generation_;
  held_.clear();
  starting_.clear();
  target_.clear();
  revoking_ = false;
  revoke_by_.reset();
  consumer_.Assign({});
  for (CommitWaiter& waiter : std::exchange(commit_waiters_, {})) waiter.done(why);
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
  CommitBy(executor_.clock().Now() + kLeaveTimeout,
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
  Drop(MakeError(v1::UNKNOWN_MEMBER_ID,
                 absl::StrCat("Poll was not called for ", pacer_.interval().milliseconds(),
                              " ms (max_poll_interval), so the member left group ", options_.group,
                              "; the next Poll joins the group again; process fewer records per "
                              "Poll, or increase the interval")));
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
