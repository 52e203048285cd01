#ifndef CONCLAVE_CLIENT_ADMIN_ADMIN_CLIENT_H_
#define CONCLAVE_CLIENT_ADMIN_ADMIN_CLIENT_H_

#include <string>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/functional/any_invocable.h"
#include "absl/status/statusor.h"
#include "client/admin/broker_answers.h"
#include "client/admin/cluster_caller.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/mutex.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/network/rpc/failover_caller.h"
#include "common/network/rpc/method.h"
#include "common/network/transport/transport.h"
#include "conclave/v1/admin.pb.h"
#include "conclave/v1/balance.pb.h"
#include "conclave/v1/bucket.pb.h"
#include "conclave/v1/clients.pb.h"
#include "conclave/v1/health.pb.h"
#include "conclave/v1/security.pb.h"

namespace conclave::client {

// Administers a cluster: topics, settings, brokers, the controller quorum, users, ACLs and quotas.
//
// The client sends a request to one of the bootstrap endpoints, which may be brokers or
// controllers. If that endpoint is unreachable or not ready, the client tries another one, or a
// broker of which it has learned. If a controller is not active, the client calls the active one.
//
// The client repeats a request only if the attempt before had certainly no effect, or if a
// repetition is harmless. To make retries harmless, the client chooses the id of a new topic, and
// deletes a topic by the id that it had at the time of the call. If the outcome of a request stays
// unknown, HasNoEffect() returns false for the error's code.
//
// Methods may be called from any thread. `done` is called once, on the executor, unless the
// executor stops before. The transport and the executor must outlive the client.
class AdminClient {
 public:
  struct Options {
    // Addresses of one or more brokers or controllers, as host:port.
    std::vector<std::string> bootstrap;
    // The time limit of a request, including all retries. A method that sends several requests may
    // take longer.
    Duration timeout = Duration::Seconds(30);
    // How long the client waits for the answer of one endpoint before it closes the connection and
    // tries the next one.
    Duration attempt_timeout = Duration::Seconds(10);
  };

  template <class Response>
  using Done = absl::AnyInvocable<void(absl::StatusOr<Response>)>;

  AdminClient(Options options, Transport& transport, Executor& executor, Random random);

  // The response contains the result of each topic; see admin.proto.
  void CreateTopics(v1::CreateTopicsRequest request, Done<v1::CreateTopicsResponse> done);
  void DeleteTopics(v1::DeleteTopicsRequest request, Done<v1::DeleteTopicsResponse> done);
  void ListDeletedTopics(v1::ListDeletedTopicsRequest request,
                         Done<v1::ListDeletedTopicsResponse> done);
  void UndeleteTopic(v1::UndeleteTopicRequest request, Done<v1::UndeleteTopicResponse> done);
  void CreatePartitions(v1::CreatePartitionsRequest request,
                        Done<v1::CreatePartitionsResponse> done);
  void ReassignPartitions(v1::ReassignPartitionsRequest request,
                          Done<v1::ReassignPartitionsResponse> done);
  void UnregisterBroker(v1::UnregisterBrokerRequest request,
                        Done<v1::UnregisterBrokerResponse> done);
  void DescribeTopics(v1::DescribeTopicsRequest request, Done<v1::DescribeTopicsResponse> done);
  // Describes topics, including the log start offset, high watermark and log end offset of each
  // partition, as its leader reports them. They are absent if the leader does not answer.
  void DescribeTopicsWithOffsets(v1::DescribeTopicsRequest request,
                                 Done<v1::DescribeTopicsResponse> done);
  void AlterConfigs(v1::AlterConfigsRequest request, Done<v1::AlterConfigsResponse> done);
  // These four functions read and change the settings of the cluster, of brokers and of groups.
  void DescribeSettings(v1::DescribeSettingsRequest request,
                        Done<v1::DescribeSettingsResponse> done);
  void AlterBrokerConfigs(v1::AlterConfigsRequest request, Done<v1::AlterConfigsResponse> done);
  void DescribeGroupConfigs(v1::DescribeGroupConfigsRequest request,
                            Done<v1::DescribeGroupConfigsResponse> done);
  void AlterGroupConfigs(v1::AlterConfigsRequest request, Done<v1::AlterConfigsResponse> done);
  void ElectLeaders(v1::ElectLeadersRequest request, Done<v1::ElectLeadersResponse> done);
  // Deletes the records below the given offsets. The request names partitions by topic name. The
  // client sends it to the leaders of the partitions, and again if a leader moves. The response
  // contains a result for each partition. With the error REQUEST_TIMED_OUT or NETWORK_EXCEPTION the
  // records may still be deleted later.
  void DeleteRecords(v1::DeleteRecordsRequest request, Done<v1::DeleteRecordsResponse> done);
  void DescribeQuorum(v1::DescribeQuorumRequest request, Done<v1::DescribeQuorumResponse> done);
  void DescribeCluster(v1::DescribeClusterRequest request, Done<v1::DescribeClusterResponse> done);
  // Lists the brokers. Unlike DescribeCluster, this needs no permission. Only the ids, addresses
  // and states are certain to be set, and fenced brokers may be missing.
  void FindBrokers(Done<v1::DescribeClusterResponse> done);
  template <class Request, class Response>
  void CallAnyBroker(const Method<Request, Response>& method, Request request, Done<Response> done);
  // ChangeVoters and TransferLeader perform one step of the change in each call. Repeat the call
  // until the response has no `waiting_for`.
  void ChangeVoters(v1::ChangeVotersRequest request, Done<v1::ChangeVotersResponse> done);
  void TransferLeader(v1::TransferLeaderRequest request, Done<v1::TransferLeaderResponse> done);
  // Takes one step to raise the feature level; see v1::UpgradeClusterRequest.
  void UpgradeCluster(v1::UpgradeClusterRequest request, Done<v1::UpgradeClusterResponse> done);
  // Asks all active brokers about themselves; see health.proto. A broker that does not answer has
  // an error in the result.
  void DescribeBrokers(v1::DescribeBrokerRequest request, Done<BrokerAnswers> done);
  // Asks all active brokers for their clients, and merges the answers; see clients.proto. It fails
  // only if no broker answers.
  void ListClients(v1::ListClientsRequest request, Done<v1::ListClientsResponse> done);
  // Deletes a log in stray/ of an active broker. The client does not repeat the request.
  void DeleteStrayLog(v1::DeleteStrayLogRequest request, Done<v1::DeleteStrayLogResponse> done);
  // Asks one node for its own state. To choose the node, make it the only bootstrap endpoint.
  void InspectNode(v1::InspectNodeRequest request, Done<v1::InspectNodeResponse> done);
  // Finds everything in the cluster that does not work as it should; see health.proto.
  void GetHealth(v1::GetHealthRequest request, Done<v1::GetHealthResponse> done);
  void CheckStop(v1::CheckStopRequest request, Done<v1::CheckStopResponse> done);

  // These methods describe and control the balancer; see balance.proto.
  void GetBalance(v1::GetBalanceRequest request, Done<v1::GetBalanceResponse> done);
  void AlterBalance(v1::AlterBalanceRequest request, Done<v1::AlterBalanceResponse> done);
  // Asks the cluster to move all replicas off a broker or a directory; GetBalance reports the
  // progress. If the client had to repeat the request, `has_changed` may be false, and an empty
  // broker may already have been removed (BROKER_ID_NOT_REGISTERED).
  void DecommissionBroker(v1::DecommissionBrokerRequest request,
                          Done<v1::DecommissionBrokerResponse> done);

  // These methods manage the cluster's bucket for tiered storage; see bucket.proto. SetBucket and
  // VerifyBucket run on an active broker, and the client does not retry them.
  void SetBucket(v1::SetBucketRequest request, Done<v1::SetBucketResponse> done);
  void VerifyBucket(v1::VerifyBucketRequest request, Done<v1::VerifyBucketResponse> done);
  void AlterBucket(v1::AlterBucketRequest request, Done<v1::AlterBucketResponse> done);
  void GetBucket(v1::GetBucketRequest request, Done<v1::GetBucketResponse> done);

  // Users, ACLs and quotas; see security.proto and security_requests.h.
  void AlterUsers(v1::AlterUsersRequest request, Done<v1::AlterUsersResponse> done);
  void DescribeUsers(v1::DescribeUsersRequest request, Done<v1::DescribeUsersResponse> done);
  void CreateAcls(v1::CreateAclsRequest request, Done<v1::CreateAclsResponse> done);
  void DeleteAcls(v1::DeleteAclsRequest request, Done<v1::DeleteAclsResponse> done);
  void DescribeAcls(v1::DescribeAclsRequest request, Done<v1::DescribeAclsResponse> done);
  void ExplainAccess(v1::ExplainAccessRequest request, Done<v1::ExplainAccessResponse> done);
  void AlterRoles(v1::AlterRolesRequest request, Done<v1::AlterRolesResponse> done);
  void RevokeCertificate(v1::RevokeCertificateRequest request,
                         Done<v1::RevokeCertificateResponse> done);
  void ListRevocations(v1::ListRevocationsRequest request, Done<v1::ListRevocationsResponse> done);
  void AlterQuotas(v1::AlterQuotasRequest request, Done<v1::AlterQuotasResponse> done);
  void DescribeQuotas(v1::DescribeQuotasRequest request, Done<v1::DescribeQuotasResponse> done);

 private:
  template <class Request, class Response>
  void Call(const Method<Request, Response>& method, Request request, Repeatable repeatable,
            Done<Response> done);
  TopicId DrawTopicId();

  const Duration timeout_;
  const Duration attempt_timeout_;
  Transport& transport_;
  Executor& executor_;
  ClusterCaller caller_;
  Mutex random_mutex_;
  Random random_ ABSL_GUARDED_BY(random_mutex_);
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_ADMIN_ADMIN_CLIENT_H_
