#ifndef CONCLAVE_BROKER_PARTITION_DISK_SYNC_POOL_H_
#define CONCLAVE_BROKER_PARTITION_DISK_SYNC_POOL_H_

#include <chrono>
#include <cstddef>
#include <deque>
#include <memory>
#include <thread>
#include <utility>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/functional/any_invocable.h"
#include "broker/partition/disk/journal_bypass_threshold.h"
#include "broker/partition/disk/journal_thread.h"
#include "broker/partition/disk/sync_batch.h"
#include "broker/partition/disk/sync_job.h"
#include "broker/partition/disk/sync_runner.h"
#include "common/base/executor/cond_var.h"
#include "common/base/executor/mutex.h"

namespace conclave::broker {

// Runs syncs and tasks on a few threads. Thread-safe.
//
// - Tasks start in the order in which they were added, and run in parallel.
// - Syncs run in batches; see SyncBatch. One thread takes all waiting syncs, and others help it if
//   there are many. Syncs that arrive meanwhile form the next batch. If a batch takes long, the
//   next one starts beside it.
// - Syncs that may use the broker's own journal go to JournalThread first. They join a batch only
// if the journal cannot replace them.
// - Syncs with low priority run one after the other, with pauses in which the disk serves other
// I/O.
class SyncPool : public SyncRunner {
 public:
  // A batch gets one more thread for every four syncs.
  static constexpr size_t kSyncsPerThread = 4;

  explicit SyncPool(int threads);
  // Waits for running work. Drops everything that has not started.
  ~SyncPool() override;

  void Run(std::vector<SyncJob> jobs) override;
  void RunTask(absl::AnyInvocable<void()> task) override;

 private:
  using Jobs = std::vector<SyncJob>;
  using Time = std::chrono::steady_clock::time_point;

  // The kinds of work, in the order in which a thread looks for them.
  enum class Next { kNothing, kBatch, kLowPriority, kTask, kHelp };

  void SyncSegments(Jobs jobs);
  void Work(int number);
  Next NextWork() const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  // Waits until there is work that may start, or until the pool stops.
  void AwaitWork() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  // These methods release the lock during disk I/O.
  void StartBatch() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void HelpBatch() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void WorkOn(std::shared_ptr<SyncBatch> batch) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  // Runs syncs with low priority. Puts the remaining syncs back into the queue if urgent syncs need
  // this thread.
  void RunLowPriority(Jobs jobs);
  bool IsThreadNeeded();

  JournalBypassThreshold journal_limit_{log::LogSync::kMaxJournaledBytes};
  Mutex mutex_;
  CondVar wake_;
  std::deque<absl::AnyInvocable<void()>> tasks_ ABSL_GUARDED_BY(mutex_);
  Jobs syncs_ ABSL_GUARDED_BY(mutex_);
  // The running batches of syncs that need more threads. A batch appears once for each thread that
  // it needs.
  std::deque<std::shared_ptr<SyncBatch>> help_wanted_ ABSL_GUARDED_BY(mutex_);
  // The number of threads that may still join a running batch. It starts two below the size of the
  // pool, so that helping cannot occupy all threads.
  int free_helpers_ ABSL_GUARDED_BY(mutex_);
  Jobs low_priority_ ABSL_GUARDED_BY(mutex_);
  bool low_priority_running_ ABSL_GUARDED_BY(mutex_) = false;
  int idle_threads_ ABSL_GUARDED_BY(mutex_) = 0;
  int running_batches_ ABSL_GUARDED_BY(mutex_) = 0;
  // The time from which the next batch of syncs may start, even if the previous batch is still
  // running.
  Time next_batch_at_ ABSL_GUARDED_BY(mutex_);
  // True if an idle thread waits for `next_batch_at_`.
  bool has_timed_waiter_ ABSL_GUARDED_BY(mutex_) = false;
  bool stopping_ ABSL_GUARDED_BY(mutex_) = false;
  std::vector<std::thread> threads_;
  // Declared last, because its thread uses the other members.
  JournalThread journal_{journal_limit_, [this](Jobs jobs) { SyncSegments(std::move(jobs)); }};
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_DISK_SYNC_POOL_H_
