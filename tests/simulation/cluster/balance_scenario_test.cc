#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>

#include "common/network/rpc/fetch_payloads.h"
#include "tests/simulation/cluster/scenario.h"

namespace conclave::cluster_sim {

namespace {

// Five brokers with two directories each, in three racks. The last one has not started yet.
class BalanceScenario : public Scenario {
 protected:
  static constexpr int kSpare = kFirstBroker + 4;

  static ControlPlane::Options FiveBrokers() {
    ControlPlane::Options options = OptionsOf(5, true);
    options.spare_brokers = 1;
    options.racks = 3;
    options.directories = 2;
    options.max_shards = 2;
    options.balance = {Duration::Seconds(1), Duration::Seconds(2), Duration::Seconds(20)};
    return options;
  }
  BalanceScenario() : Scenario(FiveBrokers()) {}

  const Partition& State() { return *cluster_.StateOf("t", 0); }
  int Leader() { return cluster_.LeaderOf("t", 0); }
  int Follower() {
    return (State().isr[0] == State().leader ? State().isr[1] : State().isr[0]).value();
  }
  size_t ReplicasOn(int broker) {
    return plane().ImageOf(plane().Active()).PartitionsOn(BrokerId(broker)).size();
  }
  int DiskOf(int broker) {
    return State().DirectoryOn(BrokerId(broker)) == plane().DisksOf(broker)[0].id ? 0 : 1;
  }

  // Sends records until `done` returns true. Returns false if that does not happen.
  bool SendUntil(const std::function<bool()>& done) {
    for (int i = 0; i < 1'200 && cluster_.violation().empty(); ++i) {
      if (plane().Active() >= 0 && done()) return true;
      if (Leader() >= 0) SendAndWait(Leader(), std::to_string(sent_++));
      cluster_.RunFor(Duration::Milliseconds(50));
    }
    return false;
  }
  // Stores 100,000 bytes in one partition.
  void CreateAndFill() {
    ASSERT_EQ(cluster_.CreateTopic("t", 1, 3), "");
    for (int i = 0; i < 100; ++i)
      SendAndWait(Leader(), std::to_string(sent_++) + std::string(1'000, '.'));
  }
  void MoveToOtherDirectory(int broker, uint64_t bytes_per_second) {
    v1::ReassignPartitionsRequest request;
    request.set_topic("t");
    request.mutable_directory()->set_broker_id(broker);
    request.mutable_directory()->set_path(
        "/" + plane().DisksOf(broker)[DiskOf(broker) == 0 ? 1 : 0].path);
    request.set_bytes_per_second(bytes_per_second);
    ASSERT_EQ(cluster_.Reassign(request), "");
  }
  bool HasLogIn(int broker, int disk) {
    return *plane()
                .DiskOf(broker, disk)
                .Exists(plane().DisksOf(broker)[static_cast<size_t>(disk)].path + "/t-0");
  }
  v1::FetchPartitionResult Fetch(int broker, int rack_of, int64_t offset) {
    v1::FetchRequest request;
    request.set_max_wait_ms(100);
    request.set_client_rack(ControlPlane::RackName(rack_of % 3));
    request.set_accepts_redirect(true);
    request.add_partitions()->set_topic("t");
    request.mutable_partitions(0)->set_offset(offset);
    return Ask(broker, fetch_methods::kFetch, request).value().partitions(0);
  }

  int sent_ = 0;
};

TEST_P(BalanceScenario, ANewBrokerIsFilledAndReplacesALostOne) {
  ASSERT_EQ(cluster_.CreateTopic("t", 12, 3), "");
  plane().Revive(kSpare);
  ASSERT_TRUE(SendUntil([&] { return ReplicasOn(kSpare) == 6 && cluster_.IsWhole("t"); }));
  plane().Retire(kSpare - 3);
  cluster_.RunFor(Duration::Seconds(15));
  EXPECT_EQ(ReplicasOn(kSpare), 6u);
  ASSERT_TRUE(SendUntil([&] { return ReplicasOn(kSpare - 3) == 0; }));
  EXPECT_EQ(ReplicasOn(kSpare), 12u);
  ExpectWholeAndNothingLost();
}

TEST_P(BalanceScenario, ADecommissionSurvivesRestartsAndEndsTheBroker) {
  CreateAndFill();
  const int broker = Leader();
  v1::DecommissionBrokerRequest request;
  request.set_broker_id(broker);
  ASSERT_EQ(Ask(broker, admin_methods::kDecommissionBroker, request).status(), absl::OkStatus());
  for (const int node : {plane().Active(), broker}) {
    plane().Crash(node);
    plane().Start(node);
  }
  ASSERT_TRUE(SendUntil([&] { return plane().IsRetired(broker); }));
  EXPECT_EQ(State().replicas.size(), 3u);
  ExpectWholeAndNothingLost();
}

TEST_P(BalanceScenario, AMoveBetweenDirectoriesKeepsItsLimitAndAllReplicasInSync) {
  CreateAndFill();
  for (const int broker : {Follower(), Leader()}) {
    const int from = DiskOf(broker);
    const MonotonicTime start = cluster_.scheduler().now();
    MoveToOtherDirectory(broker, 20'000);
    ASSERT_TRUE(SendUntil([&] { return State().isr.size() < 3 || DiskOf(broker) != from; }));
    EXPECT_EQ(State().isr.size(), 3u);
    EXPECT_NEAR((cluster_.scheduler().now() - start).seconds(), 6, 2);
    EXPECT_TRUE(SendUntil([&] { return !HasLogIn(broker, from); }));
  }
  ExpectWholeAndNothingLost();
}

TEST_P(BalanceScenario, AMoveBetweenDirectoriesSurvivesPowerLossAtAnyMoment) {
  CreateAndFill();
  for (int round = 0; round < 4; ++round) {
    const int broker = round % 2 == 0 ? Leader() : Follower();
    const int from = DiskOf(broker);
    MoveToOtherDirectory(broker, 0);
    Send(Leader(), std::to_string(sent_++));
    cluster_.RunFor(Duration::Milliseconds(cluster_.random().Between(0, 80)));
    plane().Crash(broker);
    plane().Start(broker);
    ASSERT_TRUE(SendUntil([&] {
      return DiskOf(broker) != from && cluster_.IsWhole("t") && !HasLogIn(broker, from);
    }));
  }
  ExpectWholeAndNothingLost();
}

TEST_P(BalanceScenario, ANewReplicaChangesItsDirectoryWhileItCopies) {
  CreateAndFill();
  int broker = kFirstBroker;
  while (State().HasReplica(BrokerId(broker))) ++broker;
  v1::ReassignPartitionsRequest request;
  request.set_topic("t");
  for (const int each : {Leader(), Follower(), broker}) request.add_brokers(each);
  request.set_bytes_per_second(20'000);
  ASSERT_EQ(cluster_.Reassign(request), "");
  cluster_.RunFor(Duration::Milliseconds(cluster_.random().Between(0, 2'000)));
  const int from = DiskOf(broker);
  MoveToOtherDirectory(broker, 20'000);
  ASSERT_TRUE(SendUntil([&] { return !State().IsMoving() && !HasLogIn(broker, from); }));
  EXPECT_TRUE(HasLogIn(broker, 1 - from));
  ExpectWholeAndNothingLost();
}

TEST_P(BalanceScenario, MovesOfTheOnlyReplicaLoseNoRecordsOfAcksOne) {
  ASSERT_EQ(cluster_.CreateTopic("t", 1, 1), "");
  bool is_sending = true;
  std::function<void()> send = [&] {
    if (!is_sending) return;
    Send(State().leader.value(), std::to_string(sent_++), v1::ACKS_LEADER);
    cluster_.executor().PostAfter(Duration::Milliseconds(1), send);
  };
  send();
  MoveToOtherDirectory(Leader(), 0);
  ASSERT_TRUE(cluster_.RunUntil(kTimeout, [&] { return cluster_.IsWhole("t"); }));
  v1::ReassignPartitionsRequest away;
  away.set_topic("t");
  away.add_without(Leader());
  ASSERT_EQ(cluster_.Reassign(away), "");
  ASSERT_TRUE(cluster_.RunUntil(kTimeout, [&] { return !State().IsMoving(); }));
  is_sending = false;
  cluster_.RunFor(Duration::Seconds(1));
  ExpectWholeAndNothingLost();
}

TEST_P(BalanceScenario, ACancelledMoveBetweenDirectoriesLeavesNoCopy) {
  CreateAndFill();
  const int broker = Follower();
  const int from = DiskOf(broker);
  MoveToOtherDirectory(broker, 1'000);
  ASSERT_TRUE(SendUntil([&] { return HasLogIn(broker, 1 - from); }));
  v1::ReassignPartitionsRequest cancel;
  cancel.set_topic("t");
  cancel.set_cancel(true);
  ASSERT_EQ(cluster_.Reassign(cancel), "");
  EXPECT_TRUE(SendUntil([&] { return !HasLogIn(broker, 1 - from); }));
  EXPECT_EQ(DiskOf(broker), from);
  EXPECT_FALSE(State().is_placed_by_hand);
  ExpectWholeAndNothingLost();
}

TEST_P(BalanceScenario, OnlyAFollowerInSyncServesItsRack) {
  CreateAndFill();
  // The follower learns the last high watermark a little later.
  cluster_.RunFor(Duration::Seconds(1));
  const int follower = Follower();
  EXPECT_EQ(Fetch(Leader(), follower, 0).preferred_replica(), follower);
  EXPECT_FALSE(Fetch(Leader(), Leader(), 0).has_preferred_replica());
  EXPECT_EQ(Fetch(follower, follower, 0).next_offset(), 100);
  EXPECT_EQ(Fetch(follower, Leader(), 0).error().code(), v1::NOT_LEADER_OR_FOLLOWER);
  // A follower must never reset the position of a consumer.
  EXPECT_EQ(Fetch(follower, follower, 101).error().code(), v1::NOT_LEADER_OR_FOLLOWER);
  EXPECT_EQ(Fetch(Leader(), follower, 101).error().code(), v1::OFFSET_OUT_OF_RANGE);

  cluster_.CutOff(follower, kFirstBroker, plane().nodes());
  ASSERT_TRUE(SendUntil([&] { return !State().InIsr(BrokerId(follower)); }));
  cluster_.RunFor(Duration::Seconds(1));
  EXPECT_EQ(Fetch(follower, follower, 0).error().code(), v1::NOT_LEADER_OR_FOLLOWER);
  EXPECT_GT(Fetch(Leader(), follower, 0).next_offset(), 100);
}

INSTANTIATE_TEST_SUITE_P(Seeds, BalanceScenario, testing::Range(1, 7));

}  // namespace

}  // namespace conclave::cluster_sim
