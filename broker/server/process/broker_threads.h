#ifndef CONCLAVE_BROKER_SERVER_PROCESS_BROKER_THREADS_H_
#define CONCLAVE_BROKER_SERVER_PROCESS_BROKER_THREADS_H_

#include <deque>
#include <map>
#include <string>
#include <vector>

#include "broker/partition/disk/sync_pool.h"
#include "broker/server/process/directory_claims.h"
#include "broker/server/process/thread_plan.h"
#include "broker/server/shards/shard_set.h"
#include "common/base/clock/clock.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/thread_executor.h"
#include "common/base/metrics/metric_samples.h"

namespace conclave::broker {

// The threads of a broker's process. Call Stop() before anything that they use is destroyed.
class BrokerThreads {
 public:
  // `clock` and the file systems of the directories must outlive this object.
  BrokerThreads(const BrokerConfig& config, const std::vector<DirectoryClaim>& directories,
                const Clock& clock);

  const ThreadPlan& plan() const { return plan_; }
  Executor& node() { return executors_.front(); }
  Executor& bucket() { return *bucket_; }
  Executor& links() { return *links_; }
  Executor& forwarding() { return *forwarding_; }
  const std::vector<Executor*>& kafka() const { return kafka_; }
  const ShardSet::Setup& shards() const { return setup_; }

  // Adds the metrics of the threads. Thread-safe.
  void AddMetrics(MetricSamples& samples) const;
  // Waits for the running tasks, and drops the queued tasks.
  void Stop();

 private:
  ThreadExecutor& Add(const std::string& name, bool takes_lent_threads = false);
  // Starts `count` I/O threads for tasks that may block, such as disk I/O, and returns their
  // executors.
  std::vector<Executor*> AddIoThreads(const std::string& name, int count);
  std::vector<ShardExecutors> AddShards(int count, const ThreadPlan::IoThreads& io_threads);

  const Clock& clock_;
  const ThreadPlan plan_;
  std::deque<ThreadExecutor> executors_;
  // Declared after the executors, because the sync pools post tasks to the executors and must be
  // destroyed first.
  std::deque<SyncPool> syncs_;
  Executor* bucket_ = nullptr;
  Executor* links_ = nullptr;
  Executor* forwarding_ = nullptr;
  std::vector<Executor*> kafka_;
  // The number of I/O threads with each name.
  std::map<std::string, int> io_threads_;
  std::vector<const ThreadExecutor*> shards_;
  ShardSet::Setup setup_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_PROCESS_BROKER_THREADS_H_
