#ifndef CONCLAVE_BROKER_SERVER_PROCESS_THREAD_PLAN_H_
#define CONCLAVE_BROKER_SERVER_PROCESS_THREAD_PLAN_H_

#include <vector>

#include "common/data/config/broker_config.h"

namespace conclave::broker {

// How many threads of each kind a broker has (docs/decisions/0052-shards-and-directories.md).
struct ThreadPlan {
  // The number of shards of each directory that is online.
  std::vector<int> shards;
  // The number of threads for gRPC. Kafka's protocol and the routers get the same number each.
  int network = 1;

  // The numbers of threads that the shards of one directory share.
  struct IoThreads {
    int syncs = 0;
    // The threads that read files for followers and coordinators.
    int urgent_readers = 0;
    // The threads that read files for all clients except followers and coordinators.
    int readers = 0;
    // The number of thread sets that create, truncate and delete files. Each set has a thread for
    // each lane of FileWorkQueue.
    int file_thread_sets = 0;
    int background = 0;
    int compressors = 0;
  };
  static IoThreads IoThreadsFor(const BrokerConfig& config, int shards);

  // `cpus` is the number of CPUs that the broker may use.
  static ThreadPlan For(const BrokerConfig& config, int directories, int cpus);
  int TotalShards() const;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_PROCESS_THREAD_PLAN_H_
