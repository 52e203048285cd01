#ifndef CONCLAVE_CONTROLLER_BALANCE_LEADER_EVENER_H_
#define CONCLAVE_CONTROLLER_BALANCE_LEADER_EVENER_H_

#include <optional>
#include <vector>

#include "controller/balance/cluster_model.h"

namespace conclave::controller {

// Evens out the numbers of preferred leaders. It changes the order of replicas, which copies
// nothing. If that is not enough, it moves replicas that are too small to matter for the load. Each
// change lowers the sum of the squared numbers, so the changes end.
class LeaderEvener {
 public:
  // `model` must outlive this object.
  explicit LeaderEvener(ClusterModel& model);

  // Plans changes until none helps or `budget` is 0. Subtracts them from `budget`.
  void Run(size_t& budget);

  // Returns the broker with the most leaders if the numbers are not even.
  std::optional<size_t> RemainingSource() const;

 private:
  bool IsUneven(size_t source, size_t target) const;
  std::vector<size_t> FewestFirst() const;
  // Passes one leadership from `source` to a broker with too few, through at most `max_steps`
  // partitions. The brokers between them keep their numbers.
  bool PassOn(size_t source, size_t max_steps);
  bool MoveSmallReplica(size_t source);
  template <class Step>
  void Repeat(size_t& budget, Step step);

  ClusterModel& model_;
  std::vector<size_t> nodes_;
  double mean_ = 0;
  // The LoadEvener would move a replica with more of either measure back.
  ClusterModel::Load negligible_ = {};
};

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_BALANCE_LEADER_EVENER_H_
