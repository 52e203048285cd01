#ifndef CONCLAVE_TESTS_SIMULATION_CONTROLLERS_QUORUM_WORKLOAD_H_
#define CONCLAVE_TESTS_SIMULATION_CONTROLLERS_QUORUM_WORKLOAD_H_

#include <cstdint>
#include <functional>

#include "common/base/random/random.h"
#include "conclave/v1/admin.pb.h"
#include "tests/simulation/controllers/control_plane.h"

namespace conclave::control_sim {

// An operator who changes the controllers while other faults happen. It replaces their disks,
// changes their addresses, transfers the leadership and damages snapshots. It starts the next
// change only when the quorum is complete. `plane` must outlive it, and must not run afterwards.
class QuorumWorkload {
 public:
  struct Counters {
    uint64_t replacements = 0;
    uint64_t moves = 0;
    uint64_t transfers = 0;
    uint64_t damages = 0;
  };

  QuorumWorkload(ControlPlane& plane, const Random& random) : plane_(plane), random_(random) {}

  void Start() { Schedule(); }
  // Begins no further changes. A change of the voters that has begun goes on.
  void Stop() { is_stopped_ = true; }
  bool idle() const { return open_changes_ == 0; }

  // Gives a controller an empty disk, starts it and adds it as a voter. Repeats the requests until
  // they succeed.
  void Replace(int node, std::function<void()> done);

  const Counters& counters() const { return counters_; }

 private:
  void Schedule();
  void Act();
  bool IsComplete() const;
  void Restart(int node, const std::function<void()>& while_down);
  v1::QuorumMemberId IdOf(int node) const;
  void ChangeVoters(const v1::ChangeVotersRequest& request, std::function<void()> done);

  ControlPlane& plane_;
  Random random_;
  Counters counters_;
  int open_changes_ = 0;
  bool is_stopped_ = false;
  // Only answers after this time show the state of a controller that was restarted.
  MonotonicTime last_restart_;
};

}  // namespace conclave::control_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CONTROLLERS_QUORUM_WORKLOAD_H_
