#ifndef CONCLAVE_TESTS_BENCH_CEILINGS_REPLICATE_H_
#define CONCLAVE_TESTS_BENCH_CEILINGS_REPLICATE_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "tests/bench/ceilings/link.h"
#include "tools/measure/histogram.h"

namespace conclave::bench {

struct ReplicationLoad {
  Transport transport = Transport::kSocket;
  // One directory for each replica. The first one belongs to the leader.
  std::vector<std::string> dirs;
  size_t record_bytes = 0;
  double per_second = 0;
  uint64_t warm_up_records = 0;
  uint64_t records = 0;
};

struct ReplicationOutcome {
  // The nanoseconds from the due time of each record to its acknowledgement.
  tools::Histogram latency;
  // The CPU time of all replicas together, without the client.
  double cpu_seconds = 0;
};

// Sends the messages and makes the syncs that a replicated record needs, and does nothing else.
// Each replica is a process with one thread. The leader forwards a request to its followers. Every
// replica overwrites a part of a file and calls fdatasync, and then the leader acknowledges.
// Records that become due meanwhile share the next request and the next sync.
//
// Call this before the process has threads or uses gRPC, because it forks.
ReplicationOutcome Replicate(const ReplicationLoad& load);

}  // namespace conclave::bench

#endif  // CONCLAVE_TESTS_BENCH_CEILINGS_REPLICATE_H_
