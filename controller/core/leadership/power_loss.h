#ifndef CONCLAVE_CONTROLLER_CORE_LEADERSHIP_POWER_LOSS_H_
#define CONCLAVE_CONTROLLER_CORE_LEADERSHIP_POWER_LOSS_H_

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/metadata/partition.h"
#include "controller/core/base/replica_reports.h"

namespace conclave::controller {

// The result of an election among replicas that have lost power under FLUSH_POLICY_FSYNC
// (docs/decisions/0039-one-bad-copy.md). Each of them should have all acknowledged records, but a
// faulty disk may have lost its last synced write. The broker cannot distinguish that from an
// interrupted write, so the controller compares the log ends.
struct PowerLossElection {
  // The replica with the greatest log end.
  BrokerId leader;
  // The other replicas with the same log end.
  std::vector<BrokerId> equal;
  // The replicas that may have acknowledged records that `leader` lacks.
  std::vector<BrokerId> not_compared;
};

// Chooses the leader among the replicas in `stopped_uncleanly` that are eligible and have reported
// their log ends. Returns nullopt if there is no such candidate. Also returns nullopt while another
// electable replica is missing, until a candidate has waited for `power.loss.election.wait.ms`.
// Under FLUSH_POLICY_QUORUM, an election needs the logs of two replicas, because one of them may
// not have synced the last committed records.
std::optional<PowerLossElection> ChooseAfterPowerLoss(
    const PartitionId& id, const Partition& partition, const ReplicaReports& reports,
    const std::function<bool(BrokerId)>& is_eligible);

// Explains to an operator why the replicas in `stopped_uncleanly` do not lead yet.
std::string DescribePowerLoss(const Partition& partition, Duration wait);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_LEADERSHIP_POWER_LOSS_H_
