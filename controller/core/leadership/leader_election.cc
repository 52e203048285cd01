#include "controller/core/leadership/leader_election.h"

#include <string>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "controller/core/base/batch_builder.h"
#include "controller/core/base/named_partitions.h"
#include "controller/core/base/partition_note.h"
#include "controller/core/leadership/leadership_plan.h"

namespace conclave::controller {
namespace {

absl::Status ElectionError(v1::ElectionType type, const std::string& name,
                           const Partition& partition) {
  const std::string leader = absl::StrCat("broker ", partition.leader.value(), " leads ", name);
  if (type == v1::ELECTION_TYPE_UNCLEAN) {
    if (partition.leader != kNoBroker && HasDamageNote(partition, partition.leader)) {
      return MakeError(
          v1::INVALID_REQUEST, leader,
          ", and still serves the records that are not damaged. To give up the damaged records "
          "and all later ones, stop that broker, save a copy of the damaged file, cut the file "
          "with 'truncate --size BYTE FILE', start the broker, and repeat this command. 'conclave "
          "cluster health' names the file and the byte");
    }
    if (partition.leader != kNoBroker) {
      return MakeError(
          v1::ELECTION_NOT_NEEDED,
          leader + "; an unclean election is only possible for partitions without a leader");
    }
    return MakeError(v1::ELIGIBLE_LEADERS_NOT_AVAILABLE, "no broker that holds a replica of ", name,
                     " is active; start one of them");
  }
  const BrokerId preferred = partition.replicas.front().broker;
  if (partition.leader == preferred) {
    return MakeError(v1::ELECTION_NOT_NEEDED, leader + ", as preferred");
  }
  return MakeError(
      v1::ELIGIBLE_LEADERS_NOT_AVAILABLE, "broker ", preferred.value(), ", preferred for ", name,
      ", cannot lead now: it is demoted, not active, not in sync or not reachable, or its disk "
      "hung or was full within the last minute; see 'conclave cluster health'");
}

}  // namespace

absl::StatusOr<Change<v1::ElectLeadersResponse>> ElectLeaders(
    const MetadataImage& image, const ReplicaReports& reports,
    const v1::ElectLeadersRequest& request, Now now) {
  if (request.type() != v1::ELECTION_TYPE_PREFERRED &&
      request.type() != v1::ELECTION_TYPE_UNCLEAN) {
    return MakeError(v1::INVALID_REQUEST, "election type ", static_cast<int>(request.type()),
                     " is unknown; use preferred or unclean");
  }
  ASSIGN_OR_RETURN(const auto ids,
                   FindPartitions(image, request.topic(),
                                  {request.partitions().begin(), request.partitions().end()}));
  LeadershipPlan plan(image, reports);
  Change<v1::ElectLeadersResponse> change;
  for (const PartitionId& id : ids) {
    if (request.type() == v1::ELECTION_TYPE_UNCLEAN) {
      plan.ElectUncleanly(id);
    } else {
      plan.ElectPreferred(id);
    }
    const Partition& before = *image.FindPartition(id);
    const Partition& after = plan.Current(id);
    v1::ElectLeaderResult& result = *change.response.add_partitions();
    result.set_partition(id.index.value());
    result.set_leader(after.leader.value());
    result.set_leader_epoch(after.leader_epoch.value());
    if (after.leader_epoch == before.leader_epoch) {
      *result.mutable_error() = ErrorFromStatus(ElectionError(
          request.type(), absl::StrCat(request.topic(), "-", id.index.value()), before));
    }
  }
  BatchBuilder builder(now.wall);
  plan.AddRecords(builder);
  change.batches = builder.Take();
  return change;
}

}  // namespace conclave::controller
