#include "client/admin/admin_client.h"

#include <algorithm>
#include <map>
#include <memory>
#include <utility>

#include "client/admin/client_merge.h"
#include "client/admin/leader_offsets.h"
#include "client/admin/record_deletion.h"
#include "common/base/error/error.h"
#include "common/network/rpc/admin_methods.h"
#include "common/network/rpc/call_nodes.h"
#include "common/network/rpc/client.h"
#include "common/network/rpc/security_methods.h"
#include "conclave/v1/errors.pb.h"

namespace conclave::client {

AdminClient::AdminClient(Options options, Transport& transport, Executor& executor, Random random)
    : timeout_(options.timeout),
      attempt_timeout_(options.attempt_timeout),
      transport_(transport),
      executor_(executor),
      caller_({options.bootstrap, options.timeout, options.attempt_timeout}, transport, executor),
      random_(random) {}

template <class Request, class Response>
void AdminClient::Call(const Method<Request, Response>& method, Request request,
                       Repeatable repeatable, Done<Response> done) {
  caller_.Call<Request, Response>(method, std::move(request), repeatable,
                                  executor_.clock().Now() + timeout_, std::move(done));
}

TopicId AdminClient::DrawTopicId() {
  const MutexLock lock(random_mutex_);
  const uint64_t high = random_.Next();
  return TopicId::FromRandom(high, random_.Next());
}

void AdminClient::CreateTopics(v1::CreateTopicsRequest request,
                               Done<v1::CreateTopicsResponse> done) {
  for (v1::NewTopic& topic : *request.mutable_topics()) {
    if (topic.topic_id().empty()) topic.set_topic_id(DrawTopicId().ToBytes());
  }
  Call(admin_methods::kCreateTopics, std::move(request), Repeatable::kYes, std::move(done));
}

void AdminClient::DeleteTopics(v1::DeleteTopicsRequest request,
                               Done<v1::DeleteTopicsResponse> done) {
  // The caller may name the ids itself, so that a later topic with the same name is never deleted.
  if (!request.topic_ids().empty() && std::ranges::count(request.topic_ids(), std::string()) == 0) {
    return Call(admin_methods::kDeleteTopics, std::move(request), Repeatable::kYes,
                std::move(done));
  }
  // A purge is sent without an id, so that the controller can refuse it if several topics have the
  // name.
  if (request.purge())
    return Call(admin_methods::kDeleteTopics, std::move(request), Repeatable::kNo, std::move(done));
  v1::DescribeTopicsRequest describe;
  *describe.mutable_names() = request.names();
  DescribeTopics(
      std::move(describe), [this, request = std::move(request), done = std::move(done)](
                               absl::StatusOr<v1::DescribeTopicsResponse> topics) mutable {
        if (!topics.ok()) return done(topics.status());
        request.clear_topic_ids();
        Repeatable repeatable = Repeatable::kYes;
        for (const v1::TopicDescription& topic : topics->topics()) {
          request.add_topic_ids(topic.topic_id());
          if (topic.topic_id().empty()) repeatable = Repeatable::kNo;
        }
        Call(admin_methods::kDeleteTopics, std::move(request), repeatable, std::move(done));
      });
}

void AdminClient::ListDeletedTopics(v1::ListDeletedTopicsRequest request,
                                    Done<v1::ListDeletedTopicsResponse> done) {
  Call(admin_methods::kListDeletedTopics, std::move(request), Repeatable::kYes, std::move(done));
}

void AdminClient::UndeleteTopic(v1::UndeleteTopicRequest request,
                                Done<v1::UndeleteTopicResponse> done) {
  // With the id, a repetition succeeds and changes nothing.
  if (!request.topic_id().empty())
    return Call(admin_methods::kUndeleteTopic, std::move(request), Repeatable::kYes,
                std::move(done));
  ListDeletedTopics({}, [this, request = std::move(request), done = std::move(done)](
                            absl::StatusOr<v1::ListDeletedTopicsResponse> deleted) mutable {
    if (!deleted.ok()) return done(deleted.status());
    const auto& topics = deleted->topics();
    const bool is_known = std::ranges::count(topics, request.name(), &v1::DeletedTopic::name) == 1;
    if (is_known)
      request.set_topic_id(
          std::ranges::find(topics, request.name(), &v1::DeletedTopic::name)->topic_id());
    Call(admin_methods::kUndeleteTopic, std::move(request),
         is_known ? Repeatable::kYes : Repeatable::kNo, std::move(done));
  });
}

void AdminClient::CreatePartitions(v1::CreatePartitionsRequest request,
                                   Done<v1::CreatePartitionsResponse> done) {
  // The request contains the total number of partitions, so a repetition changes nothing.
  Call(admin_methods::kCreatePartitions, std::move(request), Repeatable::kYes, std::move(done));
}

void AdminClient::ReassignPartitions(v1::ReassignPartitionsRequest request,
                                     Done<v1::ReassignPartitionsResponse> done) {
  // A repetition keeps the replicas that the controller chose at the first attempt.
  Call(admin_methods::kReassignPartitions, std::move(request), Repeatable::kYes, std::move(done));
}

void AdminClient::UnregisterBroker(v1::UnregisterBrokerRequest request,
                                   Done<v1::UnregisterBrokerResponse> done) {
  // A repetition would fail, because the broker is no longer registered.
  Call(admin_methods::kUnregisterBroker, std::move(request), Repeatable::kNo, std::move(done));
}

void AdminClient::DescribeTopics(v1::DescribeTopicsRequest request,
                                 Done<v1::DescribeTopicsResponse> done) {
  Call(admin_methods::kDescribeTopics, std::move(request), Repeatable::kYes, std::move(done));
}

void AdminClient::DescribeTopicsWithOffsets(v1::DescribeTopicsRequest request,
                                            Done<v1::DescribeTopicsResponse> done) {
  DescribeTopics(
      std::move(request),
      [this, done = std::move(done)](absl::StatusOr<v1::DescribeTopicsResponse> topics) mutable {
        if (!topics.ok()) return done(std::move(topics));
        FindBrokers([this, topics = *std::move(topics), done = std::move(done)](
                        absl::StatusOr<v1::DescribeClusterResponse> cluster) mutable {
          // Without the addresses of the leaders the response lacks offsets, but it is still
          // useful.
          std::map<int32_t, std::string> brokers;
          if (cluster.ok()) {
            for (const v1::BrokerDescription& broker : cluster->brokers()) {
              brokers[broker.broker_id()] = broker.endpoint();
            }
          }
          FillLeaderOffsets(std::move(topics), brokers, executor_.clock().Now() + attempt_timeout_,
                            transport_, executor_, std::move(done));
        });
      });
}

void AdminClient::AlterConfigs(v1::AlterConfigsRequest request,
                               Done<v1::AlterConfigsResponse> done) {
  // A repetition sets the same keys to the same values.
  Call(admin_methods::kAlterConfigs, std::move(request), Repeatable::kYes, std::move(done));
}

void AdminClient::ElectLeaders(v1::ElectLeadersRequest request,
                               Done<v1::ElectLeadersResponse> done) {
  // A repetition finds the leader elected and changes nothing.
  Call(admin_methods::kElectLeaders, std::move(request), Repeatable::kYes, std::move(done));
}

void AdminClient::DeleteRecords(v1::DeleteRecordsRequest request,
                                Done<v1::DeleteRecordsResponse> done) {
  const auto deletion =
      std::make_shared<RecordDeletion>(*this, transport_, executor_, std::move(request),
                                       executor_.clock().Now() + timeout_, std::move(done));
  executor_.Post([deletion] { deletion->Start(); });
}

void AdminClient::DescribeQuorum(v1::DescribeQuorumRequest request,
                                 Done<v1::DescribeQuorumResponse> done) {
  Call(admin_methods::kDescribeQuorum, std::move(request), Repeatable::kYes, std::move(done));
}

void AdminClient::ChangeVoters(v1::ChangeVotersRequest request,
                               Done<v1::ChangeVotersResponse> done) {
  Call(admin_methods::kChangeVoters, std::move(request), Repeatable::kYes, std::move(done));
}

void AdminClient::UpgradeCluster(v1::UpgradeClusterRequest request,
                                 Done<v1::UpgradeClusterResponse> done) {
  Call(admin_methods::kUpgradeCluster, std::move(request), Repeatable::kYes, std::move(done));
}

void AdminClient::TransferLeader(v1::TransferLeaderRequest request,
                                 Done<v1::TransferLeaderResponse> done) {
  Call(admin_methods::kTransferLeader, std::move(request), Repeatable::kYes, std::move(done));
}

void AdminClient::DescribeCluster(v1::DescribeClusterRequest request,
                                  Done<v1::DescribeClusterResponse> done) {
  Call(admin_methods::kDescribeCluster, std::move(request), Repeatable::kYes, std::move(done));
}

void AdminClient::FindBrokers(Done<v1::DescribeClusterResponse> done) {
  caller_.FindBrokers(executor_.clock().Now() + timeout_, std::move(done));
}

void AdminClient::DescribeBrokers(v1::DescribeBrokerRequest request, Done<BrokerAnswers> done) {
  FindBrokers([this, request = std::move(request), done = std::move(done)](
                  absl::StatusOr<v1::DescribeClusterResponse> cluster) mutable {
    if (!cluster.ok()) return done(cluster.status());
    AskBrokers(*cluster, std::move(request),
               executor_.clock().Now() + std::min(timeout_, attempt_timeout_), transport_,
               executor_, std::move(done));
  });
}

void AdminClient::ListClients(v1::ListClientsRequest request, Done<v1::ListClientsResponse> done) {
  FindBrokers([this, request = std::move(request), done = std::move(done)](
                  absl::StatusOr<v1::DescribeClusterResponse> cluster) mutable {
    if (!cluster.ok()) return done(cluster.status());
    request.set_cluster_id(cluster->cluster_id());
    CallNodes(
        transport_, UnfencedBrokers(*cluster), admin_methods::kListClients,
        [&](BrokerId) { return request; },
        executor_.clock().Now() + std::min(timeout_, attempt_timeout_), executor_)
        .Then([done = std::move(done)](ClientsByBroker answers) mutable {
          done(MergeClients(answers));
        });
  });
}

void AdminClient::DeleteStrayLog(v1::DeleteStrayLogRequest request,
                                 Done<v1::DeleteStrayLogResponse> done) {
  FindBrokers([this, request = std::move(request), done = std::move(done)](
                  absl::StatusOr<v1::DescribeClusterResponse> cluster) mutable {
    if (!cluster.ok()) return done(cluster.status());
    request.set_cluster_id(cluster->cluster_id());
    for (const v1::BrokerDescription& broker : cluster->brokers()) {
      if (broker.broker_id() != request.broker_id()) continue;
      return CallMethod(transport_, broker.endpoint(), admin_methods::kDeleteStrayLog, request,
                        {.deadline = executor_.clock().Now() + timeout_,
                         .node = NodeLabel(BrokerId(broker.broker_id()))},
                        executor_, std::move(done));
    }
    done(MakeError(v1::BROKER_ID_NOT_REGISTERED, "there is no active broker ", request.broker_id(),
                   "; 'conclave broker list' shows all brokers"));
  });
}

void AdminClient::GetHealth(v1::GetHealthRequest request, Done<v1::GetHealthResponse> done) {
  Call(admin_methods::kGetHealth, std::move(request), Repeatable::kYes, std::move(done));
}

void AdminClient::CheckStop(v1::CheckStopRequest request, Done<v1::CheckStopResponse> done) {
  Call(admin_methods::kCheckStop, std::move(request), Repeatable::kYes, std::move(done));
}

void AdminClient::DescribeSettings(v1::DescribeSettingsRequest request,
                                   Done<v1::DescribeSettingsResponse> done) {
  Call(admin_methods::kDescribeSettings, std::move(request), Repeatable::kYes, std::move(done));
}

void AdminClient::AlterBrokerConfigs(v1::AlterConfigsRequest request,
                                     Done<v1::AlterConfigsResponse> done) {
  Call(admin_methods::kAlterBrokerConfigs, std::move(request), Repeatable::kYes, std::move(done));
}

void AdminClient::DescribeGroupConfigs(v1::DescribeGroupConfigsRequest request,
                                       Done<v1::DescribeGroupConfigsResponse> done) {
  Call(admin_methods::kDescribeGroupConfigs, std::move(request), Repeatable::kYes, std::move(done));
}

void AdminClient::AlterGroupConfigs(v1::AlterConfigsRequest request,
                                    Done<v1::AlterConfigsResponse> done) {
  Call(admin_methods::kAlterGroupConfigs, std::move(request), Repeatable::kYes, std::move(done));
}

void AdminClient::InspectNode(v1::InspectNodeRequest request, Done<v1::InspectNodeResponse> done) {
  Call(admin_methods::kInspectNode, std::move(request), Repeatable::kYes, std::move(done));
}

template <class Request, class Response>
void AdminClient::CallAnyBroker(const Method<Request, Response>& method, Request request,
                                Done<Response> done) {
  FindBrokers([this, method, request = std::move(request), done = std::move(done)](
                  absl::StatusOr<v1::DescribeClusterResponse> cluster) mutable {
    if (!cluster.ok()) return done(cluster.status());
    request.set_cluster_id(cluster->cluster_id());
    for (const v1::BrokerDescription& broker : cluster->brokers()) {
      if (broker.state() != v1::BROKER_LIFECYCLE_ACTIVE) continue;
      return CallMethod(transport_, broker.endpoint(), method, request,
                        {.deadline = executor_.clock().Now() + timeout_,
                         .node = NodeLabel(BrokerId(broker.broker_id()))},
                        executor_, std::move(done));
    }
    done(MakeError(v1::NOT_READY,
                   "the cluster has no active broker; see 'conclave cluster health'"));
  });
}

void AdminClient::SetBucket(v1::SetBucketRequest request, Done<v1::SetBucketResponse> done) {
  CallAnyBroker(admin_methods::kSetBucket, std::move(request), std::move(done));
}

void AdminClient::VerifyBucket(v1::VerifyBucketRequest request,
                               Done<v1::VerifyBucketResponse> done) {
  CallAnyBroker(admin_methods::kVerifyBucket, std::move(request), std::move(done));
}

void AdminClient::AlterBucket(v1::AlterBucketRequest request, Done<v1::AlterBucketResponse> done) {
  Call(admin_methods::kAlterBucket, std::move(request), Repeatable::kYes, std::move(done));
}

void AdminClient::GetBucket(v1::GetBucketRequest request, Done<v1::GetBucketResponse> done) {
  Call(admin_methods::kGetBucket, std::move(request), Repeatable::kYes, std::move(done));
}

void AdminClient::GetBalance(v1::GetBalanceRequest request, Done<v1::GetBalanceResponse> done) {
  Call(admin_methods::kGetBalance, std::move(request), Repeatable::kYes, std::move(done));
}

void AdminClient::AlterBalance(v1::AlterBalanceRequest request,
                               Done<v1::AlterBalanceResponse> done) {
  // A repetition sets the same values.
  Call(admin_methods::kAlterBalance, std::move(request), Repeatable::kYes, std::move(done));
}

void AdminClient::DecommissionBroker(v1::DecommissionBrokerRequest request,
                                     Done<v1::DecommissionBrokerResponse> done) {
  // A repetition finds the goal stored or removed, and changes nothing.
  Call(admin_methods::kDecommissionBroker, std::move(request), Repeatable::kYes, std::move(done));
}

void AdminClient::AlterUsers(v1::AlterUsersRequest request, Done<v1::AlterUsersResponse> done) {
  // A repeated removal would report that there was nothing to remove.
  Call(security_methods::kAlterUsers, std::move(request), Repeatable::kNo, std::move(done));
}

void AdminClient::DescribeUsers(v1::DescribeUsersRequest request,
                                Done<v1::DescribeUsersResponse> done) {
  Call(security_methods::kDescribeUsers, std::move(request), Repeatable::kYes, std::move(done));
}

void AdminClient::CreateAcls(v1::CreateAclsRequest request, Done<v1::CreateAclsResponse> done) {
  Call(security_methods::kCreateAcls, std::move(request), Repeatable::kYes, std::move(done));
}

void AdminClient::DeleteAcls(v1::DeleteAclsRequest request, Done<v1::DeleteAclsResponse> done) {
  // A repeated removal would report that there was nothing to remove.
  Call(security_methods::kDeleteAcls, std::move(request), Repeatable::kNo, std::move(done));
}

void AdminClient::DescribeAcls(v1::DescribeAclsRequest request,
                               Done<v1::DescribeAclsResponse> done) {
  Call(security_methods::kDescribeAcls, std::move(request), Repeatable::kYes, std::move(done));
}

void AdminClient::ExplainAccess(v1::ExplainAccessRequest request,
                                Done<v1::ExplainAccessResponse> done) {
  Call(security_methods::kExplainAccess, std::move(request), Repeatable::kYes, std::move(done));
}

void AdminClient::AlterRoles(v1::AlterRolesRequest request, Done<v1::AlterRolesResponse> done) {
  Call(security_methods::kAlterRoles, std::move(request), Repeatable::kNo, std::move(done));
}

void AdminClient::RevokeCertificate(v1::RevokeCertificateRequest request,
                                    Done<v1::RevokeCertificateResponse> done) {
  Call(security_methods::kRevokeCertificate, std::move(request), Repeatable::kNo, std::move(done));
}

void AdminClient::ListRevocations(v1::ListRevocationsRequest request,
                                  Done<v1::ListRevocationsResponse> done) {
  Call(security_methods::kListRevocations, std::move(request), Repeatable::kYes, std::move(done));
}

void AdminClient::AlterQuotas(v1::AlterQuotasRequest request, Done<v1::AlterQuotasResponse> done) {
  Call(security_methods::kAlterQuotas, std::move(request), Repeatable::kYes, std::move(done));
}

void AdminClient::DescribeQuotas(v1::DescribeQuotasRequest request,
                                 Done<v1::DescribeQuotasResponse> done) {
  Call(security_methods::kDescribeQuotas, std::move(request), Repeatable::kYes, std::move(done));
}

}  // namespace conclave::client
