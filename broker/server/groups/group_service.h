#ifndef CONCLAVE_BROKER_SERVER_GROUPS_GROUP_SERVICE_H_
#define CONCLAVE_BROKER_SERVER_GROUPS_GROUP_SERVICE_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/partition/replica_set.h"
#include "broker/server/groups/group_host.h"
#include "broker/server/groups/group_replayer.h"
#include "common/executor/executor.h"
#include "common/metadata/delta.h"
#include "common/metadata/image.h"
#include "common/random/random.h"
#include "common/rpc/failover_caller.h"
#include "common/rpc/server.h"
#include "common/types/ids.h"
#include "conclave/v1/group.pb.h"

namespace conclave::broker {

// Serves consumer groups (group.proto). It finds the coordinator of a group. It also coordinates
// the groups whose partition of __consumer_offsets this broker leads. It creates that topic when it
// is first needed.
//
// Not thread-safe; used on the shard's executor, and destroyed after that has stopped.
// All references must outlive it.
class GroupService {
 public:
  // `controllers` must call back on `executor`.
  GroupService(ClusterId cluster_id, BrokerId self, Duration offsets_retention,
               const Random& random, ReplicaSet& replicas, FailoverCaller& controllers,
               Executor& executor);
  ~GroupService();

  void AddMethods(MethodTable& table);

  // Must be called after the replicas have applied a change of the metadata. Must also be called,
  // with nullptr, after replicas have changed their roles for another reason.
  void OnMetadata(const MetadataDelta* delta);

  // Returns the committed state of all groups that this broker coordinates. The pointers are valid
  // until the next change.
  std::vector<const group::GroupImage*> Images() const;

 private:
  class MemberStream;
  using ReplyHandler = std::function<void(group::Reply)>;

  // Makes sure that each replica of __consumer_offsets on this broker has one replayer.
  void UpdateReplayers();
  void LoadHost(int32_t partition);
  // Starts and ends coordinators, after the leadership of partitions has changed.
  void UpdateHosts();
  GroupHost::Outputs HostOutputs();
  void NotifyTopicsChanged(const MetadataDelta& delta);
  // Returns the host of the group's partition. Errors: COORDINATOR_NOT_AVAILABLE if the partition
  // has no leader, or if this broker is still becoming the leader. NOT_COORDINATOR, with the
  // leader's address, if another broker is the leader.
  absl::StatusOr<GroupHost*> HostOf(const std::string& group);
  v1::NodeHint HintOf(const Topic& topic, int32_t partition) const;
  // Returns true if this broker leads the partition of __consumer_offsets, but its leadership is
  // not confirmed. NotConfirmed() returns the error for clients then.
  bool IsUnconfirmed(const Topic& topic, int32_t partition) const;
  absl::Status NotConfirmed(int32_t partition) const;
  absl::StatusOr<v1::FindCoordinatorResponse> FindCoordinator(const std::string& group);
  void CreateOffsetsTopic();
  static void WarnOfFewReplicas(int32_t replicas);

  template <class Request, class Response, class Part>
  void AddCall(MethodTable& table, const Method<Request, Response>& method,
               void (Part::*call)(group::RequestId, const Request&, group::Now));
  void DescribeGroups(const v1::DescribeGroupsRequest& request, const RequestContext& caller,
                      Responder<v1::DescribeGroupsResponse> respond);
  void ListGroups(const v1::ListGroupsRequest& request, const RequestContext& caller,
                  Responder<v1::ListGroupsResponse> respond);
  // The error while this broker is still becoming the leader of `partition`.
  absl::Status NotStarted(const std::string& group, int32_t partition) const;
  group::RequestId NewRequest(ReplyHandler handler);

  const ClusterId cluster_id_;
  const BrokerId self_;
  const Duration offsets_retention_;
  Random random_;
  ReplicaSet& replicas_;
  FailoverCaller& controllers_;
  Executor& executor_;
  bool creating_ = false;
  std::map<int32_t, std::shared_ptr<GroupReplayer>> replayers_;
  // The hosts of the partitions of __consumer_offsets that this broker leads, by partition number.
  std::map<int32_t, std::shared_ptr<GroupHost>> hosts_;
  uint64_t last_host_ = 0;
  uint64_t last_stream_ = 0;
  uint64_t last_request_ = 0;
  std::map<group::StreamId, std::unique_ptr<MemberStream>> member_streams_;
  std::map<group::RequestId, ReplyHandler> requests_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_GROUPS_GROUP_SERVICE_H_
