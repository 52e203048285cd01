#ifndef CONCLAVE_BROKER_SERVER_GROUP_GROUP_SERVICE_H_
#define CONCLAVE_BROKER_SERVER_GROUP_GROUP_SERVICE_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/partition/replica_manager.h"
#include "broker/server/coordinator/coordinator_set.h"
#include "broker/server/group/group_call_scheduler.h"
#include "broker/server/group/group_coordinator_driver.h"
#include "broker/server/group/share_group_monitor.h"
#include "common/base/executor/executor.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/data/config/broker_config.h"
#include "common/data/metadata/delta.h"
#include "common/data/metadata/image.h"
#include "common/network/rpc/failover_caller.h"
#include "common/network/rpc/server.h"
#include "conclave/v1/group.pb.h"

namespace conclave::broker {

// Serves consumer groups and share groups. It finds the coordinator of a group. It also coordinates
// the groups whose partition of __consumer_offsets this broker leads. It creates that topic when it
// is first needed.
//
// Not thread-safe; used on the shard's executor, and destroyed after that has stopped.
// All references must outlive it.
class GroupService {
 public:
  // `controllers` must call back on the executor of `peers`.
  GroupService(const BrokerConfig& config, const Random& random, ReplicaManager& replicas,
               FailoverCaller& controllers, InterBrokerClient& peers, CoordinatorMemory& memory);
  ~GroupService();

  void AddMethods(MethodTable& table);
  // Applies the settings that can change at run time.
  void SetConfig(const BrokerConfig& config);

  // Passes the changes of topics to the coordinators.
  void OnMetadata(const MetadataDelta& delta);

  // Returns the committed state of all groups that this broker coordinates. The pointers are valid
  // until the next change.
  std::vector<const group::GroupImage*> Images() const;
  const ShareGroupMonitor& share_monitor() const { return share_monitor_; }

  // Deletes the pending offsets of a transaction that will never get a marker. If that fails, they
  // stay in Images().
  void AbortTransaction(const std::string& group, ProducerId producer, int32_t number);

 private:
  class MemberStream;
  using ReplyHandler = std::function<void(group::Reply)>;

  std::shared_ptr<GroupCoordinatorDriver> MakeDriver(std::unique_ptr<Leadership> leadership);
  GroupCoordinatorDriver::Outputs DriverOutputs();
  // Returns the driver of the group's coordinator; an error such as NOT_COORDINATOR if it is not on
  // this shard.
  absl::StatusOr<GroupCoordinatorDriver*> DriverOf(const std::string& group);
  // Returns the committed progress of a share group in a partition; nullptr if this shard does not
  // have it.
  const share::Progress* FindProgress(const std::string& group, const PartitionId& id);

  template <class Request, class Response, class Part>
  void AddCall(MethodTable& table, const Method<Request, Response>& method,
               void (Part::*call)(group::RequestId, const Request&, group::Now));
  // Checks a request, and passes it to StartCall().
  template <class Request, class Response, class Part>
  void ServeCall(void (Part::*call)(group::RequestId, const Request&, group::Now), Request request,
                 const RequestContext& context, bool is_for_users, Responder<Response> respond);
  // Passes a request to its coordinator. `user` is empty if a broker has sent it. After an error,
  // `handler` is not called.
  template <class Request, class Part>
  absl::Status StartCall(void (Part::*call)(group::RequestId, const Request&, group::Now),
                         const Request& request, const std::string& user, ReplyHandler handler);
  // Returns a handler that passes the coordinator's reply to `answer`.
  template <class Response, class Answer>
  ReplyHandler HandlerFor(const std::string& group, Answer answer);
  void AddShareMethods(MethodTable& table);
  void DescribeGroups(const FairBudget& budget, const v1::DescribeGroupsRequest& request,
                      const RequestContext& caller, Responder<v1::DescribeGroupsResponse> respond);
  void ListGroups(const v1::ListGroupsRequest& request, const RequestContext& caller,
                  Responder<v1::ListGroupsResponse> respond);
  group::RequestId NewRequest(ReplyHandler handler);

  group::CoordinatorConfig config_;
  Random random_;
  ReplicaManager& replicas_;
  InterBrokerClient& peers_;
  CoordinatorMemory& memory_;
  Executor& executor_;
  CoordinatorSet<GroupCoordinatorDriver, group::GroupImage> coordinators_;
  ShareGroupMonitor share_monitor_;
  GroupCallScheduler scheduler_{executor_};
  uint64_t last_driver_ = 0;
  uint64_t last_stream_ = 0;
  uint64_t last_request_ = 0;
  std::map<group::StreamId, std::unique_ptr<MemberStream>> member_streams_;
  std::map<group::RequestId, ReplyHandler> requests_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_GROUP_GROUP_SERVICE_H_
