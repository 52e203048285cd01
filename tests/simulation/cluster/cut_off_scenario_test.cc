// A broker that is cut off from other nodes, but not from clients, must not act on what it knew.
#include <gtest/gtest.h>

#include <optional>
#include <string>

#include "common/base/error/error.h"
#include "common/network/rpc/client.h"
#include "common/network/rpc/fetch_payloads.h"
#include "common/network/rpc/group_methods.h"
#include "common/network/rpc/metadata_methods.h"
#include "tests/simulation/cluster/scenario.h"

namespace conclave::cluster_sim {
namespace {

// How long a leader that is cut off may still answer: the session timeout of 6 s, plus the time
// until the broker checks its leaderships again.
constexpr Duration kLease = Duration::Milliseconds(6'300);

class CutOffScenario : public Scenario {
 protected:
  void MakeTopic(int replicas = 3) {
    ASSERT_EQ(cluster_.CreateTopic("t", 1, replicas), "");
    leader_ = cluster_.LeaderOf("t", 0);
    SendAndWait(leader_, "before");
  }
  void LoseQuorum() {
    for (int node = 0; node < ControlPlane::kControllers; ++node) plane().Kill(node);
  }

  static v1::FetchRequest FetchFrom(int64_t offset) {
    v1::FetchRequest request;
    request.set_max_wait_ms(60'000);
    v1::FetchPartition* partition = request.add_partitions();
    partition->set_topic("t");
    partition->set_offset(offset);
    return request;
  }
  v1::ErrorCode FetchError(int broker) {
    const auto response = Ask(broker, fetch_methods::kFetch, FetchFrom(0));
    return response.ok() ? response->partitions(0).error().code() : ErrorCodeOf(response.status());
  }
  v1::GetMetadataResponse MetadataOf(int broker) {
    v1::GetMetadataRequest request;
    request.add_topics("t");
    return Ask(broker, metadata_methods::kGetMetadata, request).value();
  }
  absl::StatusOr<v1::FindCoordinatorResponse> FindCoordinator(int broker) {
    v1::FindCoordinatorRequest request;
    request.set_group("g");
    return Ask(broker, group_methods::kFindCoordinator, request);
  }
  v1::ErrorCode ProduceError(v1::Acks acks) {
    Send(leader_, "value " + std::to_string(errors_.size()), acks);
    cluster_.RunUntil(kTimeout * 2, [this] { return open_ == 0; });
    return errors_.back();
  }

  int leader_ = -1;
};

TEST_P(CutOffScenario, ALeaderThatOnlyClientsReachStopsAfterASessionTimeout) {
  MakeTopic();
  std::optional<v1::ErrorCode> waiting_fetch;
  CallMethod(cluster_.transport(), ControlPlane::EndpointTextOf(leader_), fetch_methods::kFetch,
             FetchFrom(1), {}, cluster_.executor(),
             [&](const absl::StatusOr<v1::FetchResponse>& response) {
               waiting_fetch = response.value().partitions(0).error().code();
             });
  cluster_.CutOff(leader_, 0, plane().nodes());
  Send(leader_, "waiting");
  cluster_.RunFor(kLease);
  ASSERT_EQ(waiting_fetch, v1::NOT_LEADER_OR_FOLLOWER);
  EXPECT_EQ(errors_.back(), v1::LEADER_CHANGED_AFTER_APPEND);
  EXPECT_EQ(ProduceError(v1::ACKS_LEADER), v1::NOT_LEADER_OR_FOLLOWER);
  EXPECT_EQ(FetchError(leader_), v1::NOT_LEADER_OR_FOLLOWER);
  const v1::GetMetadataResponse metadata = MetadataOf(leader_);
  EXPECT_EQ(metadata.topics(0).error().code(), v1::NOT_READY);
  ASSERT_EQ(metadata.brokers_size(), 2);
  for (const auto& broker : metadata.brokers()) EXPECT_NE(broker.broker_id(), leader_);
  EXPECT_NE(plane().BrokerAt(leader_).WhyNotReady(false), "");
  plane().wire().HealAll();
  ExpectWholeAndNothingLost();
  EXPECT_EQ(plane().BrokerAt(leader_).WhyNotReady(false), "");
}

TEST_P(CutOffScenario, ALeaderThatWasPausedAcceptsNoRecordThatWaitedForIt) {
  MakeTopic();
  plane().Pause(leader_);
  cluster_.RunFor(Duration::Seconds(8));
  cluster_.CutOff(leader_, 0, plane().nodes());
  Send(leader_, "late", v1::ACKS_LEADER);
  cluster_.RunFor(Duration::Milliseconds(100));
  plane().Resume(leader_);
  ASSERT_TRUE(cluster_.RunUntil(kTimeout, [this] { return open_ == 0; }));
  EXPECT_EQ(errors_.back(), v1::NOT_LEADER_OR_FOLLOWER);
}

TEST_P(CutOffScenario, AFollowerThatIsCutOffIsNotReady) {
  MakeTopic();
  const int follower = Others(leader_).front();
  cluster_.CutOff(follower, 0, plane().nodes());
  cluster_.RunFor(Duration::Seconds(15));
  EXPECT_NE(plane().BrokerAt(follower).WhyNotReady(false), "");
}

TEST_P(CutOffScenario, WithoutAQuorumAPartitionWorksWhileAllItsMembersConfirmTheLeader) {
  MakeTopic();
  LoseQuorum();
  for (int second = 0; second < 60; ++second) {
    cluster_.RunFor(Duration::Seconds(1));
    ASSERT_EQ(FetchError(leader_), v1::NONE);
    ASSERT_EQ(plane().BrokerAt(leader_).WhyNotReady(false), "");
  }
  EXPECT_EQ(ProduceError(v1::ACKS_ALL), v1::NONE);
  const int follower = Others(leader_).front();
  plane().Pause(follower);
  cluster_.RunFor(kLease);
  EXPECT_EQ(FetchError(leader_), v1::NOT_LEADER_OR_FOLLOWER);
  plane().Resume(follower);
  cluster_.RunFor(Duration::Seconds(3));
  EXPECT_EQ(ProduceError(v1::ACKS_ALL), v1::NONE);
  EXPECT_EQ(MetadataOf(leader_).topics(0).partitions(0).leader(), leader_);
}

TEST_P(CutOffScenario, WithoutAQuorumADeadBrokerLeavesTheOthersReady) {
  ASSERT_EQ(cluster_.CreateTopic("t", 6, 2), "");
  SendAndWait(cluster_.LeaderOf("t", 0), "before");
  leader_ = cluster_.LeaderOf("t", 0);
  const Partition partition = *cluster_.StateOf("t", 0);
  LoseQuorum();
  for (const int other : Others(leader_)) {
    if (!partition.HasReplica(BrokerId(other))) plane().Kill(other);
  }
  cluster_.RunFor(Duration::Seconds(20));
  EXPECT_EQ(plane().BrokerAt(leader_).WhyNotReady(false), "");
  EXPECT_EQ(MetadataOf(leader_).topics(0).partitions(0).leader(), leader_);
}

TEST_P(CutOffScenario, TheOnlyReplicaKeepsLeading) {
  MakeTopic(/*replicas=*/1);
  cluster_.CutOff(leader_, 0, plane().nodes());
  cluster_.RunFor(Duration::Seconds(30));
  EXPECT_EQ(ProduceError(v1::ACKS_ALL), v1::NONE);
  EXPECT_EQ(MetadataOf(leader_).topics(0).partitions(0).leader(), leader_);
}

TEST_P(CutOffScenario, ACoordinatorStopsWithItsLeadershipAndContinuesWithIt) {
  MakeTopic();
  EXPECT_EQ(ErrorCodeOf(FindCoordinator(leader_).status()), v1::COORDINATOR_NOT_AVAILABLE);
  cluster_.RunFor(Duration::Seconds(2));
  const int coordinator = FindCoordinator(leader_).value().broker_id();
  v1::CommitOffsetsRequest commit;
  commit.set_group("g");
  commit.set_member_epoch(-1);
  commit.add_offsets()->set_topic("t");
  commit.mutable_offsets(0)->set_offset(1);
  ASSERT_TRUE(Ask(coordinator, group_methods::kCommitOffsets, commit).ok());

  LoseQuorum();
  cluster_.CutOff(coordinator, kFirstBroker, plane().nodes());
  cluster_.RunFor(kLease);
  EXPECT_EQ(ErrorCodeOf(FindCoordinator(coordinator).status()), v1::COORDINATOR_NOT_AVAILABLE);
  EXPECT_EQ(ErrorCodeOf(Ask(coordinator, group_methods::kCommitOffsets, commit).status()),
            v1::COORDINATOR_NOT_AVAILABLE);
  EXPECT_FALSE(Ask(coordinator, group_methods::kListGroups, v1::ListGroupsRequest()).ok())
      << "an empty list would look like a complete one";

  plane().wire().HealAll();
  cluster_.RunFor(Duration::Seconds(5));
  v1::FetchOffsetsRequest read;
  read.set_group("g");
  const auto offsets = Ask(coordinator, group_methods::kFetchOffsets, read);
  ASSERT_TRUE(offsets.ok()) << offsets.status();
  EXPECT_EQ(offsets->offsets(0).offset(), 1);
}

INSTANTIATE_TEST_SUITE_P(Seeds, CutOffScenario, testing::Range(1, 6));

}  // namespace
}  // namespace conclave::cluster_sim
