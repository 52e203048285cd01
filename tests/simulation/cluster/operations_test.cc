// Every operation that a client can ask a broker for is a C++ function, which a protocol other than
// gRPC can call. The same checks stand in front of it. Here they let one user pass and refuse
// another one, for each operation, streams included.
#include <gtest/gtest.h>

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/base/error/error.h"
#include "common/data/config/group_config.h"
#include "common/data/metadata/acl.h"
#include "common/data/metadata/testing.h"
#include "common/network/rpc/admin_methods.h"
#include "common/network/rpc/controller_methods.h"
#include "common/network/rpc/fetch_payloads.h"
#include "common/network/rpc/group_methods.h"
#include "common/network/rpc/link_methods.h"
#include "common/network/rpc/metadata_methods.h"
#include "common/network/rpc/peer_methods.h"
#include "common/network/rpc/produce_payloads.h"
#include "common/network/rpc/security_methods.h"
#include "common/network/rpc/server.h"
#include "common/network/rpc/share_payloads.h"
#include "common/network/rpc/transaction_methods.h"
#include "conclave/v1/bucket.pb.h"
#include "gtest/gtest.h"
#include "tests/simulation/cluster/scenario.h"

namespace conclave::cluster_sim {
namespace {

constexpr char kAlice[] = "User:alice";
constexpr char kStranger[] = "User:ANONYMOUS";

Login LoginOf(const std::string& principal) {
  return {.principal = principal,
          .proof = principal == kAlice ? Login::Proof::kForwarded : Login::Proof::kNone};
}

// What the client of a LocalStream has received.
template <class In, class Out>
struct LocalClient {
  MessageHandler<In>* handler = nullptr;
  std::vector<Out> received;
  std::optional<absl::Status> finished;
};

// A stream without a network, as the adapter of another protocol would write one.
template <class In, class Out>
class LocalStream : public TypedServerStream<In, Out> {
 public:
  LocalStream(std::shared_ptr<LocalClient<In, Out>> client, const std::string& principal)
      : client_(std::move(client)) {
    context_.login = LoginOf(principal);
  }
  ~LocalStream() override { client_->handler = nullptr; }

  void Start(MessageHandler<In>* handler) override { client_->handler = handler; }
  void Send(const Out& message) override { client_->received.push_back(message); }
  void Finish(absl::Status status) override { client_->finished = std::move(status); }
  void SetReading(bool) override {}
  size_t pending_bytes() const override { return 0; }
  const RequestContext& context() const override { return context_; }

 private:
  const std::shared_ptr<LocalClient<In, Out>> client_;
  RequestContext context_;
};

class Operations : public Scenario {
 protected:
  Operations() : Scenario(ControlPlane::Options{.is_secured = true}) {}

  void SetUp() override {
    ASSERT_EQ(cluster_.CreateTopic("t", 1, 3), "");
    broker_ = cluster_.LeaderOf("t", 0);
    plane().BrokerAt(broker_).AddMethods(table_.emplace(plane().BrokerAt(broker_).gate()));
    v1::CreateAclsRequest acls;
    for (const auto type : {v1::RESOURCE_TYPE_TOPIC, v1::RESOURCE_TYPE_GROUP,
                            v1::RESOURCE_TYPE_CLUSTER, v1::RESOURCE_TYPE_TRANSACTIONAL_ID}) {
      *acls.add_acls() =
          metadata_testing::AclFor("alice", v1::ACL_OPERATION_ALL, type,
                                   type == v1::RESOURCE_TYPE_CLUSTER ? kClusterResource : "*");
    }
    ASSERT_TRUE(Ask(broker_, security_methods::kCreateAcls, acls).ok());
    cluster_.RunFor(Duration::Seconds(1));
  }

  template <class Request, class Response>
  absl::StatusOr<Response> CallAs(const char* principal, const Method<Request, Response>& method,
                                  const Request& request) {
    std::optional<absl::StatusOr<Response>> answer;
    RequestContext context;
    context.login = LoginOf(principal);
    context.deadline = cluster_.scheduler().now() + kTimeout;
    table_->Call(method, request, context,
                 [&](absl::StatusOr<Response> response) { answer = std::move(response); });
    cluster_.RunUntil(kTimeout * 2, [&] { return answer.has_value(); });
    if (!answer) return absl::DeadlineExceededError("no answer");
    return *std::move(answer);
  }

  // Lets both clients call the operation.
  template <class Request, class Response>
  Response Try(const Method<Request, Response>& method, const Request& request) {
    tried_.insert(method.name);
    EXPECT_EQ(ErrorCodeOf(CallAs(kStranger, method, request).status()), v1::AUTHENTICATION_FAILED)
        << method.name;
    auto response = CallAs(kAlice, method, request);
    EXPECT_TRUE(response.ok()) << method.name << ": " << response.status();
    return response.ok() ? *std::move(response) : Response();
  }

  // The same for a stream, on which one message is answered.
  template <class In, class Out>
  Out TryStream(const Method<In, Out>& method, const In& message) {
    tried_.insert(method.name);
    const auto refused = std::make_shared<LocalClient<In, Out>>();
    table_->Open<In, Out>(method, std::make_unique<LocalStream<In, Out>>(refused, kStranger));
    EXPECT_TRUE(cluster_.RunUntil(kTimeout, [&] { return refused->finished.has_value(); }));
    EXPECT_EQ(ErrorCodeOf(*refused->finished), v1::AUTHENTICATION_FAILED) << method.name;

    const auto client = std::make_shared<LocalClient<In, Out>>();
    table_->Open<In, Out>(method, std::make_unique<LocalStream<In, Out>>(client, kAlice));
    EXPECT_TRUE(cluster_.RunUntil(kTimeout, [&] { return client->handler != nullptr; }));
    client->handler->OnMessage(message);
    EXPECT_TRUE(cluster_.RunUntil(kTimeout, [&] { return !client->received.empty(); }))
        << method.name << ": " << client->finished.value_or(absl::OkStatus());
    const Out first = client->received.empty() ? Out() : client->received.front();
    if (client->handler != nullptr) client->handler->OnClosed(absl::CancelledError("done"));
    return first;
  }

  void TryProduceAndFetch() {
    produce_methods::ProduceRequest produce;
    produce.message.set_acks(v1::ACKS_ALL);
    v1::ProducePartition* written = produce.message.add_partitions();
    written->set_topic("t");
    written->add_records()->set_value("v");
    produce.payloads.emplace_back();
    const auto stored = Try(produce_methods::kProduceWithPayloads, produce);
    ASSERT_EQ(stored.partitions_size(), 1);
    EXPECT_EQ(stored.partitions(0).error().code(), v1::NONE) << stored.partitions(0).DebugString();
    EXPECT_EQ(
        TryStream(produce_methods::kProduceStreamWithPayloads, produce).partitions(0).base_offset(),
        1);
    EXPECT_GE(Try(produce_methods::kInitProducerId, v1::InitProducerIdRequest()).producer_id(),
              int64_t{1} << 61);

    v1::FetchRequest fetch;
    fetch.add_partitions()->set_topic("t");
    EXPECT_EQ(Try(fetch_methods::kFetchWithPayloads, fetch).message.partitions(0).next_offset(), 2);
    EXPECT_EQ(TryStream(fetch_methods::kFetchStreamWithPayloads, fetch)
                  .message.partitions(0)
                  .high_watermark(),
              2);
    v1::FetchSessionRequest session;
    *session.mutable_fetch() = fetch;
    EXPECT_EQ(
        TryStream(fetch_methods::kFetchSessionWithPayloads, session).message.partitions_size(), 1);
    v1::ListOffsetsRequest offsets;
    offsets.add_partitions()->set_topic("t");
    EXPECT_EQ(Try(fetch_methods::kListOffsets, offsets).partitions(0).high_watermark(), 2);
    v1::OffsetsForLeaderEpochRequest epochs;
    epochs.add_partitions()->set_topic("t");
    EXPECT_EQ(Try(fetch_methods::kOffsetsForLeaderEpoch, epochs).partitions_size(), 1);
    v1::GetMetadataRequest metadata;
    metadata.set_all_topics(true);
    EXPECT_GT(Try(metadata_methods::kGetMetadata, metadata).topics_size(), 0);
  }

  // A group whose coordinator is the broker.
  std::string FindGroup(const std::string& prefix) {
    v1::FindCoordinatorRequest find;
    for (int i = 0; i < 1000; ++i) {
      find.set_group(prefix + std::to_string(i));
      const auto found = CallAs(kAlice, group_methods::kFindCoordinator, find);
      if (found.ok() && found->broker_id() == broker_) return find.group();
      if (!found.ok()) cluster_.RunFor(Duration::Milliseconds(100));
    }
    return "";
  }

  void TryGroups() {
    const std::string group = FindGroup("g");
    ASSERT_NE(group, "");
    v1::FindCoordinatorRequest find;
    find.set_group(group);
    EXPECT_EQ(Try(group_methods::kFindCoordinator, find).broker_id(), broker_);
    v1::MemberMessage join;
    join.set_group(group);
    join.mutable_subscription()->add_topics("t");
    const v1::CoordinatorMessage joined = TryStream(group_methods::kMember, join);
    EXPECT_NE(joined.member_id(), "");

    v1::CommitOffsetsRequest commit;
    commit.set_group(group + "-2");
    commit.set_member_epoch(-1);
    EXPECT_EQ(Try(group_methods::kCommitOffsets, commit).offsets_size(), 0);
    v1::FetchOffsetsRequest committed;
    committed.set_group(group);
    Try(group_methods::kFetchOffsets, committed);
    Try(group_methods::kListGroups, v1::ListGroupsRequest());
    v1::DescribeGroupsRequest describe;
    describe.add_groups(group);
    EXPECT_EQ(Try(group_methods::kDescribeGroups, describe).groups_size(), 1);
  }

  void TryShareGroups() {
    const auto with_group = [group = FindGroup("queue")](auto request) {
      request.set_group(group);
      return request;
    };
    auto reset = with_group(v1::ResetShareOffsetsRequest());
    reset.add_offsets()->set_topic("t");
    Try(share_methods::kResetShareOffsets, reset);
    EXPECT_GT(
        Try(share_methods::kDescribeShareOffsets, with_group(v1::DescribeShareOffsetsRequest()))
            .partitions()
            .at(0)
            .waiting(),
        0);
    auto join = with_group(v1::ShareHeartbeatRequest());
    join.set_member_id("m");
    join.mutable_topics()->add_names("t");
    EXPECT_GT(Try(share_methods::kShareHeartbeat, join).member_epoch(), 0);
    v1::ShareSessionRequest session;
    (*session.mutable_open() = with_group(v1::ShareSessionOptions())).set_member_id("m");
    session.add_added()->set_topic_id(cluster_.IdOf("t", 0).topic.ToBytes());
    session.set_credit(1);
    EXPECT_EQ(TryStream(share_methods::kShareSessionWithPayloads, session)
                  .message.deliveries()
                  .at(0)
                  .records_size(),
              1);
    TryRefusal(share_methods::kDeleteShareOffsets, with_group(v1::DeleteShareOffsetsRequest()));
    TryMethodOfBrokers(peer_methods::kClaimShareProgress);
    TryMethodOfBrokers(peer_methods::kStoreShareProgress);
    TryMethodOfBrokers(peer_methods::kInspectSharePartitions);
  }

  void TryKafkaGroups() {
    v1::ConsumerHeartbeatRequest poll;
    poll.set_group(FindGroup("polling"));
    poll.set_rebalance_timeout_ms(10'000);
    poll.mutable_topics()->add_names("t");
    poll.mutable_owned();
    EXPECT_GT(Try(group_methods::kConsumerHeartbeat, poll).member_epoch(), 0);

    v1::JoinGroupRequest join;
    join.set_group(FindGroup("classic"));
    join.set_session_timeout_ms(10'000);
    join.set_protocol_type("test");
    join.add_protocols()->set_name("p");
    const v1::JoinGroupResponse joined = Try(group_methods::kJoinGroup, join);
    const auto as_member = [&](auto request) {
      request.set_group(join.group());
      request.set_member_id(joined.member_id());
      request.set_generation(joined.generation());
      return request;
    };
    EXPECT_EQ(Try(group_methods::kSyncGroup, as_member(v1::SyncGroupRequest())).protocol(), "p");
    Try(group_methods::kClassicHeartbeat, as_member(v1::ClassicHeartbeatRequest()));
    v1::LeaveGroupRequest leave;
    leave.set_group(join.group());
    leave.add_members()->set_member_id(joined.member_id());
    EXPECT_EQ(Try(group_methods::kLeaveGroup, leave).errors_size(), 1);
  }

  void TryAdministration() {
    v1::CreateTopicsRequest create;
    create.add_topics()->set_name("made");
    EXPECT_EQ(Try(admin_methods::kCreateTopics, create).topics(0).error().code(), v1::NONE);
    v1::CreatePartitionsRequest add;
    add.set_topic("made");
    add.set_partitions(4);
    EXPECT_EQ(Try(admin_methods::kCreatePartitions, add).partitions(), 4);
    v1::ReassignPartitionsRequest reassign;
    reassign.set_topic("made");
    reassign.set_replication_factor(2);
    Try(admin_methods::kReassignPartitions, reassign);
    v1::AlterConfigsRequest alter;
    alter.set_resource(v1::CONFIG_RESOURCE_TOPIC);
    alter.set_name("made");
    (*alter.mutable_set())["segment.ms"] = "3600000";
    Try(admin_methods::kAlterConfigs, alter);
    Try(admin_methods::kAlterBrokerConfigs, v1::AlterConfigsRequest());
    EXPECT_GT(Try(admin_methods::kDescribeSettings, v1::DescribeSettingsRequest()).settings_size(),
              0);
    v1::AlterConfigsRequest of_group;
    of_group.set_name("g");
    Try(admin_methods::kAlterGroupConfigs, of_group);
    EXPECT_EQ(
        Try(admin_methods::kDescribeGroupConfigs, v1::DescribeGroupConfigsRequest()).configs_size(),
        std::ssize(GroupSettings().definitions()));
    Try(admin_methods::kAlterBalance, v1::AlterBalanceRequest());
    EXPECT_EQ(Try(admin_methods::kGetBalance, v1::GetBalanceRequest()).brokers_size(), 3);
    v1::DecommissionBrokerRequest decommission;
    decommission.set_broker_id(broker_);
    decommission.set_cancel(true);
    EXPECT_FALSE(Try(admin_methods::kDecommissionBroker, decommission).has_changed());
    v1::ElectLeadersRequest elect;
    elect.set_type(v1::ELECTION_TYPE_PREFERRED);
    elect.set_topic("made");
    Try(admin_methods::kElectLeaders, elect);
    EXPECT_GE(Try(admin_methods::kDescribeTopics, v1::DescribeTopicsRequest()).topics_size(), 2);
    EXPECT_EQ(Try(admin_methods::kDescribeCluster, v1::DescribeClusterRequest()).brokers_size(), 3);
    EXPECT_EQ(Try(admin_methods::kDescribeQuorum, v1::DescribeQuorumRequest()).voters_size(), 3);
    v1::ChangeVotersRequest voters;
    voters.mutable_add()->set_directory_id(plane().DirectoryIdOf(0).ToBytes());
    EXPECT_EQ(Try(admin_methods::kChangeVoters, voters).waiting_for(), "");
    v1::TransferLeaderRequest transfer;
    transfer.set_node_id(plane().Active());
    EXPECT_EQ(Try(admin_methods::kTransferLeader, transfer).waiting_for(), "");
    v1::UpgradeClusterRequest upgrade;
    upgrade.set_validate_only(true);
    EXPECT_EQ(Try(admin_methods::kUpgradeCluster, upgrade).nodes_size(), 6);
    v1::DeleteRecordsRequest records;
    records.add_partitions()->set_topic("t");
    records.mutable_partitions(0)->set_before_offset(1);
    EXPECT_EQ(Try(admin_methods::kDeleteRecords, records).partitions(0).log_start_offset(), 1);
    v1::DeleteTopicsRequest remove;
    remove.add_names("made");
    EXPECT_EQ(Try(admin_methods::kDeleteTopics, remove).topics(0).error().code(), v1::NONE);
    EXPECT_EQ(Try(admin_methods::kListDeletedTopics, v1::ListDeletedTopicsRequest()).topics_size(),
              1);
    v1::UndeleteTopicRequest undelete;
    undelete.set_name("made");
    EXPECT_EQ(Try(admin_methods::kUndeleteTopic, undelete).partitions(), 4);
  }

  void TryHealth() {
    const auto health = Try(admin_methods::kGetHealth, v1::GetHealthRequest());
    EXPECT_EQ(health.brokers(), 3);
    EXPECT_EQ(health.controllers(), 3);
    for (const auto& finding : health.findings())
      EXPECT_TRUE(finding.is_warning()) << finding.DebugString();
    v1::CheckStopRequest stop;
    stop.set_broker_id(broker_);
    EXPECT_EQ(Try(admin_methods::kCheckStop, stop).obstacles_size(), 0);
    v1::DescribeBrokerRequest describe;
    describe.set_with_logs(true);
    const auto broker = Try(admin_methods::kDescribeBroker, describe);
    EXPECT_EQ(broker.broker_id(), broker_);
    EXPECT_GT(broker.logs_size(), 0);
    EXPECT_GT(Try(admin_methods::kListClients, v1::ListClientsRequest()).clients_size(), 0);
  }

  void TrySecurity() {
    Try(security_methods::kAlterUsers, v1::AlterUsersRequest());
    EXPECT_EQ(Try(security_methods::kDescribeUsers, v1::DescribeUsersRequest()).users_size(), 0);
    Try(security_methods::kCreateAcls, v1::CreateAclsRequest());
    Try(security_methods::kDeleteAcls, v1::DeleteAclsRequest());
    EXPECT_EQ(Try(security_methods::kDescribeAcls, v1::DescribeAclsRequest()).acls_size(), 4);
    v1::ExplainAccessRequest explain;
    explain.set_principal(kAlice);
    explain.set_resource_type(v1::RESOURCE_TYPE_CLUSTER);
    explain.set_operation(v1::ACL_OPERATION_ALTER);
    EXPECT_TRUE(Try(security_methods::kExplainAccess, explain).allowed());
    Try(security_methods::kAlterRoles, v1::AlterRolesRequest());
    v1::RevokeCertificateRequest revoke;
    revoke.mutable_certificate()->set_id(std::string(48, 'a'));
    Try(security_methods::kRevokeCertificate, revoke);
    EXPECT_EQ(
        Try(security_methods::kListRevocations, v1::ListRevocationsRequest()).certificates_size(),
        1);
    Try(security_methods::kAlterQuotas, v1::AlterQuotasRequest());
    EXPECT_EQ(Try(security_methods::kDescribeQuotas, v1::DescribeQuotasRequest()).quotas_size(), 0);
  }

  // Returns a transactional id that this broker coordinates.
  std::string FindOwnTransactionalId() {
    v1::FindTransactionCoordinatorRequest find;
    find.set_transactional_id("id");
    // The first request creates the coordinators' topic.
    EXPECT_FALSE(CallAs(kAlice, transaction_methods::kFindTransactionCoordinator, find).ok());
    cluster_.RunFor(Duration::Seconds(3));
    for (int i = 0; i < 100; ++i) {
      find.set_transactional_id("id-" + std::to_string(i));
      if (Try(transaction_methods::kFindTransactionCoordinator, find).broker_id() == broker_) break;
    }
    return find.transactional_id();
  }

  void TryTransactions() {
    namespace methods = transaction_methods;
    const std::string id = FindOwnTransactionalId();
    const auto with_id = [&id](auto request) {
      request.set_transactional_id(id);
      return request;
    };
    auto init = with_id(v1::InitTransactionsRequest());
    init.set_timeout_ms(60'000);
    const v1::TransactionalProducer producer = Try(methods::kInitTransactions, init);
    const auto with_producer = [&producer](auto request) {
      request.set_producer_id(producer.producer_id());
      request.set_producer_epoch(producer.producer_epoch());
      return request;
    };
    auto add = with_producer(with_id(v1::AddToTransactionRequest()));
    add.add_partitions()->set_topic("t");
    EXPECT_EQ(Try(methods::kAddToTransaction, add).partitions_size(), 0);
    EXPECT_EQ(Try(methods::kDescribeTransaction, with_id(v1::DescribeTransactionRequest())).state(),
              v1::TRANSACTION_STATE_ONGOING);
    EXPECT_EQ(Try(methods::kListTransactions, v1::ListTransactionsRequest()).transactions_size(),
              1);
    v1::DescribeProducersRequest describe;
    describe.add_partitions()->set_topic("t");
    EXPECT_EQ(Try(methods::kDescribeProducers, describe).partitions_size(), 1);
    EXPECT_TRUE(Try(methods::kAbortProducerTransaction,
                    with_producer(v1::AbortProducerTransactionRequest()))
                    .was_open());
    EXPECT_FALSE(
        Try(methods::kAbortTransaction, with_id(v1::AbortTransactionRequest())).was_open());
    Try(methods::kEndTransaction, with_producer(with_id(v1::EndTransactionRequest())));
  }

  // Operations whose success would need a group without members, or a broker that is gone: here the
  // answer of the service itself is enough.
  template <class Request, class Response>
  void TryRefusal(const Method<Request, Response>& method, const Request& request) {
    tried_.insert(method.name);
    const absl::Status status = CallAs(kAlice, method, request).status();
    EXPECT_FALSE(status.ok()) << method.name;
    EXPECT_TRUE(HasNoEffect(ErrorCodeOf(status))) << method.name << ": " << status;
  }

  template <class Request, class Response>
  void TryMethodOfBrokers(const Method<Request, Response>& method) {
    tried_.insert(method.name);
    EXPECT_EQ(ErrorCodeOf(CallAs(kAlice, method, Request()).status()),
              v1::CLUSTER_AUTHORIZATION_FAILED)
        << method.name;
  }

  // Most of these need a second cluster to succeed; see tests/simulation/link.
  void TryLinks() {
    EXPECT_EQ(Try(link_methods::kGetLinks, v1::GetLinksRequest()).links_size(), 0);
    TryRefusal(link_methods::kCheckLink, v1::CheckLinkRequest());
    TryRefusal(link_methods::kCreateLink, v1::CreateLinkRequest());
    TryRefusal(link_methods::kReconnectLink, v1::ReconnectLinkRequest());
    TryRefusal(link_methods::kPromoteLink, v1::PromoteLinkRequest());
    TryRefusal(link_methods::kMoveLinkGroups, v1::MoveLinkGroupsRequest());
    TryRefusal(link_methods::kVerifyLink, v1::VerifyLinkRequest());
    TryRefusal(link_methods::kAlterLink, v1::AlterLinkRequest());
    TryRefusal(link_methods::kRepairLink, v1::RepairLinkRequest());
    TryRefusal(link_methods::kDeleteLink, v1::DeleteLinkRequest());
    TryMethodOfBrokers(peer_methods::kGetLinkLogin);
    TryMethodOfBrokers(peer_methods::kDescribeCopies);
    TryMethodOfBrokers(peer_methods::kFindQuietTimes);
    TryMethodOfBrokers(peer_methods::kCompareCopy);
    TryMethodOfBrokers(peer_methods::kCopyOffsets);
  }

  int broker_ = -1;
  std::optional<MethodTable> table_;
  std::set<std::string> tried_;
};

TEST_P(Operations, CanBeCalledWithoutGrpcAndRefusedByPrincipal) {
  TryProduceAndFetch();
  TryHealth();
  TryGroups();
  TryKafkaGroups();
  TryShareGroups();
  TryAdministration();
  TrySecurity();
  TryTransactions();
  TryLinks();
  v1::DeleteGroupRequest no_group;
  no_group.set_group("nobody's");
  TryRefusal(group_methods::kDeleteGroup, no_group);
  v1::DeleteOffsetsRequest no_offsets;
  no_offsets.set_group("nobody's");
  TryRefusal(group_methods::kDeleteOffsets, no_offsets);
  v1::UnregisterBrokerRequest alive;
  alive.set_broker_id(broker_);
  TryRefusal(admin_methods::kUnregisterBroker, alive);
  v1::DeleteStrayLogRequest no_log;
  no_log.set_broker_id(broker_);
  TryRefusal(admin_methods::kDeleteStrayLog, no_log);
  TryRefusal(admin_methods::kSetBucket, v1::SetBucketRequest());
  TryRefusal(admin_methods::kVerifyBucket, v1::VerifyBucketRequest());
  TryRefusal(admin_methods::kAlterBucket, v1::AlterBucketRequest());
  EXPECT_FALSE(Try(admin_methods::kGetBucket, v1::GetBucketRequest()).has_bucket());
  TryMethodOfBrokers(controller_methods::kProbeNodes);
  // The test must cover all operations except those that brokers call on each other.
  for (const std::string& name : table_->Names()) {
    if (name.find("ReplicationService") != std::string::npos) continue;
    if (name.find("TransactionPeerService") != std::string::npos) continue;
    EXPECT_TRUE(tried_.contains(name)) << name;
  }
}

INSTANTIATE_TEST_SUITE_P(Seeds, Operations, testing::Range(1, 4));

}  // namespace
}  // namespace conclave::cluster_sim
