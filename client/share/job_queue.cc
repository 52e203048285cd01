#include "client/share/job_queue.h"

#include <algorithm>
#include <utility>

#include "common/base/random/backoff.h"

namespace conclave::client {
namespace {

// A full member keeps its credit for this time, so that short jobs need no further messages.
constexpr Duration kCreditGrace = Duration::Milliseconds(20);
constexpr Duration kHeadStart = Duration::Milliseconds(50);

constexpr int64_t kFailuresBeforePause = 10;
constexpr Backoff kFailurePause(Duration::Milliseconds(20), Duration::Seconds(1));
// After this time without a job that must run alone, the member's patience starts again.
constexpr Duration kPatienceMemory = Duration::Seconds(3600);

}  // namespace

void JobQueue::Add(Job job, MonotonicTime now) {
  if (head_start_end_ && passed_over_.front() == job.leader) head_start_end_ = now;
  if (!job.runs_alone) return waiting_.push_back({std::move(job), now});
  if (IsPaused(now) || now < refuses_until_) return refused_.push_back(std::move(job));
  if (now > refuses_until_ + patience_ + kPatienceMemory) patience_ = kFirstPatience;
  suspect_ = {std::move(job), now};
}

std::optional<Job> JobQueue::Start(MonotonicTime now) {
  if (is_draining_) return std::nullopt;
  if (suspect_ && running_.empty()) {
    waiting_.push_front(*std::exchange(suspect_, std::nullopt));
    runs_alone_ = true;
    patience_ = kFirstPatience;
  } else if (IsPaused(now) || is_busy() || waiting_.empty()) {
    return std::nullopt;
  }
  Job job = std::move(waiting_.front().job);
  waiting_.pop_front();
  running_.insert(job.id);
  last_start_ = now;
  return job;
}

bool JobQueue::Finish(JobId id, const JobOutcome& outcome, MonotonicTime now) {
  if (running_.erase(id) == 0) return false;
  is_stalled_ = runs_alone_ = false;
  if (outcome.type() == v1::ACKNOWLEDGE_TYPE_ACCEPT) {
    failures_ = 0;
    paused_until_ = now;
  } else if (outcome.type() == v1::ACKNOWLEDGE_TYPE_RELEASE && !outcome.error().empty() &&
             ++failures_ > kFailuresBeforePause) {
    paused_until_ = now + kFailurePause.After(failures_ - kFailuresBeforePause);
  }
  return true;
}

JobOutcome JobQueue::ReturnOf(const Job& job, MonotonicTime now) const {
  return job.runs_alone && now < refuses_until_ ? JobOutcome::Return(refuses_until_ - now)
                                                : JobOutcome::Return();
}

std::vector<Job> JobQueue::TakeSurplus(MonotonicTime now) {
  if (head_start_end_ && now >= *head_start_end_) {
    passed_over_.pop_front();
    head_start_end_.reset();
  }
  is_stalled_ = is_stalled_ || is_draining_ || now >= StallsAt();
  std::vector<Job> surplus = std::exchange(refused_, {});
  if (suspect_ && (is_draining_ || now >= suspect_->since + patience_)) {
    surplus.push_back(std::move(std::exchange(suspect_, std::nullopt)->job));
    refuses_until_ = now + std::exchange(patience_, patience_ * 2);
  }
  if (!is_stalled_ && !IsPaused(now)) {
    if (!head_start_end_ && !passed_over_.empty() && Room() > 0) head_start_end_ = now + kHeadStart;
    return surplus;
  }
  for (auto& [job, since] : waiting_) {
    if (std::ranges::count(passed_over_, job.leader) == 0) passed_over_.push_back(job.leader);
    surplus.push_back(std::move(job));
  }
  waiting_.clear();
  return surplus;
}

std::optional<int32_t> JobQueue::CreditFor(BrokerId leader, size_t leaders,
                                           MonotonicTime now) const {
  if (is_stalled_ || IsPaused(now) || (Room() == 0 && now >= last_start_ + kCreditGrace))
    return std::nullopt;
  if (head_start_end_ && leader != passed_over_.front()) return 0;
  return static_cast<int32_t>((Room() + leaders - 1) / leaders);
}

MonotonicTime JobQueue::NextDeadline(MonotonicTime now) const {
  if (suspect_) return suspect_->since + patience_;
  if (now < paused_until_) return paused_until_;
  if (is_stalled_ || runs_alone_) return MonotonicTime::Never();
  const MonotonicTime next = std::min(StallsAt(), head_start_end_.value_or(MonotonicTime::Never()));
  const MonotonicTime grace_end = last_start_ + kCreditGrace;
  return Room() == 0 && grace_end > now ? std::min(next, grace_end) : next;
}

size_t JobQueue::Room() const {
  const size_t capacity = concurrency_ + prefetch_;
  return capacity - std::min(capacity, running_.size() + waiting_.size());
}

MonotonicTime JobQueue::StallsAt() const {
  if (!is_busy()) return MonotonicTime::Never();
  return (waiting_.empty() ? last_start_ : std::min(last_start_, waiting_.front().since)) +
         max_wait_;
}

}  // namespace conclave::client
