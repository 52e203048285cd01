#ifndef CONCLAVE_TESTS_SIMULATION_OPERATOR_MACHINES_H_
#define CONCLAVE_TESTS_SIMULATION_OPERATOR_MACHINES_H_

#include "tests/simulation/operator/model.h"
#include "tests/simulation/operator/random_operator.h"
#include "tests/simulation/operator/world.h"

namespace conclave::operator_sim {

// Stops, breaks and repairs machines, as an operator or an accident would. The references must
// outlive this object.
class Machines {
 public:
  Machines(World& world, Model& model, RandomOperator& admin)
      : world_(world), model_(model), admin_(admin) {}

  // Stops, kills or switches off one broker, and starts some of the stopped ones.
  void StopBroker();
  void StartAll();
  void RestartController();
  void CutPowerOfAll();
  // Does nothing unless all replicas are in sync.
  void ReplaceDisk();
  // Restarts all nodes with the program of this version.
  void InstallNewVersion();
  // Lets the object store fail for some seconds.
  void InterruptStore();
  // Makes each controller a voter again.
  void AddVoters();
  // Destroys the disks of the controllers, and follows docs/emergencies.md.
  void RecoverQuorum();
  // Destroys the cluster, and follows docs/bucket.md. Stop the applications first.
  void Restore();

 private:
  void Start(int node);
  // Returns true if the bucket has everything.
  bool Flush();

  World& world_;
  Model& model_;
  RandomOperator& admin_;
};

}  // namespace conclave::operator_sim

#endif  // CONCLAVE_TESTS_SIMULATION_OPERATOR_MACHINES_H_
