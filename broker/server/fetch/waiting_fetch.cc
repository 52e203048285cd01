#include "broker/server/fetch/waiting_fetch.h"

#include <algorithm>
#include <utility>

#include "broker/server/services/request_limits.h"

namespace conclave::broker {

namespace {

constexpr int32_t kDefaultMaxWaitMs = 500;
constexpr Duration kLongestWait = Duration::Seconds(5 * 60);

}  // namespace

WaitingFetch::WaitingFetch(const FetchContext& context, v1::FetchRequest request,
                           const RequestContext& caller, size_t& first_partition,
                           Responder<fetch_methods::FetchResponse> respond,
                           std::function<void()> on_finished)
    : executor_(context.executor),
      collector_(context, std::move(request), caller.peer, first_partition, [this] { Advance(); }),
      first_partition_(first_partition),
      respond_(std::move(respond)),
      on_finished_(std::move(on_finished)) {
  const MonotonicTime now = executor_.clock().Now();
  const int32_t wait_ms = collector_.request().max_wait_ms();
  const Duration time_left = std::min(now + kLongestWait + kDeadlineMargin, caller.deadline) - now;
  // With the whole margin, a client whose deadlines are short would never get records from files.
  deadline_ = now + time_left - std::min(kDeadlineMargin, time_left / 10);
  end_of_wait_ = now + std::min(time_left - kDeadlineMargin,
                                Duration::Milliseconds(wait_ms <= 0 ? kDefaultMaxWaitMs : wait_ms));
}

WaitingFetch::~WaitingFetch() {
  if (timer_) executor_.Cancel(*timer_);
}

void WaitingFetch::Advance() {
  collector_.Step();
  const auto min_bytes = static_cast<size_t>(std::max(collector_.request().min_bytes(), 1));
  if (collector_.bytes() >= min_bytes || collector_.IsFull() || collector_.has_error()) {
    is_ending_ = true;
  }
  if (is_ending_) collector_.IgnoreNewRecords();
  if (is_ending_ && collector_.IsIdle()) return Respond();
  if (!timer_) SetTimer(is_ending_ ? deadline_ : end_of_wait_);
}

void WaitingFetch::SetTimer(MonotonicTime when) {
  timer_ = executor_.PostAt(when, [this] {
    timer_.reset();
    OnTimer();
  });
}

void WaitingFetch::OnTimer() {
  if (executor_.clock().Now() >= deadline_) return Respond();
  is_ending_ = true;
  Advance();
}

void WaitingFetch::Respond() {
  first_partition_ = collector_.FirstLeftOut().value_or(0);
  fetch_methods::FetchResponse response;
  // The response contains the errors of the partitions.
  collector_.Take(/*all=*/true, response).IgnoreError();
  respond_(std::move(response));
  std::exchange(on_finished_, nullptr)();
}

}  // namespace conclave::broker
