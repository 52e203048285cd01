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

  // Notes that `cause` blocks the move of the partition's replica away from `broker`.
  void Add(v1::MoveReason reason, BrokerId broker, Cause cause, const PartitionId& partition) {
    groups_[{reason, broker, cause}].push_back(partition);
  }
  // Adds a cause that blocks moves but belongs to no specific partition.
  void Add(v1::MoveReason reason, BrokerId broker, Cause cause) {
    groups_[{reason, broker, cause}];
  }

  // Returns one entry for each reason, broker and cause, the most important reason first.
  std::vector<v1::BlockedMoves> Describe(const MetadataContents& metadata,
                                         const BalanceConfig& config) const;
  // Returns only the causes that block a decommission permanently.
  Obstacles LackOfCapacity() const;

 private:
  std::map<std::tuple<v1::MoveReason, BrokerId, Cause>, std::vector<PartitionId>> groups_;
};

// Returns a name such as "orders-3". The partition must exist.
std::string PartitionName(const MetadataContents& metadata, const PartitionId& id);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_BALANCE_OBSTACLES_H_
