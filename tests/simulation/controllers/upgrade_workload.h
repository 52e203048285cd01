#ifndef CONCLAVE_TESTS_SIMULATION_CONTROLLERS_UPGRADE_WORKLOAD_H_
#define CONCLAVE_TESTS_SIMULATION_CONTROLLERS_UPGRADE_WORKLOAD_H_

#include <cstdint>
#include <utility>

#include "absl/status/status.h"
#include "common/base/random/random.h"
#include "common/data/feature/release.h"
#include "tests/simulation/controllers/control_plane.h"

namespace conclave::control_sim {

// An operator who upgrades the cluster while other faults happen. It restarts nodes with the new
// program, takes some back, and tries to raise the feature level at any time. No registered broker
// and no voter may refuse to start or end because of this. Once the level is raised, all
// directories must refuse the old program. `plane` must outlive this object, and must not run
// afterwards.
class UpgradeWorkload {
 public:
  struct Counters {
    uint64_t upgraded = 0;
    uint64_t taken_back = 0;
    uint64_t refused = 0;
    // Nodes that have ended because they tried to join with the old program.
    uint64_t outsiders = 0;
  };

  // Returns a program that supports the levels up to this one.
  static Release ReleaseWith(FeatureLevel highest_level);

  UpgradeWorkload(ControlPlane& plane, const Random& random, Release new_release)
      : plane_(plane),
        random_(random),
        old_(plane.options().release),
        new_(std::move(new_release)) {}

  void Start();
  // Upgrades all remaining nodes now, and then raises the level.
  void Finish();
  bool is_raised() const { return is_raised_; }
  const Counters& counters() const { return counters_; }

 private:
  void Schedule();
  void Act();
  void Replace(int node, const Release& release);
  void Raise();
  void CheckOldProgramIsRefused();
  // Returns true if a controller that requires the new level has the node as a voter, or as a
  // registered broker.
  bool IsMember(int node) const;
  // The active controller cannot ask a node that has not joined yet for its version. If such a node
  // ends because its program is too old, installs the new one and returns true.
  bool UpgradeOutsider(int node, const absl::Status& why_ended);

  ControlPlane& plane_;
  Random random_;
  const Release old_;
  const Release new_;
  Counters counters_;
  bool is_asking_ = false;
  // False once a request may have taken the first step.
  bool may_go_back_ = true;
  bool is_finishing_ = false;
  bool is_raised_ = false;
};

}  // namespace conclave::control_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CONTROLLERS_UPGRADE_WORKLOAD_H_
