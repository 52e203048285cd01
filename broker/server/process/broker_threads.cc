#include "broker/server/process/broker_threads.h"

#include <glog/logging.h>
#include <sched.h>
#include <sys/resource.h>

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "broker/server/metrics/directory_metrics.h"
#include "common/base/process/cpu_count.h"

namespace conclave::broker {
namespace {

// Lets other threads go first while the processors are busy. The thread still gets about a tenth of
// the time that one of them gets. If the kernel refuses this, the thread keeps its priority.
void LowerThreadPriority() {
  const sched_param none = {};
  const bool is_lowered = sched_setscheduler(0, SCHED_BATCH, &none) == 0 &&
                          setpriority(PRIO_PROCESS, 0, getpriority(PRIO_PROCESS, 0) + 10) == 0;
  PLOG_IF(WARNING, !is_lowered) << "cannot lower the priority of a thread that reads old records";
}

int CountOnline(const std::vector<DirectoryClaim>& directories) {
  return static_cast<int>(
      std::ranges::count_if(directories, [](const auto& each) { return each.identity.ok(); }));
}

}  // namespace

BrokerThreads::BrokerThreads(const BrokerConfig& config,
                             const std::vector<DirectoryClaim>& directories, const Clock& clock)
    : clock_(clock), plan_(ThreadPlan::For(config, CountOnline(directories), UsableCpus())) {
  // Heartbeats must go on while a shard waits for its disk.
  executors_.emplace_back(
      clock_, ThreadExecutor::Options{
                  .name = "broker", .takes_lent_threads = true, .keeps_own_thread = true});
  for (int i = 0; i < plan_.network; ++i)
    kafka_.push_back(&Add(absl::StrCat("kafka-", i), /*takes_lent_threads=*/true));
  for (int i = 0; plan_.TotalShards() > 1 && i < plan_.TotalShards(); ++i)
    setup_.routers.push_back(&Add(absl::StrCat("router-", i), /*takes_lent_threads=*/true));
  auto shards = plan_.shards.begin();
  for (const DirectoryClaim& claim : directories) {
    if (!claim.identity.ok()) {
      setup_.directories.push_back({claim.path, claim.identity.status()});
      continue;
    }
    const int count = *shards++;
    DirectorySetup setup{claim.path, claim.identity->directory_id, claim.fs.get(),
                         &syncs_.emplace_back(std::max(config.sync_threads, count))};
    setup.total_bytes = claim.total_bytes;
    setup.file_system = claim.file_system;
    for (int i = 0; i < count; ++i)
      setup.shards.push_back(AddShard(std::max(config.read_threads / count, 2)));
    setup_.directories.push_back(std::move(setup));
  }
}

ThreadExecutor& BrokerThreads::Add(const std::string& name, bool takes_lent_threads) {
  return executors_.emplace_back(
      clock_, ThreadExecutor::Options{.name = name, .takes_lent_threads = takes_lent_threads});
}

ShardExecutors BrokerThreads::AddShard(int readers) {
  const size_t number = shards_.size();
  // A network thread may run the tasks of a shard only if there is no other shard. Otherwise it
  // would delay the requests for the other shards.
  ThreadExecutor& partitions = Add(absl::StrCat("shard-", number), plan_.TotalShards() == 1);
  shards_.push_back(&partitions);
  ShardExecutors shard{
      &partitions,
      &Add(absl::StrCat("background-", number)),
      {},
      {&Add(absl::StrCat("files-append-", number)), &Add(absl::StrCat("files-remove-", number)),
       &Add(absl::StrCat("files-other-", number))},
      &Add(absl::StrCat("compress-", number))};
  for (int i = 0; i < readers; ++i) {
    shard.readers.push_back(&Add(absl::StrCat("read-", number, "-", i)));
    // The first thread serves reads for which producers wait.
    if (i > 0) shard.readers.back()->Post(LowerThreadPriority);
  }
  return shard;
}

void BrokerThreads::AddMetrics(MetricSamples& samples) const {
  for (size_t i = 0; i < shards_.size(); ++i)
    AddShardBusyTime(static_cast<int>(i), shards_[i]->busy_time(), samples);
}

void BrokerThreads::Stop() {
  for (ThreadExecutor& executor : executors_) executor.Stop();
  // If the broker stops during its recovery, these threads are still opening logs.
  syncs_.clear();
}

}  // namespace conclave::broker
