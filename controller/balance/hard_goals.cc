#include "controller/balance/hard_goals.h"

#include <algorithm>
#include <limits>
#include <optional>
#include <tuple>
#include <vector>

namespace conclave::controller {

namespace {

using Cause = Obstacles::Cause;
using Fill = ClusterModel::Fill;
using Item = ClusterModel::Item;

std::vector<size_t> LargestFirst(const ClusterModel& model, std::vector<size_t> items) {
  std::ranges::sort(items, {},
                    [&](size_t index) { return std::pair(-model.items()[index].bytes, index); });
  return items;
}

bool HasWorkingDisk(const ClusterModel& model, const ClusterModel::Node& node) {
  return std::ranges::any_of(node.disks, [&](size_t disk) { return model.disks()[disk].accepts; });
}

// Returns a disk of another broker whose rack has at most `most_in_rack` other replicas.
std::optional<size_t> FindOtherBroker(const ClusterModel& model, const Item& item, size_t position,
                                      int most_in_rack, Fill fill) {
  std::optional<size_t> best;
  std::tuple<int, bool, double> best_rank;
  for (size_t index = 0; index < model.nodes().size(); ++index) {
    const ClusterModel::Node& node = model.nodes()[index];
    if (!node.takes_part || model.PositionOn(item, index)) continue;
    // A replica that a running move would remove needs no copy.
    const std::tuple rank(model.OthersInRack(item, position, node.rack),
                          !item.state->InIsr(node.id), node.load[ClusterModel::kBytes]);
    if (std::get<0>(rank) > most_in_rack || (best && rank >= best_rank)) continue;
    const auto disk = model.BestDisk(index, item, fill);
    if (!disk) continue;
    best = disk;
    best_rank = rank;
  }
  return best;
}

std::optional<size_t> FindOtherDirectory(const ClusterModel& model, const Item& item,
                                         size_t position, Fill fill) {
  const size_t node = model.disks()[item.disks[position]].node;
  return model.MayChangeDirectory(item, node) ? model.BestDisk(node, item, fill) : std::nullopt;
}

// A missing replica goes to a disk above the limit only if no other disk has room.
std::optional<size_t> FindReplacement(const ClusterModel& model, const Item& item, size_t position,
                                      bool within_broker) {
  for (const Fill fill : {Fill::kToLimit, Fill::kForRepair}) {
    if (fill == Fill::kForRepair && !model.disks()[item.disks[position]].is_down) break;
    if (within_broker) {
      if (const auto disk = FindOtherDirectory(model, item, position, fill)) return disk;
    }
    const auto disk = FindOtherBroker(model, item, position, std::numeric_limits<int>::max(), fill);
    if (disk) return within_broker ? std::nullopt : disk;
  }
  return std::nullopt;
}

Cause WhyNoTarget(const ClusterModel& model, const Item& item, size_t position) {
  if ((item.reason || item.state->IsMoving()) &&
      model.BestDisk(model.disks()[item.disks[position]].node, item, Fill::kToLimit))
    return Cause::kOtherMove;
  for (size_t node = 0; node < model.nodes().size(); ++node) {
    if (model.PositionOn(item, node).value_or(position) == position &&
        HasWorkingDisk(model, model.nodes()[node]))
      return Cause::kNoRoom;
  }
  return Cause::kTooFewBrokers;
}

Cause WhyNotMovable(const Item& item) {
  if (item.state->is_placed_by_hand) return Cause::kPlacedByHand;
  return item.state->leader == kNoBroker ? Cause::kNoLeader : Cause::kNotInSync;
}

// A partition moves either within one broker or between brokers. The first kind comes first,
// because a move between brokers cannot end while one of the remaining replicas is offline.
void Evacuate(ClusterModel& model, size_t index, Obstacles& obstacles) {
  const Item& item = model.items()[index];
  for (const bool within_broker : {true, false}) {
    for (size_t position = 0; position < item.disks.size() && !item.is_fixed; ++position) {
      const auto reason = model.disks()[item.disks[position]].must_leave;
      if (!reason) continue;
      const BrokerId broker = model.NodeAt(item, position).id;
      const auto disk = FindReplacement(model, item, position, within_broker);
      std::optional<Cause> cause;
      if (!disk) {
        cause = WhyNoTarget(model, item, position);
      } else if (item.state->leader == kNoBroker || !item.has_size) {
        cause = Cause::kNoLeader;
      } else if (reason == v1::MOVE_REASON_REPAIR && item.state->WasNotCompared(broker)) {
        cause = Cause::kNotCompared;
      }
      if (!cause) model.MoveReplica(index, position, *disk, *reason);
      if (cause && !within_broker) obstacles.Add(*reason, broker, *cause, item.id);
    }
  }
}

// Returns the replica in the rack with the most replicas; of those, the one on the fullest broker.
size_t MostCrowded(const ClusterModel& model, const Item& item) {
  const auto rank = [&](size_t position) {
    const ClusterModel::Node& node = model.NodeAt(item, position);
    return std::pair(model.OthersInRack(item, position, node.rack),
                     node.load[ClusterModel::kBytes]);
  };
  size_t most = 0;
  for (size_t position = 1; position < item.disks.size(); ++position) {
    if (rank(position) > rank(most)) most = position;
  }
  return most;
}

// `brokers` has the number of brokers with a working disk in each rack.
bool HasBetterRack(const ClusterModel& model, const Item& item, size_t position,
                   const std::vector<int>& brokers) {
  const int here = model.OthersInRack(item, position, model.NodeAt(item, position).rack);
  for (size_t rack = 0; here > 0 && rack < brokers.size(); ++rack) {
    const int there = model.OthersInRack(item, position, rack);
    if (there < here && there < brokers[rack]) return true;
  }
  return false;
}

void Relieve(ClusterModel& model, size_t full, Obstacles& obstacles) {
  const ClusterModel::Disk& disk = model.disks()[full];
  const std::vector<size_t> items = LargestFirst(model, disk.partitions);
  std::vector<std::pair<Cause, PartitionId>> failed;
  // The first pass leaves out replicas that are larger than necessary.
  for (const bool takes_any : {false, true}) {
    for (size_t i = 0; i < items.size() && model.ExcessOf(disk) > 0; ++i) {
      const Item& item = model.items()[items[takes_any ? items.size() - 1 - i : i]];
      const auto position =
          static_cast<size_t>(std::ranges::find(item.disks, full) - item.disks.begin());
      if (position == item.disks.size() || item.is_deleted || item.bytes < ClusterModel::kBaseBytes)
        continue;
      if (!takes_any && item.bytes > 2 * model.ExcessOf(disk)) continue;
      const int in_rack = model.OthersInRack(item, position, model.nodes()[disk.node].rack);
      auto to = FindOtherDirectory(model, item, position, Fill::kWithMargin);
      if (!to) to = FindOtherBroker(model, item, position, in_rack, Fill::kWithMargin);
      if (to && model.MayMove(item, position)) {
        model.MoveReplica(static_cast<size_t>(&item - model.items().data()), position, *to,
                          v1::MOVE_REASON_FULL_DISK);
      } else if (takes_any && !item.state->IsMoving()) {
        failed.emplace_back(to ? WhyNotMovable(item) : Cause::kNoRoom, item.id);
      }
    }
  }
  if (model.ExcessOf(disk) <= 0) return;
  const BrokerId broker = model.nodes()[disk.node].id;
  if (failed.empty()) obstacles.Add(v1::MOVE_REASON_FULL_DISK, broker, Cause::kNoRoom);
  for (const auto& [cause, id] : failed)
    obstacles.Add(v1::MOVE_REASON_FULL_DISK, broker, cause, id);
}

}  // namespace

void EmptyDisks(ClusterModel& model, Obstacles& obstacles) {
  std::vector<size_t> items;
  for (const ClusterModel::Disk& disk : model.disks()) {
    if (disk.must_leave) items.insert(items.end(), disk.partitions.begin(), disk.partitions.end());
  }
  items = LargestFirst(model, std::move(items));
  items.erase(std::unique(items.begin(), items.end()), items.end());
  for (const size_t index : items) Evacuate(model, index, obstacles);
}

void SpreadOverRacks(ClusterModel& model, Obstacles& obstacles) {
  std::vector<int> brokers(model.rack_count());
  for (const ClusterModel::Node& node : model.nodes())
    brokers[node.rack] += HasWorkingDisk(model, node) ? 1 : 0;
  for (size_t index = 0; index < model.items().size(); ++index) {
    const Item& item = model.items()[index];
    while (!item.state->IsMoving() && !item.is_fixed && !item.is_deleted) {
      const size_t position = MostCrowded(model, item);
      if (!HasBetterRack(model, item, position, brokers)) break;
      const ClusterModel::Node& node = model.NodeAt(item, position);
      const int here = model.OthersInRack(item, position, node.rack);
      const auto disk = FindOtherBroker(model, item, position, here - 1, Fill::kToLimit);
      if (!disk || !model.MayMove(item, position)) {
        obstacles.Add(v1::MOVE_REASON_RACKS, node.id, disk ? WhyNotMovable(item) : Cause::kNoRoom,
                      item.id);
        break;
      }
      model.MoveReplica(index, position, *disk, v1::MOVE_REASON_RACKS);
    }
  }
}

void RelieveFullDisks(ClusterModel& model, Obstacles& obstacles) {
  for (size_t index = 0; index < model.disks().size(); ++index) {
    const ClusterModel::Disk& disk = model.disks()[index];
    if (!disk.must_leave && model.ExcessOf(disk) > 0) Relieve(model, index, obstacles);
  }
}

}  // namespace conclave::controller
