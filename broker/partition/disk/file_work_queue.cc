#include "broker/partition/disk/file_work_queue.h"

namespace conclave::broker {

void FileWorkQueue::Add(const PartitionId& id, Lane lane, Begin begin) {
  executor_.CheckCurrent();
  ++unfinished_;
  const auto number = static_cast<size_t>(lane);
  waiting_[number].push_back({id, number, std::move(begin)});
  if (!is_busy_[number]) StartJobsSoon();
}

void FileWorkQueue::StartJobsSoon() {
  if (std::exchange(is_scheduled_, true)) return;
  executor_.Post([this] {
    is_scheduled_ = false;
    for (size_t lane = 0; lane < kLanes; ++lane) StartJob(lane);
    if (IsIdle() && on_idle_) on_idle_();
  });
}

void FileWorkQueue::StartJob(size_t lane) {
  // Entries that `begin` adds wait for the next task.
  for (size_t left = waiting_[lane].size(); left > 0 && !is_busy_[lane]; --left) {
    Entry entry = std::move(waiting_[lane].front());
    waiting_[lane].pop_front();
    if (const auto running = running_.find(entry.id); running != running_.end()) {
      running->second.push_back(std::move(entry));
      continue;
    }
    std::optional<Job> job = entry.begin();
    if (!job) {
      --unfinished_;
      continue;
    }
    is_busy_[lane] = true;
    running_[entry.id];
    // These are two tasks, so that simulations let time pass between the work and its report.
    io_threads_[lane]->Post(std::move(job->work));
    io_threads_[lane]->Post(
        [this, executor = &executor_, id = entry.id, lane, done = std::move(job->done)]() mutable {
          executor->Post([this, id, lane, done = std::move(done)]() mutable {
            Finish(id, lane, std::move(done));
          });
        });
  }
}

void FileWorkQueue::Finish(const PartitionId& id, size_t lane, Executor::Task done) {
  std::vector<Entry> postponed = std::move(running_.extract(id).mapped());
  for (auto entry = postponed.rbegin(); entry != postponed.rend(); ++entry) {
    waiting_[entry->lane].push_front(std::move(*entry));
  }
  is_busy_[lane] = false;
  --unfinished_;
  // The postponed entries get their turn before those that `done` causes.
  StartJobsSoon();
  done();
}

}  // namespace conclave::broker
