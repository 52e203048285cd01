#ifndef CONCLAVE_CONTROLLER_BALANCE_LOAD_EVENER_H_
#define CONCLAVE_CONTROLLER_BALANCE_LOAD_EVENER_H_

#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "controller/balance/cluster_model.h"

namespace conclave::controller {

// A share counts as even if it differs from the fair one by at most this part.
inline constexpr double kTolerance = 0.1;
// A replica is too small to matter for the load if it has less than this part of the average.
inline constexpr double kNegligible = 0.05;
// Less traffic for each bin, in bytes per second, is no reason to move anything.
inline constexpr double kLeastTraffic = 1 << 20;

// Evens out bytes and traffic among bins, which are the brokers or the disks of one broker.
//
// It moves a replica only if one of the two bins is outside the tolerance, and the move closes a
// good part of the gap between them. Each move lowers the sum of the squared loads, so the moves
// end.
class LoadEvener {
 public:
  struct Bin {
    const ClusterModel::Holder* holder = nullptr;
    size_t node = 0;
    // The bin's fair share of the bytes is proportional to this. All have equal shares of traffic.
    double size = 1;
  };

  struct Rules {
    // Returns true if the replica may go from the first bin to the rack of the second.
    std::function<bool(const ClusterModel::Item&, const Bin&, const Bin&)> may_leave;
    // Returns the disk of the bin that would take the replica; nullopt if none would.
    std::function<std::optional<size_t>(const ClusterModel::Item&, const Bin&)> destination;
  };

  // `model` must outlive this object. `bins` must not be empty.
  LoadEvener(ClusterModel& model, std::vector<Bin> bins, Rules rules);

  // Plans moves until none helps or `budget` is 0. Subtracts them from `budget`.
  void Run(size_t& budget);

  // Returns the bins with the most and the fewest bytes if one is outside the tolerance, although
  // the gap between them is as large as several replicas.
  std::optional<std::pair<Bin, Bin>> RemainingGap() const;

 private:
  using Measure = ClusterModel::Measure;

  // The load of a bin as a multiple of its fair share.
  double ShareOf(size_t bin, Measure measure) const {
    return bins_[bin].holder->load[measure] / fair_[bin][measure];
  }
  bool IsUneven(size_t source, size_t target, Measure measure) const;
  std::vector<size_t> LightestFirst(Measure measure) const;
  bool MoveOne(Measure measure);
  bool MoveBetween(size_t source, size_t target, Measure measure);
  // Returns by how much the move would lower the sum of the squared loads.
  double GainOf(const ClusterModel::Item& item, size_t source, size_t target) const;
  // Returns the bytes of the replica that would help most without causing another move.
  double IdealBytes(size_t source, size_t target) const;

  ClusterModel& model_;
  const std::vector<Bin> bins_;
  const Rules rules_;
  std::vector<ClusterModel::Load> fair_;
  ClusterModel::Load total_ = {};
  double replicas_ = 0;
  // Traffic counts only if there is enough of it.
  std::vector<Measure> measures_ = {ClusterModel::kBytes};
  // What has been tried in vain: pairs of bins, and pairs of a bin and a rack.
  std::vector<bool> failed_pairs_;
  std::vector<bool> failed_racks_;
};

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_BALANCE_LOAD_EVENER_H_
