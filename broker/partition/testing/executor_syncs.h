#ifndef CONCLAVE_BROKER_PARTITION_TESTING_EXECUTOR_SYNCS_H_
#define CONCLAVE_BROKER_PARTITION_TESTING_EXECUTOR_SYNCS_H_

#include <memory>
#include <utility>
#include <vector>

#include "broker/partition/disk/sync_job.h"
#include "broker/partition/disk/sync_runner.h"

namespace conclave::broker {

// Runs all work as tasks of an executor. In simulations, the tasks of that executor take as long as
// the syncs of a disk. `disk` must outlive this object.
class ExecutorSyncs : public SyncRunner {
 public:
  explicit ExecutorSyncs(Executor& disk) : disk_(disk) {}

  void Run(std::vector<SyncJob> jobs) override {
    for (SyncJob& job : jobs) RunOne(std::move(job));
  }

  void RunTask(absl::AnyInvocable<void()> task) override { disk_.Post(std::move(task)); }

 private:
  void RunOne(SyncJob job) {
    if (!job.sync.may_use_journal()) return SyncSegments(disk_, std::move(job));
    for_journal_->push_back(std::move(job));
    // Later syncs share the same write.
    if (for_journal_->size() > 1) return;
    disk_.Post([disk = &disk_, waiting = for_journal_] {
      RunInJournal(*disk, std::exchange(*waiting, {}));
    });
  }

  static void SyncSegments(Executor& disk, SyncJob job) {
    disk.Post([job = std::move(job)]() mutable {
      job.result = job.sync.Run();
      Report(std::move(job));
    });
  }

  static void RunInJournal(Executor& disk, std::vector<SyncJob> jobs) {
    std::vector<log::LogSync*> syncs;
    for (SyncJob& job : jobs) syncs.push_back(&job.sync);
    const absl::Status result = log::LogSync::RunInJournal(syncs);
    for (SyncJob& job : jobs) {
      if (!job.sync.is_in_journal()) {
        SyncSegments(disk, std::move(job));
        continue;
      }
      job.result = result;
      Report(std::move(job));
    }
  }

  static void Report(SyncJob job) {
    Executor* const executor = job.executor;
    job.sync.set_finished_at(executor->clock().Now());
    executor->Post([job = std::move(job)]() mutable { job.done(job.sync, std::move(job.result)); });
  }

  Executor& disk_;
  const std::shared_ptr<std::vector<SyncJob>> for_journal_ =
      std::make_shared<std::vector<SyncJob>>();
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_TESTING_EXECUTOR_SYNCS_H_
