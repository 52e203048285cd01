#ifndef CONCLAVE_BROKER_COORDINATOR_COORDINATOR_RUNTIME_H_
#define CONCLAVE_BROKER_COORDINATOR_COORDINATOR_RUNTIME_H_

#include <glog/logging.h>

#include <algorithm>
#include <cstddef>
#include <deque>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/status/status.h"
#include "broker/coordinator/actions.h"
#include "broker/coordinator/coordinator.h"
#include "broker/coordinator/coordinator_errors.h"
#include "broker/coordinator/linearizable_read_queue.h"
#include "broker/coordinator/pending_request_tracker.h"
#include "broker/coordinator/record_batches.h"
#include "broker/coordinator/types.h"
#include "broker/coordinator/uncommitted_batches.h"
#include "common/base/types/ids.h"

namespace conclave::coordinator {

struct RuntimeOptions {
  Kind kind;
  BrokerId self;
  // A call that is not finished after this time fails with REQUEST_TIMED_OUT.
  Duration request_timeout;
  size_t max_waiting_requests = 0;
};

// The part that all coordinators have in common: loading, appends and their undoing, replies after
// the commit, reads after a leadership check, timeouts, and the end of the leadership. A subclass
// adds the rules. One object serves one partition until it resigns; another may follow in the same
// leader epoch. It has no I/O, and is not thread-safe.
//
// `Types` has these members:
// - Image: the state. It can be copied, and has `void Apply(const Record&)`.
// - Reply: has the members `request`, `status` and `response`, in this order.
// - Action: a std::variant that includes Reply and the types of actions.h.
// - Deferred: a std::variant of the things to do after a commit. It includes Reply.
// - Read: describes a read. It has the member `request`.
template <class Types>
class CoordinatorRuntime : public Coordinator {
 public:
  using Image = typename Types::Image;
  using Reply = typename Types::Reply;
  using Action = typename Types::Action;

  // Sets the initial state, replayed from the records that earlier coordinators wrote below
  // `epoch_start`. The coordinator starts to serve when the high watermark has reached that offset.
  void Load(Image image, Offset epoch_start, Now now) {
    CHECK(state_ != State::kResigned && !epoch_start_);
    state_ = State::kLoading;
    batches_.Reset(std::move(image));
    epoch_start_ = epoch_start;
    HighWatermark(high_watermark_, now);
  }
  void LoadFailed(const absl::Status& why) final {
    CHECK(state_ != State::kResigned && !epoch_start_ && !why.ok());
    state_ = State::kFailed;
    load_failure_ = why;
  }

  void Appended(AppendTicket ticket, Offset end) final { batches_.Appended(ticket, end); }
  void AppendFailed(AppendTicket ticket, const absl::Status& why, Now now) final {
    DropAppendActions(ticket);
    OnUndone(ticket, batches_.Undo(ticket), why, now);
  }
  void HighWatermark(Offset high_watermark, Now now) final {
    high_watermark_ = std::max(high_watermark_, high_watermark);
    if (state_ == State::kLoading && epoch_start_ && high_watermark_ >= *epoch_start_) {
      state_ = State::kServing;
      OnActivated(now);
    }
    while (auto batch = batches_.TakeCommitted(high_watermark_)) {
      for (Deferred& deferred : batch->then) Execute(std::move(deferred), now);
      OnCommitted(batch->ticket, now);
    }
  }
  void OutcomeUnknown(const absl::Status& why) final {
    for (const auto& batch : batches_.batches()) {
      for (const Deferred& deferred : batch.then) {
        if (const auto* reply = std::get_if<Reply>(&deferred)) Refuse(reply->request, why);
      }
    }
  }

  void LeadershipConfirmed(ReadRound round) final {
    for (Read& read : rounds_.Finish(round)) confirmed_.push_back(std::move(read));
    StartRound();
  }
  void LeadershipNotConfirmed(ReadRound round, const absl::Status& why) final {
    for (const Read& read : rounds_.Finish(round)) Refuse(read.request, why);
    StartRound();
  }

  void Tick(Now now) final {
    if (!IsServing()) return;
    for (const RequestId request : requests_.Expired(now.mono)) {
      Refuse(request, TimedOut(options_.kind));
    }
    next_deadline_ = requests_.NextDeadline();
    OnTick(now);
  }
  MonotonicTime NextDeadline() const final { return next_deadline_; }

  void Resign(const v1::NodeHint& hint) final {
    if (std::exchange(state_, State::kResigned) == State::kResigned) return;
    hint_ = hint;
    const absl::Status moved = CheckServing();
    OnResigned(moved);
    for (auto& batch : batches_.Reset(Image())) {
      const absl::Status why = batch.end ? MovedAfterAppend(options_.kind, hint) : moved;
      for (Deferred& deferred : batch.then) Fail(std::move(deferred), why, Now());
    }
    for (const RequestId request : requests_.All()) Refuse(request, moved);
    DropAppendActions(AppendTicket());
    rounds_.Clear();
    confirmed_.clear();
    next_deadline_ = MonotonicTime::Never();
  }

  // Returns the next actions to execute, in order. Call this until it returns none. It answers only
  // one read at a time, so that the driver can account for the memory of each response before the
  // next is built.
  std::vector<Action> TakeActions() {
    while (actions_.empty() && !confirmed_.empty()) {
      OnRead(confirmed_.front());
      confirmed_.pop_front();
    }
    return std::exchange(actions_, {});
  }

  bool IsServing() const { return state_ == State::kServing; }
  // Returns the error for calls while the coordinator is not serving.
  absl::Status CheckServing() const {
    if (state_ == State::kServing) return absl::OkStatus();
    if (state_ == State::kLoading) return StillLoading(options_.kind, options_.self);
    return state_ == State::kFailed ? load_failure_ : Moved(options_.kind, options_.self, hint_);
  }
  const Image& committed() const { return batches_.committed(); }
  // The state after all records, including those that are not committed yet.
  const Image& speculative() const { return batches_.speculative(); }

 protected:
  using Deferred = typename Types::Deferred;
  using Read = typename Types::Read;

  explicit CoordinatorRuntime(const RuntimeOptions& options) : options_(options) {}

  // --- The rules, which the subclass implements ---

  // The coordinator starts to serve.
  virtual void OnActivated(Now now) = 0;
  // Execute() runs an action, such as a reply, after the records that it waited for are committed.
  // Fail() is called instead if the coordinator stops waiting for the commit.
  virtual void Execute(Deferred deferred, Now now) = 0;
  virtual void Fail(Deferred deferred, const absl::Status& why, Now now) = 0;
  // Returns the size of a response that waits for a commit. The limit for uncommitted bytes
  // includes this size.
  virtual size_t BytesOf(const Deferred& /*deferred*/) const { return 0; }
  // Called when a batch is committed, after Execute() has run its deferred actions.
  virtual void OnCommitted(AppendTicket /*ticket*/, Now /*now*/) {}
  // Called after the append `ticket` and all later appends have failed, and their changes in memory
  // have been rolled back. The subclass must pass each element of `undone` to Fail().
  virtual void OnUndone(AppendTicket ticket, std::vector<Deferred> undone, const absl::Status& why,
                        Now now) = 0;
  // Answers `read` from the committed state. Called after the replicas have confirmed that this
  // broker is still the leader.
  virtual void OnRead(const Read& read) = 0;
  // Called when the timer fires. The subclass must call ScheduleTick() again for its remaining
  // deadlines.
  virtual void OnTick(Now now) = 0;
  // Called when the coordinator resigns, before it answers the waiting calls with errors.
  virtual void OnResigned(const absl::Status& why) = 0;

  // --- Services for the subclass ---

  // Registers a call. Returns false if the coordinator has refused the call and has answered it. A
  // registered call gets an error at its timeout, or when the coordinator resigns.
  bool AcceptRequest(RequestId request, Now now) {
    absl::Status refused = CheckServing();
    if (refused.ok() && requests_.size() >= options_.max_waiting_requests)
      refused = TooManyRequests(options_.max_waiting_requests);
    if (refused.ok() && IsBacklogged()) refused = TooManyUncommittedBytes();
    if (!refused.ok()) {
      AddAction(Reply{request, std::move(refused), {}});
      return false;
    }
    requests_.Add(request, now.mono + options_.request_timeout);
    ScheduleTick(now.mono + options_.request_timeout);
    return true;
  }
  bool IsBacklogged() const { return batches_.bytes() > kMaxUncommittedBytes; }
  bool IsWaiting(RequestId request) const { return requests_.Contains(request); }
  // Hold() stops the timeout of a call, and Release() starts it again.
  void Hold(RequestId request) { requests_.Hold(request); }
  void Release(RequestId request, Now now) {
    const MonotonicTime deadline = now.mono + options_.request_timeout;
    if (requests_.Release(request, deadline)) ScheduleTick(deadline);
  }
  // Answer() and Refuse() reply to a registered call. They do nothing if it already has a reply.
  void Answer(Reply reply) {
    if (requests_.Remove(reply.request)) AddAction(std::move(reply));
  }
  void Refuse(RequestId request, const absl::Status& why) { Answer({request, why, {}}); }

  // Returns the state that includes uncommitted records. Apply new records to it, and then pass
  // them to Commit().
  Image& mutable_speculative() { return batches_.mutable_speculative(); }
  // Appends `records` to the log, as one batch if they fit. Returns the id of the last append;
  // nullopt if `records` is empty. The actions in `then` run when all records so far are committed.
  std::optional<AppendTicket> Commit(std::vector<Record> records, std::vector<Deferred> then,
                                     Now now) {
    std::optional<AppendTicket> ticket;
    for (std::vector<Record>& batch : SplitIntoBatches(std::move(records))) {
      ticket = batches_.Add(batch);
      AddAction(Append{*ticket, std::move(batch)});
    }
    for (Deferred& deferred : then) Defer(std::move(deferred), now);
    return ticket;
  }
  void Defer(Deferred deferred, Now now) {
    if (batches_.batches().empty()) return Execute(std::move(deferred), now);
    const size_t bytes = BytesOf(deferred);
    batches_.Defer(std::move(deferred), bytes);
  }

  // Passes the read to OnRead() after the replicas have confirmed that this broker is still the
  // leader. AcceptRequest() must have accepted the read's request.
  void StartRead(Read read) {
    rounds_.Add(std::move(read));
    StartRound();
  }

  // Requests a call of OnTick() at this time or earlier.
  void ScheduleTick(MonotonicTime at) { next_deadline_ = std::min(next_deadline_, at); }
  void AddAction(Action action) { actions_.push_back(std::move(action)); }

 private:
  enum class State { kLoading, kFailed, kServing, kResigned };

  void StartRound() {
    if (const auto round = rounds_.Start()) AddAction(ConfirmLeadership{*round});
  }
  void DropAppendActions(AppendTicket from) {
    std::erase_if(actions_, [from](const Action& action) {
      const auto* append = std::get_if<Append>(&action);
      return append != nullptr && append->ticket >= from;
    });
  }

  const RuntimeOptions options_;
  State state_ = State::kLoading;
  absl::Status load_failure_;
  v1::NodeHint hint_;
  std::optional<Offset> epoch_start_;
  Offset high_watermark_;
  UncommittedBatches<Image, Deferred> batches_;
  PendingRequestTracker requests_;
  LinearizableReadQueue<Read> rounds_;
  std::deque<Read> confirmed_;
  MonotonicTime next_deadline_ = MonotonicTime::Never();
  std::vector<Action> actions_;
};

}  // namespace conclave::coordinator

#endif  // CONCLAVE_BROKER_COORDINATOR_COORDINATOR_RUNTIME_H_
