#ifndef CONCLAVE_CONTROLLER_BALANCE_LEADER_EVENER_H_
#define CONCLAVE_CONTROLLER_BALANCE_LEADER_EVENER_H_

#include <optional>
#include <vector>

#include "controller/balance/cluster_model.h"

namespace conclave::controller {

// Evens out the numbers of preferred leaders. It changes the order of replicas, which copies
// nothing. If that is not enough, it moves replicas that are too small to matter for the load. Each
// change lowers the sum of the squared leader counts, so the algorithm terminates.
class LeaderEvener {
 public:
  // `model` must outlive this object.
  explicit LeaderEvener(ClusterModel& model);

  // Plans changes until no change improves the leader balance, or `budget` is 0. Each change
  // decrements `budget`.
  void Run(size_t& budget);

  // Returns the broker with the most preferred leaders; nullopt if the leader counts are balanced.
  std::optional<size_t> RemainingSource() const;

 private:
  bool IsUneven(size_t source, size_t target) const;
  std::vector<size_t> FewestFirst() const;
  // Shifts one preferred leadership from `source` to a broker with too few, along a chain of at
  // most `max_steps` partitions. Each intermediate broker gains one leadership and loses one.
  bool PassOn(size_t source, size_t max_steps);
  bool MoveSmallReplica(size_t source);
  template <class Step>
  void Repeat(size_t& budget, Step step);

  ClusterModel& model_;
  std::vector<size_t> nodes_;
  double mean_ = 0;
  // Only replicas with fewer bytes and less traffic than this may move. LoadEvener would undo the
  // move of a larger replica.
  ClusterModel::Load negligible_ = {};
};

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_BALANCE_LEADER_EVENER_H_
