#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_DIRECTORY_FAULTS_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_DIRECTORY_FAULTS_H_

#include "tests/simulation/cluster/cluster.h"
#include "tests/simulation/cluster/coverage.h"
#include "tests/simulation/controllers/fault_schedule.h"

namespace conclave::cluster_sim {

// The faults and changes that concern one of the data directories of a broker. The Nemesis adds
// disks that fail, fill up and hang.
class DirectoryFaults : public FaultSchedule {
 public:
  // With `loses_disks`, an operator also replaces and removes disks.
  DirectoryFaults(Cluster& cluster, const Random& random, Coverage& coverage, bool loses_disks);

  // Mounts all disks again.
  void End();

 private:
  // Returns a disk that the broker uses.
  int AnyDisk(int broker);
  void Restart(int broker);
  void Unmount();
  void MountAll();
  void Add();
  void Freeze();
  // All brokers stop, so that the lost replicas may be the last members of their ISRs. The broker
  // with the lost disk returns first.
  void Lose();

  Cluster& cluster_;
  control_sim::ControlPlane& plane_;
  Coverage& coverage_;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_DIRECTORY_FAULTS_H_
