#ifndef CONCLAVE_COMMON_NETWORK_RPC_GUARDED_STREAM_H_
#define CONCLAVE_COMMON_NETWORK_RPC_GUARDED_STREAM_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <utility>

#include "absl/status/status.h"
#include "common/base/budget/fair_budget.h"
#include "common/base/executor/executor.h"
#include "common/network/rpc/call_guard.h"
#include "common/network/rpc/client.h"
#include "common/network/rpc/guarded_message.h"
#include "common/network/rpc/quota_backlog.h"
#include "common/network/rpc/request_context.h"
#include "common/network/rpc/server_stream.h"

namespace conclave {

// Enforces permissions and quotas on a stream. It authorizes each message of the client, and closes
// the stream when the login expires or is revoked. It throttles a producer by pausing reads. It
// throttles a consumer by reporting pending bytes, so that the sender waits for OnDrained().
// Other streams may have used up the quota meanwhile, so records can also wait in a QuotaBacklog.
//
// Not thread-safe; use it on the executor of the operation.
template <class In, class Out>
class GuardedStream : public TypedServerStream<In, Out>, private MessageHandler<In> {
 public:
  // `context` is the context of `stream`, and must have a guard. `memory` is for the backlog.
  GuardedStream(std::unique_ptr<TypedServerStream<In, Out>> stream, RequestContext context,
                v1::QuotaKind quota, std::optional<FairBudget> memory, Executor& executor)
      : stream_(std::move(stream)),
        context_(std::move(context)),
        guard_(*context_.guard),
        quota_(quota),
        executor_(executor),
        backlog_(context_, std::move(memory), executor) {}
  ~GuardedStream() override {
    if (check_timer_) executor_.Cancel(*check_timer_);
    if (throttle_timer_) executor_.Cancel(*throttle_timer_);
  }

  void Start(MessageHandler<In>* handler) override {
    handler_ = handler;
    if (guard_.CanBeRevoked()) CheckLater();
    Throttle();
    stream_->Start(this);
  }
  void Send(const Out& message) override {
    if (is_refused_) return;
    if (quota_ == v1::QUOTA_KIND_FETCH && backlog_.MustWait())
      return Hold(QuotaBytesOf(message), [this, copy = Out(message)] { SendNow(copy); });
    SendNow(message);
    if (quota_ != v1::QUOTA_KIND_FETCH) return;
    ChargeFor(message, guard_);
    Throttle();
  }
  void Finish(absl::Status status) override {
    // The client still gets the waiting responses, but nobody would answer its waiting requests.
    if (quota_ != v1::QUOTA_KIND_FETCH) backlog_.Clear();
    backlog_.RunInOrder([this, status = std::move(status)] { stream_->Finish(status); });
  }
  void SetReading(bool reading) override {
    wants_messages_ = reading;
    stream_->SetReading(reading && !throttle_timer_);
  }
  size_t pending_bytes() const override {
    return stream_->pending_bytes() + (throttle_timer_ && quota_ == v1::QUOTA_KIND_FETCH ? 1 : 0);
  }
  const RequestContext& context() const override { return context_; }

 private:
  static constexpr Duration kCheckInterval = Duration::Milliseconds(500);
  static constexpr Duration kBacklogCheckInterval = Duration::Milliseconds(10);

  void OnMessage(In message) override {
    if (is_refused_) return;
    guard_.CountRequest(ProtoOf(message), PayloadsOf(message));
    if (absl::Status allowed = guard_.CheckMessage(ProtoOf(message)); !allowed.ok()) {
      return Refuse(std::move(allowed));
    }
    FitToQuota(message, guard_);
    ChargeRequest();
    if (quota_ == v1::QUOTA_KIND_PRODUCE) {
      if (backlog_.MustWait()) {
        const size_t bytes = QuotaBytesOf(message);
        return Hold(bytes, [this, held = std::move(message)]() mutable {
          handler_->OnMessage(std::move(held));
        });
      }
      ChargeFor(message, guard_);
      Throttle();
    }
    handler_->OnMessage(std::move(message));
  }
  void OnHalfClose() override {
    if (quota_ != v1::QUOTA_KIND_PRODUCE) return handler_->OnHalfClose();
    backlog_.RunInOrder([this] { handler_->OnHalfClose(); });
  }
  void OnDrained() override {
    if (!throttle_timer_ || quota_ != v1::QUOTA_KIND_FETCH) handler_->OnDrained();
  }
  void OnClosed(absl::Status status) override {
    is_refused_ = true;
    backlog_.Clear();
    handler_->OnClosed(std::move(status));
  }

  void SendNow(const Out& message) {
    stream_->Send(message);
    guard_.CountResponse(ProtoOf(message), PayloadsOf(message));
  }

  void Hold(size_t bytes, Executor::Task pass) {
    if (absl::Status held = backlog_.Add(bytes, std::move(pass)); !held.ok())
      return Refuse(std::move(held));
    Throttle();
  }

  void Refuse(absl::Status why) {
    guard_.CountFailure();
    is_refused_ = true;
    backlog_.Clear();
    stream_->Finish(std::move(why));
  }

  // All streams recheck their permissions at the same times, so that their executor wakes only once
  // for all of them.
  void CheckLater() {
    const int64_t interval = kCheckInterval.nanoseconds();
    const int64_t next = (executor_.clock().Now().nanoseconds() / interval + 1) * interval;
    check_timer_ = executor_.PostAt(MonotonicTime::FromNanoseconds(next), [this] {
      if (is_refused_) return;
      if (absl::Status allowed = guard_.CheckCall(); !allowed.ok()) return Refuse(allowed);
      CheckLater();
      if (guard_.HaveAclsChanged()) handler_->OnAclsChanged();
    });
  }

  // Counts a message against the client's quota for requests. The quota pauses only produce and
  // fetch streams, because a member of a consumer group must always be able to send heartbeats.
  void ChargeRequest() {
    if (quota_ == v1::QUOTA_KIND_NONE || context_.is_kafka) return;
    const Duration pause = guard_.ChargeRequest();
    if (pause <= Duration()) return;
    paused_until_ = executor_.clock().Now() + pause;
    Throttle();
  }

  // Pauses the stream if its client is over the quota. A pause is short, because the quota may be
  // raised meanwhile.
  void Throttle() {
    if (throttle_timer_ || context_.is_kafka) return;
    Duration wait = guard_.ThrottleTime();
    if (paused_until_) wait = std::max(wait, *paused_until_ - executor_.clock().Now());
    if (!backlog_.empty()) wait = std::max(wait, kBacklogCheckInterval);
    if (wait <= Duration()) return;
    stream_->SetReading(false);
    throttle_timer_ = executor_.PostAfter(std::min(wait, kCheckInterval), [this] {
      throttle_timer_.reset();
      if (!is_refused_) Throttle();
      if (throttle_timer_) return;
      stream_->SetReading(wants_messages_);
      if (!is_refused_ && quota_ == v1::QUOTA_KIND_FETCH && stream_->pending_bytes() == 0) {
        handler_->OnDrained();
      }
    });
  }

  const std::unique_ptr<TypedServerStream<In, Out>> stream_;
  const RequestContext context_;
  CallGuard& guard_;
  const v1::QuotaKind quota_;
  Executor& executor_;
  // Holds requests of a produce stream, or responses of a fetch stream.
  QuotaBacklog backlog_;
  MessageHandler<In>* handler_ = nullptr;
  std::optional<TimerId> check_timer_;
  std::optional<TimerId> throttle_timer_;
  // The end of the last pause that the quota for requests has caused.
  std::optional<MonotonicTime> paused_until_;
  bool wants_messages_ = true;
  // True once the stream is refused or closed. Messages in both directions are then dropped.
  bool is_refused_ = false;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_RPC_GUARDED_STREAM_H_
