#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_LASTING_FAULT_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_LASTING_FAULT_H_

#include <string>
#include <vector>

#include "common/base/random/random.h"
#include "common/base/types/time.h"
#include "tests/simulation/cluster/cluster.h"

namespace conclave::cluster_sim {

// Injects one fault that a healthy cluster must survive if each partition has a spare replica. The
// fault lasts as long as this object exists, so clients cannot simply wait for its end.
class LastingFault {
 public:
  // Hits a replica of the first partition of `topic`, or controllers. `clients` are the names
  // of all clients on the network.
  LastingFault(Cluster& cluster, Random random, const std::string& topic,
               const std::vector<std::string>& clients);
  ~LastingFault();

  // Clients must make progress within this time.
  Duration limit() const { return limit_; }
  const std::string& name() const { return name_; }

  // Returns "" if health names the broken node now, or if the fault has hit several nodes.
  // Otherwise returns what health says. Lets the time pass.
  std::string WhyNotNamed();

 private:
  void BreakSeveralNodes(int leader);
  void BreakNode(const std::string& topic, const std::vector<std::string>& clients);
  void CutFromSomePeers();

  Cluster& cluster_;
  control_sim::ControlPlane& plane_;
  // Enough to detect the fault, to elect a leader, and for a request to the old one to time out.
  Duration limit_ = Duration::Seconds(40);
  Random random_;
  // The broken node; -1 if there are several.
  int node_ = -1;
  int asked_ = 0;
  std::string name_;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_LASTING_FAULT_H_
