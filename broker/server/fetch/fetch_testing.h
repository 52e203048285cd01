#ifndef CONCLAVE_BROKER_SERVER_FETCH_FETCH_TESTING_H_
#define CONCLAVE_BROKER_SERVER_FETCH_FETCH_TESTING_H_

#include <gtest/gtest.h>

#include <cstdint>
#include <optional>
#include <vector>

#include "broker/partition/reads/read_memory_limiter.h"
#include "broker/partition/testing/partition_world.h"
#include "broker/server/fetch/fetch_context.h"
#include "common/base/error/error.h"
#include "common/network/rpc/fetch_payloads.h"

namespace conclave::broker {

// The partitions of topic "t" on one broker, for the tests of the fetch service.
class FetchTest : public testing::Test {
 protected:
  // With `tail_bytes` of 0, all records must be read from the files.
  explicit FetchTest(size_t tail_bytes) : world_(nullptr, tail_bytes) {}

  // Appends committed batches of one record, and notifies the watchers.
  void Append(int partition, int batches, const log_testing::BatchSpec& spec = {}) {
    if (Find(partition) == nullptr) world_.Create(partition);
    world_.AppendCommitted(*Find(partition), batches, spec);
    Find(partition)->ProcessPending();
  }
  void Resign(int partition) {
    Find(partition)->EndRole();
    Find(partition)->ProcessPending();
  }
  Replica* Find(int partition) {
    return world_.partitions.FindReplica(PartitionWorld::Id(partition));
  }
  void RunMilliseconds(int64_t count) { world_.RunFor(Duration::Milliseconds(count)); }

  static v1::FetchRequest RequestFor(int partitions) {
    v1::FetchRequest request;
    for (int i = 0; i < partitions; ++i) {
      v1::FetchPartition& partition = *request.add_partitions();
      partition.set_topic("t");
      partition.set_partition(i);
    }
    return request;
  }
  static std::vector<int64_t> NextOffsets(const fetch_methods::FetchResponse& response) {
    std::vector<int64_t> offsets;
    for (const auto& partition : response.message.partitions())
      offsets.push_back(partition.next_offset());
    return offsets;
  }

  PartitionWorld world_;
  ReadMemoryLimiter budget_;
  int lookups_ = 0;
  const FetchContext context_{
      .find_leader = [this](const PartitionName& name,
                            std::optional<int32_t>) -> absl::StatusOr<const Replica*> {
        ++lookups_;
        const Replica* replica = Find(name.partition);
        if (replica != nullptr && replica->leader() != nullptr) return replica;
        return MakeError(v1::NOT_LEADER_OR_FOLLOWER, "another broker leads it");
      },
      .partitions = world_.partitions,
      .reads = world_.reads,
      .budget = budget_,
      .executor = world_.executor};
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_FETCH_FETCH_TESTING_H_
