// How faults of the quorum and wrong clocks affect records, in simulated clusters.
// docs/simulation.md lists the numbered cases.
#include <gtest/gtest.h>

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "client/admin/admin_client.h"
#include "common/base/error/error.h"
#include "common/data/snapshot/snapshot_directory.h"
#include "conclave/v1/admin.pb.h"
#include "tests/simulation/cluster/scenario.h"
#include "tests/simulation/controllers/quorum_workload.h"

namespace conclave::cluster_sim {
namespace {

// The greatest election timeout and the session timeout in the configuration of ControlPlane.
constexpr Duration kElectionTimeout = Duration::Seconds(1);
constexpr Duration kSession = Duration::Seconds(6);

class QuorumScenario : public Scenario {
 protected:
  // Sends a record every `pause` to the last known leader, until the executor stops.
  void KeepSending(Duration pause) {
    if (!sending_) return;
    const int leader = cluster_.LeaderOf("t", 0);
    if (leader >= 0) last_leader_ = leader;
    if (open_ < 20) {
      Send(last_leader_, "load" + std::to_string(sent_++), v1::ACKS_ALL, Duration::Seconds(5));
    }
    cluster_.executor().PostAfter(pause, [this, pause] { KeepSending(pause); });
  }

  // Loses all controllers, recovers the quorum from `source`, and begins to add two new voters.
  void RecoverFrom(const MetadataImage& source) {
    for (int node = 0; node < ControlPlane::kControllers; ++node) plane().Crash(node);
    plane().RecoverQuorum(0, source);
    plane().Start(0);
    operator_.Replace(1, [this] { operator_.Replace(2, [] {}); });
  }

  control_sim::QuorumWorkload operator_{plane(), Random(1)};
  bool sending_ = true;
  int sent_ = 0;
  int last_leader_ = kFirstBroker;
};

// R13: for ten minutes there is no quorum, while clients produce and a follower dies. Nobody may
// make decisions, callers must get errors in time, and the cluster must work again soon after the
// quorum returns.
TEST_P(QuorumScenario, R13TenMinutesWithoutAQuorum) {
  ASSERT_EQ(cluster_.CreateTopic("t", 1, 3), "");
  const int leader = cluster_.LeaderOf("t", 0);
  SendAndWait(leader, "before");
  KeepSending(Duration::Milliseconds(500));
  cluster_.RunFor(Duration::Seconds(2));
  const Partition before = *cluster_.StateOf("t", 0);
  const int active = plane().Active();
  ASSERT_GE(active, 0);
  for (int node = 0; node < ControlPlane::kControllers; ++node) {
    if (node != (active + 1) % ControlPlane::kControllers) plane().Crash(node);
  }
  const MonotonicTime lost_at = cluster_.scheduler().now();

  constexpr Duration kAdminTimeout = Duration::Seconds(5);
  client::AdminClient::Options options;
  options.bootstrap = plane().BrokerEndpoints();
  options.timeout = kAdminTimeout;
  options.attempt_timeout = Duration::Seconds(2);
  client::AdminClient admin(options, cluster_.transport(), cluster_.executor(), Random(3));
  for (int minute = 0; minute < 10; ++minute) {
    if (minute == 3) plane().Crash(Others(leader).front());
    if (minute == 6) plane().Start(Others(leader).front());
    v1::CreateTopicsRequest create;
    create.add_topics()->set_name("without-quorum-" + std::to_string(minute));
    std::optional<absl::Status> created;
    std::optional<absl::Status> described;
    const MonotonicTime asked_at = cluster_.scheduler().now();
    admin.CreateTopics(create, [&](absl::StatusOr<v1::CreateTopicsResponse> response) {
      created = response.ok() ? StatusFromError(response->topics(0).error()) : response.status();
    });
    admin.DescribeTopics({}, [&](const absl::StatusOr<v1::DescribeTopicsResponse>& response) {
      described = response.status();
    });
    ASSERT_TRUE(cluster_.RunUntil(kAdminTimeout * 2, [&] { return created && described; }));
    EXPECT_LE((cluster_.scheduler().now() - asked_at).milliseconds(),
              kAdminTimeout.milliseconds() + 1000);
    EXPECT_FALSE(created->ok());
    EXPECT_FALSE(described->ok()) << "without a quorum, reads must fail";
    EXPECT_TRUE(IsRetriable(*created)) << *created;
    EXPECT_TRUE(IsRetriable(*described)) << *described;
    cluster_.RunUntil(Duration::Seconds(60), [&, minute] {
      return cluster_.scheduler().now() - lost_at >= Duration::Seconds(60) * (minute + 1);
    });
    // Checks the metadata of every node that is up.
    for (int node = 0; node < plane().nodes(); ++node) {
      if (!plane().IsUp(node)) continue;
      const Partition* now = plane().ImageOf(node).FindPartition(cluster_.IdOf("t", 0));
      if (now == nullptr) continue;  // The node has just started.
      EXPECT_EQ(now->leader, before.leader) << node;
      EXPECT_EQ(now->leader_epoch, before.leader_epoch) << node;
      EXPECT_EQ(now->isr, before.isr) << node;
    }
  }

  for (int node = 0; node < ControlPlane::kControllers; ++node) {
    if (!plane().IsUp(node)) plane().Start(node);
  }
  const MonotonicTime back_at = cluster_.scheduler().now();
  const size_t acknowledged = acknowledged_.size();
  ASSERT_TRUE(cluster_.RunUntil(Duration::Seconds(30), [&] {
    return acknowledged_.size() > acknowledged;
  })) << cluster_.violation();
  EXPECT_LE((cluster_.scheduler().now() - back_at).milliseconds(), 30'000);
  EXPECT_EQ(cluster_.CreateTopic("u", 1, 3), "");
  sending_ = false;
  ASSERT_TRUE(cluster_.RunUntil(kTimeout, [this] { return open_ == 0; }));
  ExpectWholeAndNothingLost();
}

// R43: the wall clocks of a controller and a broker jump back an hour before leaders are killed. No
// timeout uses a wall clock, so failover must take as long as usual.
TEST_P(QuorumScenario, R43AClockThatJumpsBackAnHourDelaysNoTimeout) {
  ASSERT_EQ(cluster_.CreateTopic("t", 1, 3), "");
  const int leader = cluster_.LeaderOf("t", 0);
  SendAndWait(leader, "before");
  const int active = plane().Active();
  ASSERT_GE(active, 0);
  // Depending on the seed, the wrong clocks are those of the killed nodes, of their successors, or
  // of one each.
  const int controller = GetParam() % 2 == 0 ? active : (active + 1) % ControlPlane::kControllers;
  const int broker = GetParam() / 2 % 2 == 0 ? leader : Others(leader).front();
  plane().StepWallClock(controller, Duration::Seconds(-3600));
  plane().StepWallClock(broker, Duration::Seconds(-3600));
  cluster_.RunFor(Duration::Seconds(2));
  ASSERT_EQ(plane().Active(), active) << "nothing has changed by that alone";
  ASSERT_EQ(cluster_.LeaderOf("t", 0), leader);
  SendAndWait(leader, "stepped");
  EXPECT_EQ(acknowledged_.back(), "stepped");

  // First, only the active controller dies.
  const MonotonicTime killed_at = cluster_.scheduler().now();
  plane().Crash(active);
  ASSERT_TRUE(cluster_.RunUntil(kElectionTimeout * 10, [&] { return plane().Active() >= 0; }));
  plane().Start(active);
  // The partition's leader is paused. No stream breaks, so its session must time out.
  plane().Pause(leader);
  ASSERT_TRUE(cluster_.RunUntil(kSession * 3, [&] {
    const int next = cluster_.LeaderOf("t", 0);
    return next >= 0 && next != leader;
  })) << cluster_.violation();
  SendAndWait(cluster_.LeaderOf("t", 0), "after");
  EXPECT_EQ(acknowledged_.back(), "after");
  EXPECT_LE((cluster_.scheduler().now() - killed_at).milliseconds(),
            (kElectionTimeout * 10 + kSession * 3).milliseconds());
  plane().Resume(leader);
  ExpectWholeAndNothingLost();
}

TEST_P(QuorumScenario, RunningBrokersContinueAfterARecovery) {
  ASSERT_EQ(cluster_.CreateTopic("t", 1, 3), "");
  KeepSending(Duration::Milliseconds(20));
  cluster_.RunFor(Duration::Seconds(3));
  RecoverFrom(plane().ImageOf(kFirstBroker));
  cluster_.RunFor(Duration::Seconds(10));
  sending_ = false;
  ExpectWholeAndNothingLost();
  EXPECT_GT(cluster_.StateOf("t", 0)->leader_epoch, LeaderEpoch(kRecoveryEpochStep));
  EXPECT_EQ(cluster_.StateOf("t", 0)->note, "");
}

// In the old metadata, a broker leads that has missed acknowledged records since.
TEST_P(QuorumScenario, ARecoveryFromOldMetadataLosesNoRecord) {
  ASSERT_EQ(cluster_.CreateTopic("t", 1, 3), "");
  const int outdated = cluster_.LeaderOf("t", 0);
  SendAndWait(outdated, "before");
  const MetadataImage old = plane().ImageOf(outdated);
  plane().Crash(outdated);
  cluster_.RunFor(kSession * 2);
  SendAndWait(cluster_.LeaderOf("t", 0), "missed");
  ASSERT_EQ(acknowledged_.size(), 2u);

  RecoverFrom(old);
  plane().Start(outdated);
  cluster_.RunFor(Duration::Seconds(20));
  EXPECT_TRUE(plane().IsServing(outdated));
  EXPECT_EQ(cluster_.StateOf("t", 0)->leader, kNoBroker);
  for (const int broker : Others(outdated)) {
    EXPECT_NE(plane().BrokerAt(broker).WhyNotReady(false).find("accept-history"),
              std::string::npos);
    plane().Kill(broker);
    ASSERT_TRUE(SnapshotDirectory(plane().DiskOf(broker), "data").MoveInto("old").ok());
    plane().Start(broker);
  }
  ExpectWholeAndNothingLost();
}

// R9: a controller cannot write snapshots, so it must keep its log.
TEST_P(QuorumScenario, R9AFullDiskKeepsTheLog) {
  plane().DiskOf(0).SetCapacity(100);
  for (int i = 0; i < 30; ++i) ASSERT_EQ(cluster_.CreateTopic("t" + std::to_string(i), 1, 3), "");
  EXPECT_GT(plane().RaftOf(1).log().first_index(), LogIndex(1));
  EXPECT_EQ(plane().RaftOf(0).log().first_index(), LogIndex(1));
  plane().DiskOf(0).SetCapacity(1 << 20);
  EXPECT_TRUE(
      cluster_.RunUntil(kTimeout, [&] { return plane().RaftOf(0).snapshot_index() > LogIndex(); }));
}

INSTANTIATE_TEST_SUITE_P(Seeds, QuorumScenario, testing::Range(1, 9));

}  // namespace
}  // namespace conclave::cluster_sim
