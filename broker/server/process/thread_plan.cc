#include "broker/server/process/thread_plan.h"

#include <algorithm>
#include <numeric>

namespace conclave::broker {

ThreadPlan ThreadPlan::For(const BrokerConfig& config, int directories, int cpus) {
  constexpr int kMostDefaultThreads = 64;
  constexpr int kMostNetworkThreads = 16;
  // The other CPUs are for the network, the syncs and the kernel.
  const int threads =
      config.threads > 0 ? config.threads : std::clamp(cpus * 3 / 4, 1, kMostDefaultThreads);
  ThreadPlan plan;
  for (int i = 0; i < directories; ++i)
    plan.shards.push_back(std::max(threads / directories + (i < threads % directories ? 1 : 0), 1));
  plan.network = std::clamp(threads / 2, 1, kMostNetworkThreads);
  return plan;
}

ThreadPlan::IoThreads ThreadPlan::IoThreadsFor(const BrokerConfig& config, int shards) {
  const auto one_for_every = [shards](int count) { return (shards + count - 1) / count; };
  const int all_readers = std::max(config.read_threads, one_for_every(2));
  // A shard uses only one thread for urgent reads, so more threads than shards would be idle.
  const int urgent_readers = std::clamp(all_readers / 4, 1, shards);
  return {.syncs = std::max(config.sync_threads, one_for_every(4)),
          .urgent_readers = urgent_readers,
          .readers = all_readers - urgent_readers,
          .file_thread_sets = one_for_every(8),
          .background = one_for_every(4),
          .compressors = one_for_every(2)};
}

int ThreadPlan::TotalShards() const { return std::accumulate(shards.begin(), shards.end(), 0); }

}  // namespace conclave::broker
