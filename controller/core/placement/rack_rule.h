#ifndef CONCLAVE_CONTROLLER_CORE_PLACEMENT_RACK_RULE_H_
#define CONCLAVE_CONTROLLER_CORE_PLACEMENT_RACK_RULE_H_

#include <map>
#include <string>
#include <vector>

#include "common/data/metadata/image.h"
#include "conclave/v1/health.pb.h"

namespace conclave::controller {

// Checks that a partition is spread evenly over racks. The rule is broken if rack A has at least
// two more replicas than rack B, and B has an active broker without a replica. A broker without a
// rack counts as a separate rack, and decommissioned brokers do not count.
class RackRule {
 public:
  explicit RackRule(const MetadataImage& image);

  // Returns true if the partition breaks the rule. During a move, only the target replicas count.
  bool IsBrokenBy(const Partition& partition) const;
  // Returns the number of `brokers` in the rack of `broker`, which must be one of them.
  int CountInRackOf(BrokerId broker, const std::vector<BrokerId>& brokers) const;

 private:
  // The rack index of each broker.
  std::map<BrokerId, size_t> rack_of_;
  // For each rack index, the brokers that can take replicas.
  std::vector<std::vector<BrokerId>> available_;
};

// Returns the rack of each broker as a number from 0 on.
std::map<BrokerId, size_t> NumberRacks(const std::map<BrokerId, Broker>& brokers);

// Returns the partitions that break the rule, by the name of their topic.
std::map<std::string, std::vector<int32_t>> FindRackViolations(const MetadataImage& image);

// Returns a warning about the partitions that break the RackRule, or nothing if there are none.
std::vector<v1::HealthFinding> FindRackProblems(const MetadataImage& image);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_PLACEMENT_RACK_RULE_H_
