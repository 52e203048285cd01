#include "broker/replication/log_end_history.h"

namespace conclave::replication {
namespace {

constexpr int kStepsInSpan = 64;

}  // namespace

LogEndHistory::LogEndHistory(Duration span, Offset end, MonotonicTime now) {
  SetSpan(span);
  steps_.push_back({now, end});
}

void LogEndHistory::SetSpan(Duration span) {
  step_ = span / kStepsInSpan;
  span_ = span;
}

void LogEndHistory::Append(Offset end, MonotonicTime now) {
  if (end <= steps_.back().end) return;
  // Appends within one step are treated as if they had happened at its beginning. A replica that
  // lacks the last record of the step therefore counts as current only until then.
  if (steps_.size() > 1 && now - steps_.back().since < step_) {
    steps_.back().end = end;
  } else {
    steps_.push_back({now, end});
  }
  // Steps that are much older than the span are no longer needed.
  while (steps_.size() > 2 && now - steps_[1].since > span_ * 2) steps_.pop_front();
}

MonotonicTime LogEndHistory::CurrentAt(Offset position, MonotonicTime now) const {
  if (position >= steps_.back().end) return now;
  // The replica was current until the log grew beyond `position`.
  for (size_t i = steps_.size() - 1; i > 0; --i) {
    if (position >= steps_[i - 1].end) return steps_[i].since;
  }
  return steps_.front().since;
}

}  // namespace conclave::replication
