#include "client/share/job_queue.h"

#include <algorithm>
#include <utility>

namespace conclave::client {
namespace {

// A full member keeps its credit for this time, so that short jobs need no further messages.
constexpr Duration kCreditGrace = Duration::Milliseconds(20);
constexpr Duration kHeadStart = Duration::Milliseconds(50);

}  // namespace

void JobQueue::Add(Job job, MonotonicTime now) {
  if (head_start_end_ && passed_over_.front() == job.leader) head_start_end_ = now;
  waiting_.push_back({std::move(job), now});
}

std::optional<Job> JobQueue::Start(MonotonicTime now) {
  if (is_draining_ || is_busy() || waiting_.empty()) return std::nullopt;
  Job job = std::move(waiting_.front().job);
  waiting_.pop_front();
  running_[job.id] = job.leader;
  last_start_ = now;
  return job;
}

std::optional<BrokerId> JobQueue::Finish(JobId id) {
  const auto entry = running_.extract(id);
  if (entry.empty()) return std::nullopt;
  is_stalled_ = false;
  return entry.mapped();
}

std::vector<Job> JobQueue::TakeSurplus(MonotonicTime now) {
  if (head_start_end_ && now >= *head_start_end_) {
    passed_over_.pop_front();
    head_start_end_.reset();
  }
  is_stalled_ = is_stalled_ || is_draining_ || now >= StallsAt();
  if (!is_stalled_) {
    if (!head_start_end_ && !passed_over_.empty() && Room() > 0) head_start_end_ = now + kHeadStart;
    return {};
  }
  std::vector<Job> surplus;
  for (auto& [job, since] : waiting_) {
    if (std::ranges::count(passed_over_, job.leader) == 0) passed_over_.push_back(job.leader);
    surplus.push_back(std::move(job));
  }
  waiting_.clear();
  return surplus;
}

std::optional<int32_t> JobQueue::CreditFor(BrokerId leader, size_t leaders,
                                           MonotonicTime now) const {
  if (is_stalled_ || (Room() == 0 && now >= last_start_ + kCreditGrace)) return std::nullopt;
  if (head_start_end_ && leader != passed_over_.front()) return 0;
  return static_cast<int32_t>((Room() + leaders - 1) / leaders);
}

MonotonicTime JobQueue::NextDeadline(MonotonicTime now) const {
  if (is_stalled_) return MonotonicTime::Never();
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
