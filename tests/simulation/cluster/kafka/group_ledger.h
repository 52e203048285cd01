#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_KAFKA_GROUP_LEDGER_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_KAFKA_GROUP_LEDGER_H_

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "common/base/executor/future.h"
#include "common/data/kafka/error_code.h"
#include "tests/simulation/cluster/coverage.h"
#include "tests/simulation/cluster/kafka/kafka_client.h"

namespace conclave::cluster_sim {

// What the Kafka members of one group know together. Each owner of a partition commits a greater
// number than the owners before it. So the committed offset may never fall: that would be a lost
// commit, or the commit of a former owner.
class GroupLedger {
 public:
  // The number to commit for each partition that a member owns.
  using Owned = std::map<int32_t, int64_t>;

  GroupLedger(std::string group, int32_t partitions, Coverage& coverage)
      : group_(std::move(group)), partitions_(partitions), coverage_(coverage) {}

  const std::string& group() const { return group_; }
  int32_t partitions() const { return partitions_; }
  Coverage& coverage() { return coverage_; }

  // Commits the numbers of a member, and reads the offsets of the group.
  Future<bool> CommitAndCheck(KafkaClient& client, std::string coordinator, std::string member,
                              int32_t epoch, Owned owned);
  // Returns true if each partition has exactly one owner, whose commit was acknowledged.
  bool IsSettled(const std::vector<Owned>& members) const;

  // The errors after which a client looks for the coordinator again.
  static std::vector<kafka::ErrorCode> CoordinatorErrorsAnd(std::vector<kafka::ErrorCode> others);

 private:
  Future<bool> CheckCommitted(KafkaClient& client, std::string coordinator);

  const std::string group_;
  const int32_t partitions_;
  Coverage& coverage_;
  // The greatest number of each partition whose commit was acknowledged.
  Owned acknowledged_;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_KAFKA_GROUP_LEDGER_H_
