#include "broker/server/process/broker_threads.h"

#include <glog/logging.h>
#include <sched.h>
#include <sys/resource.h>

#include <algorithm>
#include <atomic>
#include <memory>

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
  bucket_ = &Add("bucket");
  links_ = &Add("links");
  forwarding_ = &Add("forwarding");
  for (int i = 0; i < plan_.network; ++i)
    kafka_.push_back(&Add(absl::StrCat("kafka-", i), /*takes_lent_threads=*/true));
  for (int i = 0; plan_.TotalShards() > 1 && i < plan_.network; ++i)
    setup_.routers.push_back(&Add(absl::StrCat("router-", i), /*takes_lent_threads=*/true));
  auto shards = plan_.shards.begin();
  for (const DirectoryClaim& claim : directories) {
    if (!claim.identity.ok()) {
      setup_.directories.push_back({claim.path, claim.identity.status()});
      continue;
    }
    const int count = *shards++;
    const ThreadPlan::IoThreads io_threads = ThreadPlan::IoThreadsFor(config, count);
    DirectorySetup setup{claim.path, claim.identity->directory_id, claim.fs.get(),
                         &syncs_.emplace_back(io_threads.syncs)};
    setup.total_bytes = claim.total_bytes;
    setup.file_system = claim.file_system;
    setup.shards = AddShards(count, io_threads);
    setup_.directories.push_back(std::move(setup));
  }
}

ThreadExecutor& BrokerThreads::Add(const std::string& name, bool takes_lent_threads) {
  return executors_.emplace_back(
      clock_, ThreadExecutor::Options{.name = name, .takes_lent_threads = takes_lent_threads});
}

std::vector<Executor*> BrokerThreads::AddIoThreads(const std::string& name, int count) {
  std::vector<Executor*> added;
  for (int i = 0; i < count; ++i)
    added.push_back(&Add(absl::StrCat(name, "-", io_threads_[name]++)));
  return added;
}

std::vector<ShardExecutors> BrokerThreads::AddShards(int count,
                                                     const ThreadPlan::IoThreads& io_threads) {
  const auto background = AddIoThreads("background", io_threads.background);
  const auto appends = AddIoThreads("files-append", io_threads.file_thread_sets);
  const auto removals = AddIoThreads("files-remove", io_threads.file_thread_sets);
  const auto other_changes = AddIoThreads("files-other", io_threads.file_thread_sets);
  const auto compressors = AddIoThreads("compress", io_threads.compressors);
  const auto urgent_readers = AddIoThreads("read-urgent", io_threads.urgent_readers);
  std::vector<Executor*> readers = AddIoThreads("read", io_threads.readers);
  for (Executor* reader : readers) reader->Post(LowerThreadPriority);
  const auto group_has_lent_thread = count > 1 ? std::make_shared<std::atomic<bool>>() : nullptr;
  std::vector<ShardExecutors> shards;
  for (size_t i = 0; i < static_cast<size_t>(count); ++i) {
    const auto one_of = [i](const std::vector<Executor*>& all) { return all[i % all.size()]; };
    // With several directories, no shard runs on a network thread. A disk that hangs would block
    // that thread, and with it the requests for the other disks.
    ThreadExecutor& own = executors_.emplace_back(
        clock_, ThreadExecutor::Options{.name = absl::StrCat("shard-", shards_.size()),
                                        .takes_lent_threads = plan_.shards.size() == 1,
                                        .group_has_lent_thread = group_has_lent_thread});
    shards_.push_back(&own);
    ShardExecutors& shard = shards.emplace_back(
        ShardExecutors{&own,
                       one_of(background),
                       {one_of(urgent_readers)},
                       {one_of(appends), one_of(removals), one_of(other_changes)},
                       one_of(compressors)});
    // A busy shard can use all reader threads. Each shard prefers a different one.
    shard.readers.insert(shard.readers.end(), readers.begin(), readers.end());
    std::rotate(readers.begin(), readers.begin() + 1, readers.end());
  }
  return shards;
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
