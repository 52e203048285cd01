#include "controller/balance/balance_status.h"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <map>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/data/throttle/kafka_throttle.h"
#include "controller/balance/decommissions.h"
#include "controller/core/placement/moves.h"

namespace conclave::controller {

namespace {

constexpr int kMaxListedMoves = 1000;
// A log that grows by fewer bytes per second makes no progress.
constexpr double kLeastGrowth = 1;

class StatusBuilder {
 public:
  StatusBuilder(const MetadataContents& metadata, const LoadTracker& loads)
      : metadata_(metadata), loads_(loads) {
    for (int reason = v1::MOVE_REASON_REPAIR; reason <= v1::MoveReason_MAX; ++reason) {
      v1::BalanceGoal& goal = *status_.add_goals();
      goal.set_reason(static_cast<v1::MoveReason>(reason));
      goal.set_is_met(true);
    }
  }

  void AddBroker(const Broker& broker, const Absences& absences) {
    v1::BrokerLoad& load = brokers_[broker.id];
    load.set_broker_id(broker.id.value());
    load.set_rack(broker.rack);
    load.set_state(metadata_.balance->IsDecommissioned(broker.id) ? "decommissioned"
                   : absences.gone.contains(broker.id)            ? "gone"
                   : broker.fenced                                ? "down"
                                                                  : "active");
    for (const BrokerDirectory& directory : broker.directories) {
      const LoadTracker::Disk* disk = loads_.FindDisk(directory.id);
      if (disk == nullptr || disk->capacity == 0) continue;
      const double percent =
          100.0 * static_cast<double>(disk->used) / static_cast<double>(disk->capacity);
      load.set_disk_percent(
          std::max(load.disk_percent(), static_cast<int32_t>(std::lround(percent))));
    }
  }

  void AddPartition(const PartitionId& id, const Partition& partition) {
    const LoadTracker::PartitionLoad& load = loads_.LoadOf(id);
    for (const PartitionReplica& replica : partition.replicas) {
      v1::BrokerLoad& broker = brokers_[replica.broker];
      const LoadTracker::Log* log = load.In(replica.directory);
      const uint64_t unreported =
          partition.IsBeingAdded(replica.broker) ? 0 : load.bytes.value_or(0);
      broker.set_replicas(broker.replicas() + 1);
      broker.set_leaders(broker.leaders() + (partition.leader == replica.broker ? 1 : 0));
      broker.set_bytes(broker.bytes() + (log != nullptr ? log->bytes : unreported));
      broker.set_bytes_per_second(broker.bytes_per_second() + static_cast<uint64_t>(load.traffic));
    }
    if (partition.IsMoving()) AddRunning(id, partition, load);
  }

  void AddPlanned(const PlannedMove& planned) {
    const Partition& partition = metadata_.topics->at(planned.id.topic)
                                     ->partitions[static_cast<size_t>(planned.id.index.value())];
    v1::MoveDescription move = Describe(planned.id, partition, planned.target, planned.reason);
    if (planned.is_within_broker) SetDirectory(planned.copies.front(), move);
    move.set_total_bytes(planned.bytes * planned.copies.size());
    status_.set_remaining_bytes(status_.remaining_bytes() + move.total_bytes());
    v1::BalanceGoal& goal = UnmetGoal(planned.reason);
    goal.set_planned(goal.planned() + 1);
    if (status_.planned_size() < kMaxListedMoves) *status_.add_planned() = std::move(move);
  }

  void AddBlocked(v1::BlockedMoves blocked) {
    v1::BalanceGoal& goal = UnmetGoal(blocked.reason());
    goal.set_blocked(goal.blocked() + blocked.partitions());
    *status_.add_blocked() = std::move(blocked);
  }

  void AddDecommission(const Decommission& goal) {
    const auto broker = metadata_.brokers.find(goal.broker);
    if (broker == metadata_.brokers.end()) return;
    const BrokerDirectory* directory = broker->second.FindDirectory(goal.directory);
    if (directory == nullptr && !goal.directory.IsNone()) return;
    const Decommission rest = RestOf(goal, metadata_, loads_);
    v1::DecommissionProgress& progress = *status_.add_decommissions();
    progress.set_broker_id(goal.broker.value());
    if (directory != nullptr) progress.set_directory(directory->path);
    progress.set_replicas(std::max(goal.replicas, rest.replicas));
    progress.set_bytes(std::max(goal.bytes, rest.bytes));
    progress.set_remaining_replicas(rest.replicas);
    progress.set_remaining_bytes(rest.bytes);
    if (rest.replicas > 0) UnmetGoal(v1::MOVE_REASON_DECOMMISSION);
  }

  v1::GetBalanceResponse Take() {
    for (auto& [id, load] : brokers_) *status_.add_brokers() = std::move(load);
    if (growth_ >= kLeastGrowth)
      status_.set_remaining_seconds(SecondsFor(status_.remaining_bytes(), growth_));
    return std::move(status_);
  }

 private:
  static int64_t SecondsFor(uint64_t bytes, double rate) {
    return std::llround(std::ceil(static_cast<double>(bytes) / rate));
  }

  v1::BalanceGoal& UnmetGoal(v1::MoveReason reason) {
    v1::BalanceGoal& goal = *status_.mutable_goals(reason - v1::MOVE_REASON_REPAIR);
    goal.set_is_met(false);
    return goal;
  }

  v1::MoveDescription Describe(const PartitionId& id, const Partition& partition,
                               const std::vector<PartitionReplica>& target, v1::MoveReason reason) {
    v1::MoveDescription move;
    move.set_topic(metadata_.topics->at(id.topic)->name);
    move.set_partition(id.index.value());
    move.set_reason(reason);
    for (const BrokerId broker : PreviousBrokers(partition)) move.add_from(broker.value());
    for (const PartitionReplica& replica : target) move.add_to(replica.broker.value());
    move.set_bytes_per_second(LimitOf(id, partition, reason));
    return move;
  }

  uint64_t LimitOf(const PartitionId& id, const Partition& partition, v1::MoveReason reason) {
    if (reason != v1::MOVE_REASON_OPERATOR) return metadata_.balance->Limit();
    if (!partition.move) return 0;
    return partition.move->follows_kafka_throttle ? kafka_throttle_.LowestLimit(id, partition)
                                                  : partition.move->bytes_per_second;
  }

  void SetDirectory(const PartitionReplica& future, v1::MoveDescription& move) const {
    const BrokerDirectory* directory =
        metadata_.brokers.at(future.broker).FindDirectory(future.directory);
    move.set_directory(directory != nullptr ? directory->path : future.directory.ToString());
    move.set_directory_broker_id(future.broker.value());
  }

  std::string WhatItWaitsFor(const Partition& partition) const {
    if (partition.leader == kNoBroker) return "the partition has no leader";
    for (const PartitionReplica& replica :
         partition.future() ? partition.Copies() : partition.Target()) {
      const Broker& broker = metadata_.brokers.at(replica.broker);
      const LoadTracker::Disk* disk = loads_.FindDisk(replica.directory);
      if (broker.fenced) return absl::StrCat("broker ", broker.id.value(), " is down");
      if (disk == nullptr || !disk->is_writable)
        return absl::StrCat("the disk of broker ", broker.id.value(), " cannot write");
      if (disk->capacity > 0 && disk->capacity - disk->used < disk->reserved &&
          (partition.future() || !partition.InIsr(broker.id)))
        return absl::StrCat("the disk of broker ", broker.id.value(),
                            " has less than four times log.dir.free.bytes.min free");
    }
    return "";
  }

  void AddRunning(const PartitionId& id, const Partition& partition,
                  const LoadTracker::PartitionLoad& load) {
    const v1::MoveReason reason =
        partition.move ? partition.move->reason : v1::MOVE_REASON_OPERATOR;
    v1::MoveDescription move = Describe(id, partition, partition.Target(), reason);
    if (partition.future() != nullptr) SetDirectory(*partition.future(), move);
    const uint64_t bytes = load.bytes_to_copy;
    move.set_total_bytes(bytes * (partition.future() != nullptr ? 1 : partition.adding.size()));
    uint64_t remaining = 0;
    double growth = 0;
    for (const PartitionReplica& copy : partition.Copies()) {
      const LoadTracker::Log* log = load.In(copy.directory);
      remaining += bytes - (log == nullptr ? 0 : std::min(log->bytes, bytes));
      growth += log == nullptr ? 0 : log->growth;
    }
    move.set_copied_bytes(move.total_bytes() - remaining);
    if (growth >= kLeastGrowth) move.set_remaining_seconds(SecondsFor(remaining, growth));
    move.set_waiting_for(WhatItWaitsFor(partition));
    growth_ += growth;
    status_.set_remaining_bytes(status_.remaining_bytes() + remaining);
    if (reason != v1::MOVE_REASON_OPERATOR) {
      v1::BalanceGoal& goal = UnmetGoal(reason);
      goal.set_running(goal.running() + 1);
    }
    if (status_.running_size() < kMaxListedMoves) *status_.add_running() = std::move(move);
  }

  const MetadataContents& metadata_;
  const LoadTracker& loads_;
  KafkaThrottle kafka_throttle_{metadata_};
  std::map<BrokerId, v1::BrokerLoad> brokers_;
  // The bytes per second of all copies.
  double growth_ = 0;
  v1::GetBalanceResponse status_;
};

}  // namespace

v1::GetBalanceResponse DescribeBalance(const BalancePlan& plan, const MetadataContents& metadata,
                                       const LoadTracker& loads, const Absences& absences,
                                       const BalanceConfig& config) {
  StatusBuilder builder(metadata, loads);
  for (const auto& [id, broker] : metadata.brokers) builder.AddBroker(broker, absences);
  for (const auto& [id, topic] : *metadata.topics) {
    for (size_t i = 0; i < topic->partitions.size(); ++i)
      builder.AddPartition({id, PartitionIndex(static_cast<int32_t>(i))}, topic->partitions[i]);
  }
  for (const PlannedMove& move : plan.moves) builder.AddPlanned(move);
  for (v1::BlockedMoves& blocked : plan.obstacles.Describe(metadata, config))
    builder.AddBlocked(std::move(blocked));
  for (const Decommission& goal : metadata.balance->decommissions) builder.AddDecommission(goal);
  v1::GetBalanceResponse status = builder.Take();
  status.set_pause(absences.pause);
  status.set_is_paused_by_operator(metadata.balance->is_paused);
  status.set_bytes_per_second(metadata.balance->Limit());
  return status;
}

std::vector<v1::HealthFinding> FindBalanceProblems(const v1::GetBalanceResponse& status) {
  std::vector<v1::HealthFinding> findings;
  const auto add = [&](const std::string& what, const std::string& cause,
                       const std::string& next_step) -> auto& {
    v1::HealthFinding& finding = findings.emplace_back();
    finding.set_problem(v1::HEALTH_PROBLEM_MOVES_BLOCKED);
    finding.set_is_warning(true);
    finding.set_what(what);
    finding.set_cause(cause);
    finding.set_next_step(next_step);
    return finding;
  };
  for (const v1::BlockedMoves& blocked : status.blocked()) {
    if (blocked.reason() > v1::MOVE_REASON_DECOMMISSION) continue;
    add(absl::StrCat(
            blocked.partitions(), " of the replicas on broker ", blocked.broker_id(), " cannot be ",
            blocked.reason() == v1::MOVE_REASON_REPAIR ? "replaced" : "moved for its decommission",
            ", such as ", absl::StrJoin(blocked.examples(), ", ")),
        blocked.cause(), blocked.next_step())
        .set_broker_id(blocked.broker_id());
  }
  const int repairs = status.goals().empty() ? 0 : status.goals(0).planned();
  if (repairs > 0 && status.is_paused_by_operator()) {
    add(absl::StrCat("the lost replicas of ", repairs, " partitions are not being replaced"),
        "an operator has paused the balancer", "Run 'conclave balance resume'");
  }
  return findings;
}

}  // namespace conclave::controller
