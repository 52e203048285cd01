#include "controller/balance/load_evener.h"

#include <algorithm>
#include <cmath>
#include <numeric>

namespace conclave::controller {

namespace {

// A move may change the gap between two bins by at most this multiple of the gap. With 2, it would
// only swap their places, and a small change of sizes would reverse it.
constexpr double kMostOfGap = 1.6;

}  // namespace

LoadEvener::LoadEvener(ClusterModel& model, std::vector<Bin> bins, Rules rules)
    : model_(model), bins_(std::move(bins)), rules_(std::move(rules)) {
  double size = 0;
  for (const Bin& bin : bins_) {
    for (const Measure measure : {ClusterModel::kBytes, ClusterModel::kTraffic})
      total_[measure] += bin.holder->load[measure];
    replicas_ += static_cast<double>(bin.holder->partitions.size());
    size += bin.size;
  }
  const double traffic = total_[ClusterModel::kTraffic] / static_cast<double>(bins_.size());
  for (const Bin& bin : bins_)
    fair_.push_back({total_[ClusterModel::kBytes] * bin.size / size, traffic});
  if (traffic >= kLeastTraffic) measures_.push_back(ClusterModel::kTraffic);
}

void LoadEvener::Run(size_t& budget) {
  // A move can make a pair useful that has failed before, so the passes repeat.
  for (size_t before = SIZE_MAX; replicas_ > 0 && std::exchange(before, budget) != budget;) {
    for (const Measure measure : measures_) {
      failed_pairs_.assign(bins_.size() * bins_.size(), false);
      failed_racks_.assign(bins_.size() * model_.rack_count(), false);
      while (budget > 0 && MoveOne(measure)) --budget;
    }
  }
}

bool LoadEvener::IsUneven(size_t source, size_t target, Measure measure) const {
  const double high = ShareOf(source, measure);
  const double low = ShareOf(target, measure);
  return high - low > kTolerance && (high > 1 + kTolerance || low < 1 - kTolerance);
}

std::vector<size_t> LoadEvener::LightestFirst(Measure measure) const {
  std::vector<size_t> order(bins_.size());
  std::iota(order.begin(), order.end(), 0);
  std::ranges::sort(order, {}, [&](size_t bin) { return std::pair(ShareOf(bin, measure), bin); });
  return order;
}

bool LoadEvener::MoveOne(Measure measure) {
  const std::vector<size_t> order = LightestFirst(measure);
  for (const size_t target : order) {
    for (auto source = order.rbegin(); source != order.rend() && IsUneven(*source, target, measure);
         ++source) {
      auto has_failed = failed_pairs_[*source * bins_.size() + target];
      if (!has_failed && MoveBetween(*source, target, measure)) return true;
      has_failed = true;
    }
  }
  return false;
}

double LoadEvener::GainOf(const ClusterModel::Item& item, size_t source, size_t target) const {
  double gain = 0;
  for (const Measure measure : measures_) {
    const double load = item.load[measure];
    const double step = load / fair_[source][measure] + load / fair_[target][measure];
    gain +=
        load / total_[measure] * (2 * (ShareOf(source, measure) - ShareOf(target, measure)) - step);
  }
  return gain;
}

double LoadEvener::IdealBytes(size_t source, size_t target) const {
  constexpr Measure kBytes = ClusterModel::kBytes;
  const double high = ShareOf(source, kBytes);
  const double low = ShareOf(target, kBytes);
  const double lacking = (1 - low) * fair_[target][kBytes];
  double ideal = std::max(lacking, (high - 1) * fair_[source][kBytes]);
  // A new broker also needs its share of the replicas, or it could not get its share of the
  // leaders.
  const double lacking_replicas = replicas_ * fair_[target][kBytes] / total_[kBytes] -
                                  static_cast<double>(bins_[target].holder->partitions.size());
  if (low < 1 - kTolerance && lacking_replicas >= 1) ideal = lacking / lacking_replicas;
  const double to_meet = (high - low) / (1 / fair_[source][kBytes] + 1 / fair_[target][kBytes]);
  const double spare = (high - 1 + kTolerance) * fair_[source][kBytes];
  return std::min({ideal, to_meet, spare > 0 ? spare : to_meet});
}

bool LoadEvener::MoveBetween(size_t source, size_t target, Measure measure) {
  const Bin& from = bins_[source];
  const Bin& to = bins_[target];
  auto has_rack_failed = failed_racks_[source * model_.rack_count() + model_.nodes()[to.node].rack];
  if (has_rack_failed) return false;
  const double least = kNegligible * total_[measure] / replicas_;
  const double most = kMostOfGap * (ShareOf(source, measure) - ShareOf(target, measure)) /
                      (1 / fair_[source][measure] + 1 / fair_[target][measure]);
  const double ideal = IdealBytes(source, target);
  struct Choice {
    double cost;
    size_t item;
    size_t disk;
  };
  std::optional<Choice> best;
  bool may_any_leave = false;
  for (const size_t index : from.holder->partitions) {
    const ClusterModel::Item& item = model_.items()[index];
    const double bytes = item.load[ClusterModel::kBytes];
    const double gain = GainOf(item, source, target);
    const double cost = measure == ClusterModel::kBytes ? std::abs(bytes - ideal) : -gain / bytes;
    const bool helps = item.load[measure] >= least && item.load[measure] <= most && gain > 0;
    if (may_any_leave && (!helps || (best && cost >= best->cost))) continue;
    if (!rules_.may_leave(item, from, to)) continue;
    may_any_leave = true;
    if (const auto disk = helps ? rules_.destination(item, to) : std::nullopt)
      best = {cost, index, *disk};
  }
  has_rack_failed = !may_any_leave;
  if (!best) return false;
  const size_t position = *model_.PositionOn(model_.items()[best->item], from.node);
  model_.MoveReplica(best->item, position, best->disk, v1::MOVE_REASON_LOAD);
  return true;
}

std::optional<std::pair<LoadEvener::Bin, LoadEvener::Bin>> LoadEvener::RemainingGap() const {
  constexpr Measure kBytes = ClusterModel::kBytes;
  if (replicas_ == 0) return std::nullopt;
  const std::vector<size_t> order = LightestFirst(kBytes);
  const double gap = (ShareOf(order.back(), kBytes) - ShareOf(order.front(), kBytes)) *
                     fair_[order.front()][kBytes];
  if (!IsUneven(order.back(), order.front(), kBytes) || gap < 2 * total_[kBytes] / replicas_)
    return std::nullopt;
  return std::pair(bins_[order.back()], bins_[order.front()]);
}

}  // namespace conclave::controller
