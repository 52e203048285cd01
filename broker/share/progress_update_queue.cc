#include "broker/share/progress_update_queue.h"

#include "glog/logging.h"

namespace conclave::share {

using Outcome = AcknowledgementResult::Outcome;

UpdateNumber ProgressUpdateQueue::RequestUpdate() { return requested_ = started_ + 1; }

std::optional<UpdateNumber> ProgressUpdateQueue::Start(MonotonicTime now) {
  if (stored_ < started_ || requested_ == started_) return std::nullopt;
  CHECK_EQ(requested_, started_ + 1);
  start_time_ = now;
  return ++started_;
}

void ProgressUpdateQueue::Stored(UpdateNumber number) {
  if (number != started_) return;
  stored_ = number;
  while (!waiting_.empty() && IsStored(waiting_.front().update)) AnswerOldest(Outcome::kConfirmed);
}

bool ProgressUpdateQueue::IsStalled(MonotonicTime now) const {
  return stored_ < started_ && now >= start_time_ + kTimeout;
}

void ProgressUpdateQueue::ConfirmAfterNextUpdate(RequestId request, MonotonicTime now) {
  waiting_.push_back({request, RequestUpdate(), now + kTimeout});
}

void ProgressUpdateQueue::Answer(RequestId request, Outcome outcome) {
  results_.push_back({request, outcome});
}

void ProgressUpdateQueue::Close() {
  while (!waiting_.empty()) AnswerOldest(Outcome::kClosed);
}

void ProgressUpdateQueue::Tick(MonotonicTime now) {
  while (!waiting_.empty() && waiting_.front().deadline <= now) AnswerOldest(Outcome::kTimedOut);
}

MonotonicTime ProgressUpdateQueue::NextDeadline() const {
  return waiting_.empty() ? MonotonicTime::Never() : waiting_.front().deadline;
}

void ProgressUpdateQueue::AnswerOldest(Outcome outcome) {
  Answer(waiting_.front().request, outcome);
  waiting_.pop_front();
}

}  // namespace conclave::share
