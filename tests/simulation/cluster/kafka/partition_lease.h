#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_KAFKA_PARTITION_LEASE_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_KAFKA_PARTITION_LEASE_H_

#include <cstdint>
#include <map>
#include <set>

#include "common/base/types/time.h"
#include "tests/simulation/cluster/kafka/group_ledger.h"
#include "tests/simulation/cluster/kafka/kafka_client.h"

namespace conclave::cluster_sim {

// The partitions that one Kafka member owns. The class checks that the member never gets a
// partition that another member of its group still owns.
class PartitionLease {
 public:
  struct Ownership {
    // This is nullptr after the owner has given the partition up.
    const PartitionLease* owner = nullptr;
    // Counts the owners of the partition.
    int64_t number = 0;
  };
  // The members of a group share this map.
  using Owners = std::map<int32_t, Ownership>;
  struct Changes {
    uint64_t revoked = 0;
    uint64_t added = 0;
  };

  // The references must outlive this object.
  PartitionLease(KafkaClient& client, Owners& owners) : client_(client), owners_(owners) {}

  // Until `time`, the coordinator cannot have removed the member.
  void SetSafeUntil(MonotonicTime time) { safe_until_ = time; }
  // Gives up the partitions that are not in `assigned`, and starts to own the others.
  Changes Adopt(const std::set<int32_t>& assigned);

  const GroupLedger::Owned& owned() const { return owned_; }

 private:
  KafkaClient& client_;
  Owners& owners_;
  GroupLedger::Owned owned_;
  MonotonicTime safe_until_;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_KAFKA_PARTITION_LEASE_H_
