#include "controller/core/reassign_partitions.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "common/error/error.h"
#include "common/error/status_macros.h"
#include "controller/core/batch_builder.h"
#include "controller/core/directory_chooser.h"
#include "controller/core/named_partitions.h"
#include "controller/core/placement.h"
#include "controller/core/reassignment.h"

namespace conclave::controller {
namespace {

class Reassigner {
 public:
  Reassigner(const MetadataImage& image, const ReplicaReports& reports,
             const v1::ReassignPartitionsRequest& request, Random& random)
      : image_(image),
        request_(request),
        random_(random),
        directories_(image, reports),
        topic_(*image.FindTopic(request.topic())),
        placement_(image) {
    placement_.BeginTopic(&topic_);
    for (const int32_t broker : request.without()) without_.insert(BrokerId(broker));
  }

  absl::Status Check() const {
    for (const BrokerId broker : without_) {
      if (image_.FindBroker(broker) != nullptr) continue;
      return MakeError(
          v1::BROKER_ID_NOT_REGISTERED,
          absl::StrCat("broker ", broker.value(),
                       ", which the partitions are to leave, is not registered; see 'conclave "
                       "broker list'"));
    }
    if (request_.replication_factor() < 0) {
      return MakeError(v1::INVALID_REPLICATION_FACTOR,
                       absl::StrCat(request_.replication_factor(),
                                    " is not a valid replication factor; give 1 or more, or 0 "
                                    "to keep the present one"));
    }
    if (request_.brokers().empty()) return absl::OkStatus();
    if (request_.replication_factor() > 0 || !request_.without().empty()) {
      return MakeError(v1::INVALID_REQUEST,
                       "the request has a list of brokers and also rules to choose them; give only "
                       "one of the two");
    }
    std::set<int32_t> seen;
    for (const int32_t broker : request_.brokers()) {
      if (!seen.insert(broker).second) {
        return MakeError(v1::INVALID_REPLICA_ASSIGNMENT,
                         absl::StrCat("broker ", broker, " is listed twice"));
      }
    }
    return absl::OkStatus();
  }

  // Returns the partition after the start of its reassignment.
  absl::StatusOr<Partition> Reassign(const PartitionId& id) {
    const Partition& before = *image_.FindPartition(id);
    ASSIGN_OR_RETURN(const auto brokers, request_.brokers().empty() ? Choose(id, before) : Named());
    std::vector<PartitionReplica> target;
    for (const BrokerId broker : brokers) {
      ASSIGN_OR_RETURN(auto replica, ReplicaOn(id, before, broker));
      target.push_back(replica);
    }
    Partition after = BeginReassignment(before, target);
    MaybeFinishReassignment(
        before, [this](BrokerId broker) { return image_.FindBroker(broker)->IsEligible(); }, after);
    return after;
  }

 private:
  std::vector<BrokerId> Named() const {
    std::vector<BrokerId> brokers;
    for (const int32_t broker : request_.brokers()) brokers.emplace_back(broker);
    return brokers;
  }

  // Chooses the brokers of a partition. If it gets fewer replicas, those that are not in sync are
  // removed first. If a reassignment is running, its target counts as the present replicas.
  absl::StatusOr<std::vector<BrokerId>> Choose(const PartitionId& id, const Partition& before) {
    std::vector<BrokerId> present;
    for (const PartitionReplica& replica : before.replicas) {
      if (before.Stays(replica.broker)) present.push_back(replica.broker);
    }
    const size_t replicas = request_.replication_factor() > 0
                                ? static_cast<size_t>(request_.replication_factor())
                                : present.size();
    std::set<BrokerId> gone = without_;
    for (const bool in_sync : {false, true}) {
      for (size_t i = present.size(); i-- > 0;) {
        const auto staying = static_cast<size_t>(
            std::count_if(present.begin(), present.end(),
                          [&gone](BrokerId broker) { return !gone.contains(broker); }));
        if (staying > replicas && before.InIsr(present[i]) == in_sync) gone.insert(present[i]);
      }
    }
    const auto brokers = placement_.Replace(present, gone, replicas, random_);
    if (brokers) return *brokers;
    return MakeError(
        v1::INVALID_REPLICATION_FACTOR,
        absl::StrCat(NameOf(id), " cannot have ", replicas,
                     " replicas: ", placement_.broker_count(), " brokers are active",
                     without_.empty() ? "" : ", including those that the partition must leave",
                     "; start more brokers or request fewer replicas"));
  }

  absl::StatusOr<PartitionReplica> ReplicaOn(const PartitionId& id, const Partition& before,
                                             BrokerId broker) {
    for (const PartitionReplica& replica : before.replicas) {
      if (replica.broker == broker) return replica;
    }
    const Broker* found = image_.FindBroker(broker);
    if (found == nullptr || !found->IsEligible()) {
      return MakeError(
          v1::INVALID_REPLICA_ASSIGNMENT,
          absl::StrCat("broker ", broker.value(), ", which is to get a replica of ", NameOf(id),
                       ", is ", found == nullptr ? "not registered" : "not active",
                       "; see 'conclave broker list'"));
    }
    return PartitionReplica{broker, directories_.Choose(*found)};
  }

  std::string NameOf(const PartitionId& id) const {
    return absl::StrCat(topic_.name, "-", id.index.value());
  }

  const MetadataImage& image_;
  const v1::ReassignPartitionsRequest& request_;
  Random& random_;
  DirectoryChooser directories_;
  const Topic& topic_;
  Placement placement_;
  std::set<BrokerId> without_;
};

void FillReassignment(const PartitionId& id, const Partition& before, const Partition& after,
                      v1::PartitionReassignment& result) {
  result.set_partition(id.index.value());
  for (const PartitionReplica& replica : after.replicas) {
    if (after.Stays(replica.broker)) result.add_brokers(replica.broker.value());
  }
  for (const BrokerId broker : after.adding) {
    if (after.Stays(broker)) result.add_adding(broker.value());
  }
  for (const PartitionReplica& replica : before.replicas) {
    if (!after.Stays(replica.broker)) result.add_removing(replica.broker.value());
  }
  result.set_done(!after.IsReassigned());
}

}  // namespace

absl::StatusOr<Change<v1::ReassignPartitionsResponse>> ReassignPartitions(
    const MetadataImage& image, const ReplicaReports& reports,
    const v1::ReassignPartitionsRequest& request, Random& random, Now now) {
  ASSIGN_OR_RETURN(const auto ids,
                   FindPartitions(image, request.topic(),
                                  {request.partitions().begin(), request.partitions().end()}));
  Reassigner reassigner(image, reports, request, random);
  RETURN_IF_ERROR(reassigner.Check());
  Change<v1::ReassignPartitionsResponse> change;
  change.response.set_topic_id(image.FindTopic(request.topic())->id.ToBytes());
  BatchBuilder builder(now.wall);
  for (const PartitionId& id : ids) {
    ASSIGN_OR_RETURN(auto after, reassigner.Reassign(id));
    const Partition& before = *image.FindPartition(id);
    FillReassignment(id, before, after, *change.response.add_partitions());
    if (after == before) continue;
    after.partition_epoch = before.partition_epoch + 1;
    builder.Add(RecordOfChange(id, before, after));
  }
  if (!request.validate_only()) change.batches = builder.Take();
  return change;
}

}  // namespace conclave::controller
