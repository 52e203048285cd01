#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_BALANCE_WORKLOAD_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_BALANCE_WORKLOAD_H_

#include <functional>
#include <optional>
#include <set>
#include <string>

#include "common/base/random/random.h"
#include "common/network/rpc/method.h"
#include "conclave/v1/balance.pb.h"
#include "tests/simulation/cluster/cluster.h"
#include "tests/simulation/cluster/coverage.h"
#include "tests/simulation/controllers/fault_schedule.h"

namespace conclave::cluster_sim {

// An operator of a cluster whose balancer is on. It adds, loses and decommissions brokers, moves
// replicas between directories, cancels moves, and pauses and limits the balancer. At least three
// brokers always remain.
class BalanceWorkload : public FaultSchedule {
 public:
  // `cluster` and `coverage` must outlive this object.
  BalanceWorkload(Cluster& cluster, const Random& random, Coverage& coverage, std::string topic);

  void End() { Finish(); }
  // Starts the lost brokers that are still registered.
  void ReviveLostBrokers();

  // Call this after all faults have ended. Runs the cluster, and checks that the balancer comes to
  // rest and has either met each goal or says why it cannot. A lost broker returns only if the
  // balancer could not replace all its replicas.
  void Settle();

 private:
  void AddBroker();
  void LoseBroker();
  void DecommissionBroker();
  void DecommissionDirectory();
  void Decommission(v1::DecommissionBrokerRequest request);
  void ChangeMoves();
  void ChangeBalancer();

  // Returns a broker that may leave the cluster, or nullopt.
  std::optional<int> TakeLeavingBroker();
  std::string AnyPath(int broker);
  template <class Request, class Response>
  void Send(
      const Method<Request, Response>& method, const Request& request,
      std::function<void(absl::StatusOr<Response>)> done = [](absl::StatusOr<Response>) {});
  std::optional<v1::GetBalanceResponse> AskForStatus();
  // Returns false after a violation.
  bool AwaitRest();
  bool BreaksRackRule() const;
  void CheckGoals(const v1::GetBalanceResponse& status);

  Cluster& cluster_;
  control_sim::ControlPlane& plane_;
  Coverage& coverage_;
  const std::string topic_;
  // The brokers that were lost, or whose decommission was requested.
  std::set<int> leaving_;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_BALANCE_WORKLOAD_H_
