#include "controller/balance/planner.h"

#include <algorithm>
#include <cmath>
#include <map>

#include "controller/balance/hard_goals.h"
#include "controller/balance/leader_evener.h"
#include "controller/balance/load_evener.h"

namespace conclave::controller {

namespace {

using Bin = LoadEvener::Bin;

// Says which replicas of an overloaded broker the balancer may not move.
void ExplainImbalance(const ClusterModel& model, v1::MoveReason reason, size_t node,
                      Obstacles& obstacles) {
  for (const size_t index : model.nodes()[node].partitions) {
    const ClusterModel::Item& item = model.items()[index];
    const size_t position = *model.PositionOn(item, node);
    if ((reason == v1::MOVE_REASON_LEADERS && position > 0) || item.state->IsMoving() ||
        item.is_deleted)
      continue;
    if (item.state->is_placed_by_hand) {
      obstacles.Add(reason, model.nodes()[node].id, Obstacles::Cause::kPlacedByHand, item.id);
    } else if (!model.IsSettled(item, position)) {
      obstacles.Add(reason, model.nodes()[node].id, Obstacles::Cause::kNotInSync, item.id);
    }
  }
}

// Brokers have equal shares, except where the rule for racks gives a rack more or fewer bytes.
std::vector<Bin> BinsOfBrokers(const ClusterModel& model) {
  std::vector<Bin> bins;
  std::map<size_t, double> brokers_in;
  for (size_t node = 0; node < model.nodes().size(); ++node) {
    if (!model.nodes()[node].takes_part) continue;
    bins.push_back({&model.nodes()[node], node});
    ++brokers_in[model.nodes()[node].rack];
  }
  double all = 0;
  double least_in_rack = 0;
  double most_in_rack = 0;
  for (size_t i = 0; !bins.empty() && i < model.items().size(); ++i) {
    const double bytes = model.items()[i].load[ClusterModel::kBytes];
    const auto replicas = static_cast<double>(model.items()[i].disks.size());
    all += bytes * replicas;
    least_in_rack += bytes * std::floor(replicas / static_cast<double>(brokers_in.size()));
    most_in_rack += bytes * std::ceil(replicas / static_cast<double>(brokers_in.size()));
  }
  for (Bin& bin : bins) {
    const double brokers = brokers_in[model.nodes()[bin.node].rack];
    bin.size = std::max(1.0, std::clamp(all / static_cast<double>(bins.size()),
                                        least_in_rack / brokers, most_in_rack / brokers));
  }
  return bins;
}

void EvenBrokers(ClusterModel& model, size_t& budget, Obstacles& obstacles) {
  std::vector<Bin> bins = BinsOfBrokers(model);
  if (bins.size() < 2) return;
  const auto may_leave = [&](const ClusterModel::Item& item, const Bin& from, const Bin& to) {
    const size_t position = *model.PositionOn(item, from.node);
    return model.MayMove(item, position) && model.KeepsRacks(item, position, to.node);
  };
  const auto destination = [&](const ClusterModel::Item& item, const Bin& to) {
    return model.PositionOn(item, to.node)
               ? std::nullopt
               : model.BestDisk(to.node, item, ClusterModel::Fill::kWithMargin);
  };
  LoadEvener evener(model, std::move(bins), {may_leave, destination});
  evener.Run(budget);
  const auto gap = evener.RemainingGap();
  if (!gap || budget == 0) return;
  const auto& [fullest, emptiest] = *gap;
  ExplainImbalance(model, v1::MOVE_REASON_LOAD, fullest.node, obstacles);
  const double typical = fullest.holder->load[ClusterModel::kBytes] /
                         static_cast<double>(fullest.holder->partitions.size());
  const ClusterModel::Node& node = model.nodes()[emptiest.node];
  if (std::ranges::none_of(node.disks, [&](size_t disk) {
        return model.HasRoom(model.disks()[disk], typical, ClusterModel::Fill::kWithMargin);
      })) {
    obstacles.Add(v1::MOVE_REASON_LOAD, node.id, Obstacles::Cause::kNoRoom);
  }
}

void EvenDirectories(ClusterModel& model, size_t node, size_t& budget) {
  std::vector<Bin> bins;
  for (const size_t index : model.nodes()[node].disks) {
    const ClusterModel::Disk& disk = model.disks()[index];
    if (disk.accepts) bins.push_back({&disk, node, std::max(disk.capacity, 1.0)});
  }
  if (bins.size() < 2) return;
  const auto may_leave = [&](const ClusterModel::Item& item, const Bin&, const Bin&) {
    return model.MayChangeDirectory(item, node) &&
           model.MayMove(item, *model.PositionOn(item, node));
  };
  const auto destination = [&](const ClusterModel::Item& item,
                               const Bin& to) -> std::optional<size_t> {
    const auto* disk = static_cast<const ClusterModel::Disk*>(to.holder);
    if (!model.HasRoom(*disk, item.bytes, ClusterModel::Fill::kWithMargin)) return std::nullopt;
    return static_cast<size_t>(disk - model.disks().data());
  };
  LoadEvener(model, std::move(bins), {may_leave, destination}).Run(budget);
}

// The leaders are planned after the load, because a new broker can lead only what it has. Neither
// they nor the directories change the load of a broker.
void EvenOut(ClusterModel& model, Obstacles& obstacles) {
  for (const size_t node : model.missing()) {
    for (const v1::MoveReason reason : {v1::MOVE_REASON_LEADERS, v1::MOVE_REASON_LOAD})
      obstacles.Add(reason, model.nodes()[node].id, Obstacles::Cause::kBrokerMissing);
  }
  if (!model.missing().empty()) return;
  size_t budget = kMaxEveningMoves;
  EvenBrokers(model, budget, obstacles);
  size_t leader_budget = kMaxEveningMoves;
  LeaderEvener leaders(model);
  leaders.Run(leader_budget);
  if (const auto source = leaders.RemainingSource())
    ExplainImbalance(model, v1::MOVE_REASON_LEADERS, *source, obstacles);
  for (size_t node = 0; node < model.nodes().size(); ++node) EvenDirectories(model, node, budget);
}

PlannedMove MoveOf(const ClusterModel& model, const ClusterModel::Item& item) {
  PlannedMove move{item.id, item.state->partition_epoch, *item.reason, {},
                   {},      item.bytes_to_copy,          item.is_fixed};
  for (const size_t index : item.disks) {
    const ClusterModel::Disk& disk = model.disks()[index];
    const PartitionReplica replica{model.nodes()[disk.node].id, disk.id};
    move.target.push_back(replica);
    const bool has_it = move.is_within_broker ? item.state->DirectoryOn(replica.broker) == disk.id
                                              : item.state->HasReplica(replica.broker);
    if (!has_it) move.copies.push_back(replica);
  }
  if (move.copies.empty() && move.reason == v1::MOVE_REASON_LOAD)
    move.reason = v1::MOVE_REASON_LEADERS;
  return move;
}

}  // namespace

BalancePlan PlanBalance(const MetadataContents& metadata, const LoadTracker& loads,
                        const Absences& absences, const BalanceConfig& config) {
  ClusterModel model(metadata, loads, absences, config);
  BalancePlan plan;
  EmptyDisks(model, plan.obstacles);
  SpreadOverRacks(model, plan.obstacles);
  RelieveFullDisks(model, plan.obstacles);
  EvenOut(model, plan.obstacles);
  for (const ClusterModel::Item& item : model.items()) {
    if (item.disks != item.initial) plan.moves.push_back(MoveOf(model, item));
  }
  std::ranges::stable_sort(plan.moves, {}, &PlannedMove::reason);
  for (const size_t index : model.stuck()) {
    PlannedMove& move = plan.stuck.emplace_back();
    move.id = model.items()[index].id;
    move.epoch = model.items()[index].state->partition_epoch;
  }
  return plan;
}

}  // namespace conclave::controller
