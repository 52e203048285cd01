#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_UNDELETE_WORKLOAD_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_UNDELETE_WORKLOAD_H_

#include <functional>
#include <map>
#include <optional>
#include <string>

#include "client/group/coordinator_caller.h"
#include "common/base/random/random.h"
#include "common/network/rpc/method.h"
#include "tests/simulation/cluster/cluster.h"
#include "tests/simulation/cluster/coverage.h"
#include "tests/simulation/controllers/fault_schedule.h"

namespace conclave::cluster_sim {

// An operator who creates, deletes, undeletes and purges topics under a few names, while a client
// writes records and commits offsets. The topics therefore take each other's names.
//
// Each topic that the cluster has not purged must have all its acknowledged records and its
// committed offset at the end, and no client may see a topic while it is deleted.
class UndeleteWorkload : public FaultSchedule {
 public:
  // `cluster` and `coverage` must outlive this object.
  UndeleteWorkload(Cluster& cluster, const Random& random, Coverage& coverage);

  void End() { Finish(); }
  // Undeletes the remaining topics and checks them. Call this after the faults have ended. Returns
  // true if the simulation can continue.
  bool CheckFinal();

 private:
  struct Written {
    // The acknowledged records by their offsets.
    std::map<int64_t, std::string> records;
    bool has_committed_offset = false;
  };

  void Create();
  void Delete();
  void Undelete();
  void Write();
  void Commit();
  void List();
  // Returns one of the topics of this workload, as some broker knows it.
  std::optional<Topic> AnyTopic();
  std::string AnyName() { return "undo-" + std::to_string(random().Below(3)); }
  // Sends one request to `broker`, or to any broker. Calls `done` only after a success.
  template <class Request, class Response, class Done>
  void Call(const Method<Request, Response>& method, const Request& request, Done done,
            int broker = -1);

  // Returns the topic as the active controller knows it; nullopt if it has been purged.
  std::optional<Topic> AwaitVisible(TopicId id);
  void CheckRecords(const Topic& topic, const Written& written);
  void CheckOffset(const Topic& topic);

  Cluster& cluster_;
  Coverage& coverage_;
  client::CoordinatorCaller coordinator_;
  std::map<TopicId, Written> topics_;
  int last_value_ = 0;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_UNDELETE_WORKLOAD_H_
