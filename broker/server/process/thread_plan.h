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
  struct Workers {
    int syncs = 0;
    // The threads for reads of followers and coordinators, and those for all other reads.
    int urgent_readers = 0;
    int readers = 0;
    // Each set has a thread for each lane of FileWorkQueue.
    int file_worker_sets = 0;
    int background = 0;
    int compressors = 0;
  };
  static Workers WorkersFor(const BrokerConfig& config, int shards);

  // `cpus` is the number of CPUs that the broker may use.
  static ThreadPlan For(const BrokerConfig& config, int directories, int cpus);
  int TotalShards() const;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_PROCESS_THREAD_PLAN_H_
