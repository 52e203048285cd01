#include "broker/server/fetch/long_poll_wait.h"

#include <algorithm>
#include <utility>

#include "broker/server/services/request_limits.h"
#include "common/network/rpc/request_account.h"

namespace conclave::broker {
namespace {

constexpr int32_t kDefaultMaxWaitMs = 500;
// Decoded records are copies, so a waiting fetch must not collect many of them.
constexpr int32_t kMostAwaitedDecodedBytes = 64 << 10;
constexpr Duration kLongestWait = Duration::Seconds(5 * 60);

}  // namespace

LongPollWait::LongPollWait(Executor& executor, const v1::FetchRequest& request,
                           const RequestContext& caller, std::function<void()> on_ready)
    : executor_(executor),
      min_bytes_(static_cast<size_t>(std::clamp(
          request.min_bytes(), 1, request.decode() ? kMostAwaitedDecodedBytes : INT32_MAX))),
      account_(AccountOf(caller)),
      on_ready_(std::move(on_ready)),
      joint_wait_(caller.joint_wait) {
  const MonotonicTime now = executor_.clock().Now();
  const int32_t wait_ms = request.max_wait_ms();
  const Duration time_left = std::min(now + kLongestWait + kDeadlineMargin, caller.deadline) - now;
  // With the whole margin, a client whose deadlines are short would never get records from files.
  deadline_ = now + time_left - std::min(kDeadlineMargin, time_left / 10);
  end_of_wait_ = now + std::min(time_left - kDeadlineMargin,
                                Duration::Milliseconds(wait_ms <= 0 ? kDefaultMaxWaitMs : wait_ms));
}

LongPollWait::~LongPollWait() {
  if (timer_) executor_.Cancel(*timer_);
}

size_t LongPollWait::ShareBytes(FetchCollector& collector) {
  if (joint_wait_ == nullptr) return collector.bytes();
  if (!std::exchange(is_watching_, true)) {
    const auto end = lifetime_.Guard([this, &collector] {
      if (!std::exchange(is_ending_, true)) Advance(collector);
    });
    joint_wait_->Watch([&executor = executor_, end] { executor.Post(end); });
  }
  const auto before = static_cast<int64_t>(std::exchange(shared_bytes_, collector.bytes()));
  return joint_wait_->AddBytes(static_cast<int64_t>(shared_bytes_) - before);
}

bool LongPollWait::ReserveMemory(const FetchCollector& collector) {
  memory_.reset();
  if (collector.bytes() == 0) return true;
  memory_ = collector.context().budget.waiting_fetches().Reserve(account_, collector.bytes());
  return memory_ != nullptr;
}

void LongPollWait::Advance(FetchCollector& collector) {
  executor_.CheckCurrent();
  collector.Step();
  if (ShareBytes(collector) >= min_bytes_ || collector.IsFull() || collector.has_full_partition() ||
      !ReserveMemory(collector)) {
    is_ending_ = true;
  }
  if (is_ending_ && joint_wait_ != nullptr) joint_wait_->End();
  if (is_ending_) collector.IgnoreNewRecords();
  if (is_ending_ && collector.IsIdle()) return std::exchange(on_ready_, nullptr)();
  if (timer_) return;
  timer_ = executor_.PostAt(is_ending_ ? deadline_ : end_of_wait_, [this, &collector] {
    timer_.reset();
    OnTimer(collector);
  });
}

void LongPollWait::OnTimer(FetchCollector& collector) {
  if (executor_.clock().Now() >= deadline_) return std::exchange(on_ready_, nullptr)();
  is_ending_ = true;
  Advance(collector);
}

}  // namespace conclave::broker
