#include "controller/balance/leader_evener.h"

#include <algorithm>
#include <utility>

#include "controller/balance/load_evener.h"

namespace conclave::controller {

LeaderEvener::LeaderEvener(ClusterModel& model) : model_(model) {
  ClusterModel::Load total = {};
  double replicas = 0;
  for (size_t index = 0; index < model.nodes().size(); ++index) {
    const ClusterModel::Node& node = model.nodes()[index];
    if (!node.takes_part) continue;
    nodes_.push_back(index);
    mean_ += node.leaders;
    for (const size_t measure : {ClusterModel::kBytes, ClusterModel::kTraffic})
      total[measure] += node.load[measure];
    replicas += static_cast<double>(node.partitions.size());
  }
  mean_ /= static_cast<double>(std::max<size_t>(nodes_.size(), 1));
  for (const size_t measure : {ClusterModel::kBytes, ClusterModel::kTraffic})
    negligible_[measure] = kNegligible * total[measure] / std::max(replicas, 1.0);
  if (total[ClusterModel::kTraffic] < kLeastTraffic * static_cast<double>(nodes_.size()))
    negligible_[ClusterModel::kTraffic] = kLeastTraffic;
}

bool LeaderEvener::IsUneven(size_t source, size_t target) const {
  const int high = model_.nodes()[source].leaders;
  const int low = model_.nodes()[target].leaders;
  return high - low >= 2 && high - low > kTolerance * mean_ &&
         (high > (1 + kTolerance) * mean_ || low < (1 - kTolerance) * mean_);
}

std::vector<size_t> LeaderEvener::FewestFirst() const {
  std::vector<size_t> order = nodes_;
  std::ranges::sort(order, {},
                    [&](size_t node) { return std::pair(model_.nodes()[node].leaders, node); });
  return order;
}

// Calls `step` for the broker with the most leaders, until it has failed for each broker.
template <class Step>
void LeaderEvener::Repeat(size_t& budget, Step step) {
  std::vector<bool> has_failed(model_.nodes().size());
  while (budget > 0) {
    const std::vector<size_t> order = FewestFirst();
    const auto source =
        std::find_if(order.rbegin(), order.rend(), [&](size_t node) { return !has_failed[node]; });
    if (source == order.rend() || !IsUneven(*source, order.front())) return;
    if (step(*source)) {
      --budget;
    } else {
      has_failed[*source] = true;
    }
  }
}

void LeaderEvener::Run(size_t& budget) {
  Repeat(budget, [this](size_t source) { return PassOn(source, 1); });
  Repeat(budget, [this](size_t source) { return PassOn(source, nodes_.size()); });
  Repeat(budget, [this](size_t source) { return MoveSmallReplica(source); });
}

bool LeaderEvener::PassOn(size_t source, size_t max_steps) {
  // For each broker that was reached: the partition whose leadership it would get.
  std::vector<std::optional<size_t>> reached_by(model_.nodes().size());
  std::vector<size_t> level = {source};
  std::optional<size_t> target;
  for (size_t step = 0; step < max_steps && !level.empty() && !target; ++step) {
    for (const size_t from : std::exchange(level, {})) {
      for (const size_t index : model_.nodes()[from].partitions) {
        const ClusterModel::Item& item = model_.items()[index];
        if (model_.disks()[item.disks[0]].node != from || !model_.MayMove(item, 0)) continue;
        for (size_t position = 1; position < item.disks.size(); ++position) {
          const ClusterModel::Disk& disk = model_.disks()[item.disks[position]];
          if (!disk.accepts || disk.node == source || reached_by[disk.node]) continue;
          reached_by[disk.node] = index;
          level.push_back(disk.node);
          const bool has_fewer =
              !target || model_.nodes()[disk.node].leaders < model_.nodes()[*target].leaders;
          if (has_fewer && IsUneven(source, disk.node)) target = disk.node;
        }
      }
    }
  }
  for (size_t node = target.value_or(source); node != source;) {
    const ClusterModel::Item& item = model_.items()[*reached_by[node]];
    const size_t previous = model_.disks()[item.disks[0]].node;
    model_.Prefer(*reached_by[node], *model_.PositionOn(item, node));
    node = previous;
  }
  return target.has_value();
}

bool LeaderEvener::MoveSmallReplica(size_t source) {
  const std::vector<size_t> targets = FewestFirst();
  for (const size_t index : model_.nodes()[source].partitions) {
    const ClusterModel::Item& item = model_.items()[index];
    if (item.load[ClusterModel::kBytes] >= negligible_[ClusterModel::kBytes] ||
        item.load[ClusterModel::kTraffic] >= negligible_[ClusterModel::kTraffic] ||
        model_.PositionOn(item, source) != 0 || !model_.MayMove(item, 0)) {
      continue;
    }
    for (size_t i = 0; i < targets.size() && IsUneven(source, targets[i]); ++i) {
      if (model_.PositionOn(item, targets[i]) || !model_.KeepsRacks(item, 0, targets[i])) continue;
      const auto disk = model_.BestDisk(targets[i], item, ClusterModel::Fill::kWithMargin);
      if (!disk) continue;
      model_.MoveReplica(index, 0, *disk, v1::MOVE_REASON_LEADERS);
      return true;
    }
  }
  return false;
}

std::optional<size_t> LeaderEvener::RemainingSource() const {
  const std::vector<size_t> order = FewestFirst();
  return !order.empty() && IsUneven(order.back(), order.front()) ? std::optional(order.back())
                                                                 : std::nullopt;
}

}  // namespace conclave::controller
