#include "broker/share/update_queue.h"

namespace conclave::share {

using Outcome = AcknowledgementResult::Outcome;

UpdateNumber UpdateQueue::RequestUpdate() { return requested_ = started_ + 1; }

std::optional<UpdateNumber> UpdateQueue::Start(MonotonicTime now) {
  if (stored_ < started_ || requested_ == started_) return std::nullopt;
  start_time_ = now;
  return ++started_;
}

void UpdateQueue::Stored(UpdateNumber number) {
  if (number != started_) return;
  stored_ = number;
  while (!waiting_.empty() && IsStored(waiting_.front().update)) AnswerOldest(Outcome::kConfirmed);
}

bool UpdateQueue::IsStalled(MonotonicTime now) const {
  return stored_ < started_ && now >= start_time_ + kTimeout;
}

void UpdateQueue::ConfirmAfterNextUpdate(RequestId request, MonotonicTime now) {
  waiting_.push_back({request, RequestUpdate(), now + kTimeout});
}

void UpdateQueue::Answer(RequestId request, Outcome outcome) {
  results_.push_back({request, outcome});
}

void UpdateQueue::Close() {
  while (!waiting_.empty()) AnswerOldest(Outcome::kClosed);
}

void UpdateQueue::Tick(MonotonicTime now) {
  while (!waiting_.empty() && waiting_.front().deadline <= now) AnswerOldest(Outcome::kTimedOut);
}

MonotonicTime UpdateQueue::NextDeadline() const {
  return waiting_.empty() ? MonotonicTime::Never() : waiting_.front().deadline;
}

void UpdateQueue::AnswerOldest(Outcome outcome) {
  Answer(waiting_.front().request, outcome);
  waiting_.pop_front();
}

}  // namespace conclave::share
