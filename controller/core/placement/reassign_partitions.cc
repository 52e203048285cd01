#include "controller/core/placement/reassign_partitions.h"

#include <algorithm>
#include <optional>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/metadata/first_election.h"
#include "common/data/throttle/kafka_throttle.h"
#include "controller/core/base/batch_builder.h"
#include "controller/core/base/broker_records.h"
#include "controller/core/base/named_partitions.h"
#include "controller/core/placement/directory_chooser.h"
#include "controller/core/placement/moves.h"
#include "controller/core/placement/placement.h"
#include "controller/core/placement/rack_rule.h"

namespace conclave::controller {
namespace {

class Reassigner {
 public:
  Reassigner(const MetadataImage& image, const ReplicaReports& reports,
             const v1::ReassignPartitionsRequest& request, v1::MoveReason reason, Random& random)
      : image_(image),
        request_(request),
        reason_(reason),
        random_(random),
        directories_(image, reports),
        topic_(*image.FindTopic(request.topic())),
        placement_(image),
        racks_(image) {
    placement_.BeginTopic(&topic_);
    for (const int32_t broker : request.without()) without_.insert(BrokerId(broker));
  }

  absl::Status Check() const {
    RETURN_IF_ERROR(CheckAction());
    for (const BrokerId broker : without_) {
      if (image_.FindBroker(broker) != nullptr) continue;
      return MakeError(v1::BROKER_ID_NOT_REGISTERED, "broker ", broker.value(),
                       ", which the partitions are to leave, is not registered; see 'conclave "
                       "broker list'");
    }
    if (request_.replication_factor() < 0) {
      return MakeError(v1::INVALID_REPLICATION_FACTOR, request_.replication_factor(),
                       " is not a valid replication factor; give 1 or more, or 0 "
                       "to keep the present one");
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
        return MakeError(v1::INVALID_REPLICA_ASSIGNMENT, "broker ", broker, " is listed twice");
      }
    }
    return absl::OkStatus();
  }

  // Returns the partition after the request.
  absl::StatusOr<Partition> Reassign(const PartitionId& id) {
    Partition partition = *image_.FindPartition(id);
    if (AwaitsFirstElection(image_, partition)) {
      return MakeError(v1::POLICY_VIOLATION, NameOf(id),
                       " has had no leader since the recovery of the quorum, so it cannot move. "
                       "Follow its note in 'conclave topic describe' first");
    }
    if (request_.cancel()) return CancelMove(image_, partition);
    if (request_.has_directory()) return MoveToDirectory(id, partition);
    if (!request_.automatic()) return MoveToBrokers(id, partition);
    partition.is_placed_by_hand = false;
    if (partition.move) partition.move->was_placed_by_hand = false;
    return partition;
  }

 private:
  absl::Status CheckAction() const {
    if (request_.bytes_per_second() > 0) {
      RETURN_IF_ERROR(CheckBalanceLevel(image_, "a limit for moves"));
    }
    if (request_.action_case() == v1::ReassignPartitionsRequest::ACTION_NOT_SET)
      return absl::OkStatus();
    if (!request_.brokers().empty() || !without_.empty() || request_.replication_factor() != 0) {
      return MakeError(v1::INVALID_REQUEST,
                       "a request with cancel, automatic or directory cannot also choose brokers");
    }
    return request_.has_directory() ? CheckBalanceLevel(image_, "a move between directories")
                                    : absl::OkStatus();
  }

  // Sets the limit of the move in `after`, if there is such a move.
  void SetLimit(const PartitionId& id, const Partition& before, Partition& after) const {
    if (!after.move) return;
    PartitionMove& move = *after.move;
    if (request_.uses_kafka_throttle()) {
      // Older brokers know only a fixed limit.
      move.follows_kafka_throttle = image_.feature_level() >= kLiveThrottleLevel;
      move.bytes_per_second =
          move.follows_kafka_throttle ? 0 : KafkaThrottle(image_.contents()).LowestLimit(id, after);
    } else if (request_.has_bytes_per_second()) {
      move.follows_kafka_throttle = false;
      move.bytes_per_second = request_.bytes_per_second();
    } else if (before.move) {
      move.follows_kafka_throttle = before.move->follows_kafka_throttle;
      move.bytes_per_second = before.move->bytes_per_second;
    }
  }

  absl::StatusOr<Partition> MoveToBrokers(const PartitionId& id, const Partition& before) {
    const bool is_named = !request_.brokers().empty();
    ASSIGN_OR_RETURN(const auto brokers, is_named ? Named() : Choose(id, before));
    // Kafka's tool names the present brokers before each request for a move between directories.
    const bool may_continue =
        !is_named || (request_.uses_kafka_throttle() && before.future() != nullptr);
    if (may_continue &&
        std::ranges::equal(brokers, before.Target(), {}, {}, &PartitionReplica::broker)) {
      Partition same = before;
      if (same.move && same.move->reason == v1::MOVE_REASON_OPERATOR) SetLimit(id, before, same);
      return same;
    }
    std::vector<PartitionReplica> target;
    for (const BrokerId broker : brokers) {
      ASSIGN_OR_RETURN(target.emplace_back(), ReplicaOn(id, before, broker));
    }
    Partition after = BeginMove(image_, before, target, reason_);
    SetLimit(id, before, after);
    if (is_named && image_.feature_level() >= kBalanceLevel) after.is_placed_by_hand = true;
    return after;
  }

  absl::StatusOr<Partition> MoveToDirectory(const PartitionId& id, const Partition& before) const {
    const BrokerId broker(request_.directory().broker_id());
    ASSIGN_OR_RETURN(const auto directory,
                     FindDirectory(image_, broker, request_.directory().path()));
    if (directory->offline || image_.balance().IsDecommissioned(broker, directory->id)) {
      return MakeError(v1::INVALID_REPLICA_ASSIGNMENT, "the directory ", directory->path,
                       " of broker ", broker.value(), " is ",
                       directory->offline ? "offline" : "being decommissioned");
    }
    if (!CanHaveFuture(broker)) {
      return MakeError(
          v1::INVALID_REQUEST, "a broker with the greatest possible id, ", broker.value(),
          ", cannot move replicas between its directories; move them to other brokers");
    }
    if (!before.HasReplica(broker)) return before;
    if (before.IsReassigned() || (before.IsMoving() && before.future()->broker != broker)) {
      if (before.DirectoryOn(broker) == directory->id) return before;
      if (before.IsBeingAdded(broker) && !before.IsElectable(broker))
        return RedirectNewReplica(before, {broker, directory->id});
      return MakeError(v1::INVALID_REQUEST, NameOf(id),
                       " is already moving. Wait for that, or cancel it with "
                       "'conclave topic reassign --cancel'");
    }
    Partition after = BeginDirectoryMove(before, {broker, directory->id}, reason_);
    SetLimit(id, before, after);
    after.is_placed_by_hand = true;
    return after;
  }

  // Returns the replica that a partition with too many can spare best.
  BrokerId LeastNeeded(const Partition& partition, const std::vector<BrokerId>& brokers) const {
    const auto in_sync =
        std::ranges::count_if(brokers, [&](BrokerId each) { return partition.InIsr(each); });
    // Of equal replicas, the last one goes.
    return *std::ranges::max_element(brokers.rbegin(), brokers.rend(), {}, [&](BrokerId broker) {
      const bool is_last_in_sync = in_sync == 1 && partition.InIsr(broker);
      return std::tuple(!is_last_in_sync, image_.balance().IsDecommissioned(broker),
                        image_.FindBroker(broker)->fenced, racks_.CountInRackOf(broker, brokers),
                        !partition.InIsr(broker));
    });
  }

  std::vector<BrokerId> Named() const {
    std::vector<BrokerId> brokers;
    for (const int32_t broker : request_.brokers()) brokers.emplace_back(broker);
    return brokers;
  }

  // Chooses the brokers of a partition. If a reassignment is running, its target counts as the
  // present replicas.
  absl::StatusOr<std::vector<BrokerId>> Choose(const PartitionId& id, const Partition& before) {
    std::vector<BrokerId> present;
    for (const PartitionReplica& replica : before.replicas) {
      if (before.Stays(replica.broker)) present.push_back(replica.broker);
    }
    const size_t replicas = request_.replication_factor() > 0
                                ? static_cast<size_t>(request_.replication_factor())
                                : present.size();
    std::set<BrokerId> gone = without_;
    std::vector<BrokerId> staying = present;
    std::erase_if(staying, [&](BrokerId broker) { return gone.contains(broker); });
    while (staying.size() > replicas) {
      const BrokerId spare = LeastNeeded(before, staying);
      gone.insert(spare);
      std::erase(staying, spare);
    }
    const auto brokers = placement_.Replace(present, gone, replicas, random_);
    if (brokers) return *brokers;
    return MakeError(v1::INVALID_REPLICATION_FACTOR, NameOf(id), " cannot have ", replicas,
                     " replicas: ", placement_.broker_count(), " brokers are active",
                     without_.empty() ? "" : ", including those that the partition must leave",
                     "; start more brokers or request fewer replicas");
  }

  absl::StatusOr<PartitionReplica> ReplicaOn(const PartitionId& id, const Partition& before,
                                             BrokerId broker) {
    for (const PartitionReplica& replica : before.replicas) {
      if (replica.broker == broker) return replica;
    }
    const Broker* found = image_.FindBroker(broker);
    if (found == nullptr || !found->IsEligible() || IsBeingEmptied(image_, *found)) {
      return MakeError(v1::INVALID_REPLICA_ASSIGNMENT, "broker ", broker.value(),
                       ", which is to get a replica of ", NameOf(id), ", is ",
                       found == nullptr      ? "not registered"
                       : found->IsEligible() ? "being decommissioned"
                                             : "not active",
                       "; see 'conclave broker list'");
    }
    return PartitionReplica{broker, directories_.Choose(*found)};
  }

  std::string NameOf(const PartitionId& id) const {
    return absl::StrCat(topic_.name, "-", id.index.value());
  }

  const MetadataImage& image_;
  const v1::ReassignPartitionsRequest& request_;
  const v1::MoveReason reason_;
  Random& random_;
  DirectoryChooser directories_;
  const Topic& topic_;
  Placement placement_;
  const RackRule racks_;
  std::set<BrokerId> without_;
};

void FillReassignment(const MetadataImage& image, const PartitionId& id, const Partition& before,
                      const Partition& after, v1::PartitionReassignment& result) {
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
  result.set_done(!after.IsMoving());
  if (const PartitionReplica* future = after.future()) {
    result.mutable_directory()->set_broker_id(future->broker.value());
    result.mutable_directory()->set_path(
        image.FindBroker(future->broker)->FindDirectory(future->directory)->path);
  }
}

}  // namespace

absl::StatusOr<Change<v1::ReassignPartitionsResponse>> ReassignPartitions(
    const MetadataImage& image, const ReplicaReports& reports,
    const v1::ReassignPartitionsRequest& request, Random& random, Now now, v1::MoveReason reason) {
  ASSIGN_OR_RETURN(const auto ids,
                   FindPartitions(image, request.topic(),
                                  {request.partitions().begin(), request.partitions().end()}));
  Reassigner reassigner(image, reports, request, reason, random);
  RETURN_IF_ERROR(reassigner.Check());
  Change<v1::ReassignPartitionsResponse> change;
  change.response.set_topic_id(image.FindTopic(request.topic())->id.ToBytes());
  BatchBuilder builder(now.wall);
  for (const PartitionId& id : ids) {
    ASSIGN_OR_RETURN(auto after, reassigner.Reassign(id));
    if (!request.cancel() && MayRemoveLastCopy(image, id, after))
      return MakeError(
          v1::POLICY_VIOLATION,
          "the move would remove a replica that may have the last copy of records, because the "
          "bucket lacks objects. Repair that first; see 'conclave bucket status'. If the bucket is "
          "gone for good, 'conclave bucket unset' names the steps. You can still add replicas");
    const Partition& before = *image.FindPartition(id);
    if (!request.cancel() || before.IsMoving())
      FillReassignment(image, id, before, after, *change.response.add_partitions());
    AddChange(image, id, std::move(after), builder);
  }
  if (!request.validate_only()) change.batches = builder.Take();
  return change;
}

}  // namespace conclave::controller
