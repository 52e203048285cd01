#ifndef CONCLAVE_CONTROLLER_BALANCE_LOAD_EVENER_H_
#define CONCLAVE_CONTROLLER_BALANCE_LOAD_EVENER_H_

#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "controller/balance/cluster_model.h"

namespace conclave::controller {

// A broker or disk is balanced if its load differs from its fair share by at most this fraction.
inline constexpr double kTolerance = 0.1;
// A replica is too small to matter for the load if it has less than this fraction of the average
// replica's load.
inline constexpr double kNegligible = 0.05;
// The balancer ignores traffic if the average per broker or disk is below this, in bytes per
// second.
inline constexpr double kLeastTraffic = 1 << 20;

// Evens out bytes and traffic among bins, which are the brokers or the disks of one broker.
//
// It moves a replica only if one of the two bins is outside the tolerance, and the move closes a
// good part of the gap between them. Each move lowers the sum of the squared loads, so the
// algorithm terminates.
class LoadEvener {
 public:
  struct Bin {
    const ClusterModel::Holder* holder = nullptr;
    size_t node = 0;
    // The relative capacity of this broker or disk. Its fair share of the stored bytes is
    // proportional to this value; its share of the traffic is not.
    double size = 1;
  };

  struct Rules {
    // Returns true if the replica may leave the source broker or disk (first Bin) for the rack of
    // the target (second Bin).
    std::function<bool(const ClusterModel::Item&, const Bin&, const Bin&)> may_leave;
    // Returns the destination disk for the replica within the given broker or disk; nullopt if no
    // disk there can take the replica.
    std::function<std::optional<size_t>(const ClusterModel::Item&, const Bin&)> destination;
  };

  // `model` must outlive this object. `bins` must not be empty.
  LoadEvener(ClusterModel& model, std::vector<Bin> bins, Rules rules);

  // Plans moves until no move improves the balance, or `budget` is 0. Each move decrements
  // `budget`.
  void Run(size_t& budget);

  // Returns the fullest and the emptiest broker or disk, if their stored bytes are still
  // unbalanced. Ignores a difference below twice the average replica size.
  std::optional<std::pair<Bin, Bin>> RemainingGap() const;

 private:
  using Measure = ClusterModel::Measure;

  // Returns the load of a broker or disk divided by its fair share; 1 means balanced.
  double ShareOf(size_t bin, Measure measure) const {
    return bins_[bin].holder->load[measure] / fair_[bin][measure];
  }
  bool IsUneven(size_t source, size_t target, Measure measure) const;
  std::vector<size_t> LightestFirst(Measure measure) const;
  bool MoveOne(Measure measure);
  bool MoveBetween(size_t source, size_t target, Measure measure);
  // Returns by how much the move would lower the sum of the squared loads.
  double GainOf(const ClusterModel::Item& item, size_t source, size_t target) const;
  // Returns the size of the replica whose move from `source` to `target` would balance them best,
  // without making another move necessary.
  double IdealBytes(size_t source, size_t target) const;

  ClusterModel& model_;
  const std::vector<Bin> bins_;
  const Rules rules_;
  std::vector<ClusterModel::Load> fair_;
  ClusterModel::Load total_ = {};
  double replicas_ = 0;
  // The kinds of load to balance: always stored bytes, and traffic if its average per broker or
  // disk reaches kLeastTraffic.
  std::vector<Measure> measures_ = {ClusterModel::kBytes};
  // Caches failed searches: true for each pair of brokers or disks (source, target) between which
  // no useful move was found.
  std::vector<bool> failed_pairs_;
  // Caches failed searches: true for each pair (source broker or disk, target rack) between which
  // no replica may move.
  std::vector<bool> failed_racks_;
};

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_BALANCE_LOAD_EVENER_H_
