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

int ThreadPlan::TotalShards() const { return std::accumulate(shards.begin(), shards.end(), 0); }

}  // namespace conclave::broker
