#ifndef CONCLAVE_BROKER_PARTITION_DISK_JOURNAL_THREAD_H_
#define CONCLAVE_BROKER_PARTITION_DISK_JOURNAL_THREAD_H_

#include <functional>
#include <thread>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "broker/partition/disk/journal_bypass_threshold.h"
#include "broker/partition/disk/sync_job.h"
#include "common/base/clock/system_clock.h"
#include "common/base/executor/cond_var.h"
#include "common/base/executor/mutex.h"

namespace conclave::broker {

// Writes the new records of logs to the journal. Records that arrive during one write are batched
// into the next write. The journal has a thread of its own, because every acknowledgement waits for
// it. Thread-safe.
class JournalThread {
 public:
  // `sync_segments` receives the jobs that cannot use the journal and must sync their segment
  // files; see LogSync::RunInJournal(). `limit` must outlive this object.
  JournalThread(JournalBypassThreshold& limit,
                std::function<void(std::vector<SyncJob>)> sync_segments)
      : limit_(limit), sync_segments_(std::move(sync_segments)), thread_([this] { Work(); }) {}
  // Waits for a running write. Drops everything that has not started.
  ~JournalThread();

  void Run(std::vector<SyncJob> jobs);

 private:
  void Work();
  void RunTogether(std::vector<SyncJob> jobs) const;

  const SystemClock clock_;
  JournalBypassThreshold& limit_;
  const std::function<void(std::vector<SyncJob>)> sync_segments_;
  Mutex mutex_;
  CondVar wake_;
  std::vector<SyncJob> waiting_ ABSL_GUARDED_BY(mutex_);
  bool is_idle_ ABSL_GUARDED_BY(mutex_) = false;
  bool is_stopping_ ABSL_GUARDED_BY(mutex_) = false;
  // Declared last, because it uses the other members.
  std::thread thread_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_PARTITION_DISK_JOURNAL_THREAD_H_
