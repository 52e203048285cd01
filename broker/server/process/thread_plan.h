#ifndef CONCLAVE_BROKER_SERVER_PROCESS_THREAD_PLAN_H_
#define CONCLAVE_BROKER_SERVER_PROCESS_THREAD_PLAN_H_

#include <vector>

#include "common/data/config/broker_config.h"

namespace conclave::broker {

// How many threads of each kind a broker has (docs/decisions/0052-shards-and-directories.md).
struct ThreadPlan {
  // The number of shards of each directory that is online.
  std::vector<int> shards;
  // The number of threads for gRPC. Kafka's protocol gets the same number of threads.
  int network = 1;

  // `cpus` is the number of CPUs that the broker may use.
  static ThreadPlan For(const BrokerConfig& config, int directories, int cpus);
  int TotalShards() const;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_PROCESS_THREAD_PLAN_H_
