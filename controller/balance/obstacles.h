#ifndef CONCLAVE_CONTROLLER_BALANCE_OBSTACLES_H_
#define CONCLAVE_CONTROLLER_BALANCE_OBSTACLES_H_

#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "common/data/config/balance_config.h"
#include "common/data/metadata/contents.h"
#include "conclave/v1/balance.pb.h"

namespace conclave::controller {

// Collects why replicas cannot move, for operators.
class Obstacles {
 public:
  enum class Cause {
    kNoLeader,
    kNotInSync,
    // The replica may have records that the leader lacks; see PartitionRecord.not_compared.
    kNotCompared,
    kPlacedByHand,
    kOtherMove,
    kTooFewBrokers,
    kNoRoom,
    // The load of a broker is not known.
    kBrokerMissing,
  };

  // `broker` has the replica that should move.
  void Add(v1::MoveReason reason, BrokerId broker, Cause cause, const PartitionId& partition) {
    groups_[{reason, broker, cause}].push_back(partition);
  }
  // Adds an obstacle that concerns no single partition.
  void Add(v1::MoveReason reason, BrokerId broker, Cause cause) {
    groups_[{reason, broker, cause}];
  }

  // Returns one entry for each reason, broker and cause, the most important reason first.
  std::vector<v1::BlockedMoves> Describe(const MetadataContents& metadata,
                                         const BalanceConfig& config) const;
  // Returns only those obstacles that keep a decommission from ever ending.
  Obstacles LackOfCapacity() const;

 private:
  std::map<std::tuple<v1::MoveReason, BrokerId, Cause>, std::vector<PartitionId>> groups_;
};

// Returns a name such as "orders-3". The partition must exist.
std::string PartitionName(const MetadataContents& metadata, const PartitionId& id);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_BALANCE_OBSTACLES_H_
