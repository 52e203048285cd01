#include "controller/core/leadership/power_loss.h"

#include <algorithm>
#include <map>

#include "absl/strings/str_cat.h"
#include "controller/core/base/broker_names.h"

namespace conclave::controller {

std::optional<PowerLossElection> ChooseAfterPowerLoss(
    const PartitionId& id, const Partition& partition, const ReplicaReports& reports,
    const std::function<bool(BrokerId)>& is_eligible) {
  std::map<BrokerId, ReplicaEnd> ends;
  std::optional<BrokerId> best;
  bool has_waited = false;
  for (const BrokerId broker : partition.InAssignmentOrder(partition.stopped_uncleanly)) {
    const auto end = reports.EndOf(broker, id);
    if (!end || !is_eligible(broker)) continue;
    ends[broker] = *end;
    if (!best || *end > ends[*best]) best = broker;
    has_waited = has_waited || reports.HasWaited(broker, id);
  }
  if (!best) return std::nullopt;
  // Of any two replicas, one has synced all committed records.
  if (partition.HasSyncQuorum() && ends.size() < 2) return std::nullopt;
  PowerLossElection election{*best, {}, {}};
  for (const PartitionReplica& replica : partition.replicas) {
    const BrokerId broker = replica.broker;
    if (broker == *best) continue;
    if (const auto end = ends.find(broker); end != ends.end()) {
      if (end->second == ends[*best]) election.equal.push_back(broker);
      continue;
    }
    const bool is_awaited = partition.IsElectable(broker);
    if (is_awaited && !has_waited) return std::nullopt;
    // If no second replica confirms the leader's log, even one that was not in sync may have more.
    if (is_awaited || ends.size() == 1) election.not_compared.push_back(broker);
  }
  return election;
}

std::string DescribePowerLoss(const Partition& partition, Duration wait) {
  std::vector<BrokerId> electable;
  for (const PartitionReplica& replica : partition.replicas) {
    if (partition.IsElectable(replica.broker)) electable.push_back(replica.broker);
  }
  const std::string lost = BrokerNames(partition.stopped_uncleanly) + " may have lost power";
  if (partition.HasSyncQuorum()) {
    return absl::StrCat(
        lost,
        ". With flush.policy=quorum, one replica may lack the last acknowledged records, so the "
        "controller must compare two",
        electable.size() == 1
            ? ", but no second one is left"
            : absl::StrCat(". Start ", BrokerNames(electable), ". Two of them are enough after ",
                           wait.milliseconds(), " ms (power.loss.election.wait.ms)"),
        ". To continue with one replica, and to accept a possible loss, use 'conclave topic "
        "elect-leader --unclean'");
  }
  if (electable.size() == 1) return lost + ", and leads again as soon as it is active";
  return absl::StrCat(lost, ". The controller waits for ", BrokerNames(electable),
                      " and elects the one with the most records. Start all of them. If some are "
                      "still missing ",
                      wait.milliseconds(),
                      " ms after the first one is active (power.loss.election.wait.ms), it elects "
                      "one of the others");
}

}  // namespace conclave::controller
