#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_SETTINGS_WORKLOAD_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_SETTINGS_WORKLOAD_H_

#include <string>

#include "common/base/random/random.h"
#include "tests/simulation/cluster/cluster.h"
#include "tests/simulation/cluster/coverage.h"
#include "tests/simulation/controllers/fault_schedule.h"

namespace conclave::cluster_sim {

// An operator who sets and unsets settings of the cluster and of single brokers. Whatever values it
// sets, the cluster must keep the promises that the other checks expect.
class SettingsWorkload : public FaultSchedule {
 public:
  // `cluster` and `coverage` must outlive this object.
  SettingsWorkload(Cluster& cluster, const Random& random, Coverage& coverage);

  void End() { Finish(); }

 private:
  void ChangeCodec();
  void ChangeBrokers();
  void ChangeControllers();
  // Sets the value, or sometimes unsets the key. `name` is the id of a broker, or empty.
  void Change(const std::string& name, const std::string& key, const std::string& value);
  std::string Between(int64_t least, int64_t most) {
    return std::to_string(random().Between(least, most));
  }

  Cluster& cluster_;
  Coverage& coverage_;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_SETTINGS_WORKLOAD_H_
