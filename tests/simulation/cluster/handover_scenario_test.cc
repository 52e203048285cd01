#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "conclave/v1/admin.pb.h"
#include "tests/simulation/cluster/scenario.h"

namespace conclave::cluster_sim {
namespace {

// Changes the leader for each planned reason, while a producer with acks=1 writes.
class HandoverScenario : public Scenario {
 protected:
  static ControlPlane::Options WithBalancing() {
    ControlPlane::Options options = OptionsOf(3, true);
    options.max_shards = 2;
    options.leader_balance_interval = Duration::Seconds(10);
    options.balance = {Duration::Seconds(1), Duration::Seconds(2), Duration::Seconds(600)};
    return options;
  }
  HandoverScenario() : Scenario(WithBalancing()) {}

  void SetUp() override {
    ASSERT_EQ(cluster_.CreateTopic("t", 1, 3), "");
    old_ = cluster_.LeaderOf("t", 0);
    next_ = Others(old_)[0];
    third_ = Others(old_)[1];
    SendAndWait(old_, "first");
    KeepSending();
  }

  // The records reach the followers only in bursts, so that they are nearly always behind.
  void KeepSending() {
    if (!is_sending_) return plane().wire().HealAll();
    if (sent_ % 20 == 19) {
      plane().wire().HealAll();
    } else {
      for (const int follower : Others(old_))
        plane().wire().Cut(ControlPlane::NameOf(old_), ControlPlane::NameOf(follower));
    }
    Send(old_, std::to_string(sent_++), v1::ACKS_LEADER);
    cluster_.executor().PostAfter(Duration::Milliseconds(19), [this] { KeepSending(); });
  }

  void Assign(const std::string& topic, const std::vector<int>& brokers) {
    v1::ReassignPartitionsRequest request;
    request.set_topic(topic);
    for (const int broker : brokers) request.add_brokers(broker);
    ASSERT_EQ(cluster_.Reassign(request), "");
  }
  absl::Status ElectPreferred(const std::string& topic) {
    v1::ElectLeadersRequest request;
    request.set_topic(topic);
    request.set_type(v1::ELECTION_TYPE_PREFERRED);
    return Ask(plane().Active(), admin_methods::kElectLeaders, request).status();
  }

  void ExpectNewLeaderWithAllRecords() {
    ASSERT_TRUE(cluster_.RunUntil(kTimeout, [this] {
      const int leader = cluster_.LeaderOf("t", 0);
      return leader >= 0 && leader != old_;
    }));
    is_sending_ = false;
    cluster_.RunFor(Duration::Seconds(5));
    if (!plane().IsUp(old_)) plane().Start(old_);
    EXPECT_GT(acknowledged_.size(), 1u);
    ExpectWholeAndNothingLost();
  }

  int old_ = -1;
  int next_ = -1;
  int third_ = -1;
  int sent_ = 0;
  bool is_sending_ = true;
};

TEST_P(HandoverScenario, AnOperatorElectsThePreferredLeader) {
  Assign("t", {next_, third_, old_});
  ASSERT_EQ(ElectPreferred("t"), absl::OkStatus());
  ExpectNewLeaderWithAllRecords();
}

TEST_P(HandoverScenario, TheControllerElectsThePreferredLeader) {
  Assign("t", {next_, third_, old_});
  ExpectNewLeaderWithAllRecords();
}

TEST_P(HandoverScenario, AReassignmentRemovesTheLeader) {
  Assign("t", {next_, third_});
  ExpectNewLeaderWithAllRecords();
}

TEST_P(HandoverScenario, TheLeaderStops) {
  cluster_.RunFor(Duration::Milliseconds(100));
  plane().StopBroker(old_);
  ExpectNewLeaderWithAllRecords();
}

TEST_P(HandoverScenario, TheBalancerEvensOutLeaders) {
  ASSERT_EQ(cluster_.CreateTopic("pinned", 6, 3), "");
  Assign("pinned", {old_, next_, third_});
  ExpectNewLeaderWithAllRecords();
}

TEST_P(HandoverScenario, AnElectionWaitsWhileAFollowerLacksAcknowledgedRecords) {
  Assign("t", {next_, third_, old_});
  is_sending_ = false;
  cluster_.RunFor(Duration::Milliseconds(100));
  plane().wire().Cut(ControlPlane::NameOf(old_), ControlPlane::NameOf(next_));
  Send(old_, "missing", v1::ACKS_LEADER);
  cluster_.RunFor(Duration::Milliseconds(100));
  EXPECT_EQ(ErrorCodeOf(ElectPreferred("t")), v1::NOT_READY);
  EXPECT_EQ(cluster_.LeaderOf("t", 0), old_);
  plane().wire().HealAll();
  ASSERT_EQ(ElectPreferred("t"), absl::OkStatus());
  ExpectNewLeaderWithAllRecords();
}

INSTANTIATE_TEST_SUITE_P(Seeds, HandoverScenario, testing::Range(1, 4));

}  // namespace
}  // namespace conclave::cluster_sim
