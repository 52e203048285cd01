#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/simulation/cluster/scenario.h"
#include "tests/simulation/controllers/upgrade_workload.h"

namespace conclave::cluster_sim {
namespace {

// Controller 2 is no voter. It is down, and the only node that still has the old program.
class OldObserverScenario : public Scenario {
 protected:
  static constexpr int kOld = 2;

  void SetUp() override {
    ASSERT_EQ(cluster_.CreateTopic("t", 1, 3), "");
    v1::ChangeVotersRequest removal;
    *removal.mutable_remove() = OldController();
    Complete(removal);
    for (int node = 0; node < plane().nodes(); ++node) {
      plane().Kill(node);
      if (node != kOld) StartNewProgram(node);
    }
    cluster_.RunFor(Duration::Seconds(15));
    ASSERT_GE(plane().Active(), 0);
  }

  v1::QuorumMemberId OldController() {
    v1::QuorumMemberId id;
    id.set_node_id(kOld);
    id.set_directory_id(plane().DirectoryIdOf(kOld).ToBytes());
    return id;
  }
  void StartNewProgram(int node) {
    plane().Install(node, control_sim::UpgradeWorkload::ReleaseWith(kTestLevel));
    plane().Start(node);
  }
  void Complete(const v1::ChangeVotersRequest& request) {
    for (int attempt = 0; attempt < 50; ++attempt) {
      const auto response = Ask(kFirstBroker, admin_methods::kChangeVoters, request);
      if (response.ok() && response->waiting_for().empty()) return;
      cluster_.RunFor(Duration::Milliseconds(200));
    }
    FAIL() << "the change of the voters is not complete";
  }
};

// The old controller has copied the whole log. It exits only when the upgrade is committed.
TEST_P(OldObserverScenario, DoesNotBecomeAVoterWhileTheLevelIsRaised) {
  const int active = plane().Active();
  plane().HangDisk(active, Duration::Seconds(3));
  plane().admin_client().UpgradeCluster({}, [](const auto&) {});
  const LogIndex before = plane().RaftOf(active).log().last_index();
  ASSERT_TRUE(cluster_.RunUntil(
      kTimeout, [&] { return plane().RaftOf(active).log().last_index() > before; }));
  plane().Start(kOld);
  plane().LetFail(kOld);
  cluster_.RunFor(Duration::Milliseconds(300));
  v1::ChangeVotersRequest addition;
  *addition.mutable_add() = OldController();
  const absl::Status refusal = Ask(active, admin_methods::kChangeVoters, addition).status();
  EXPECT_EQ(ErrorCodeOf(refusal), v1::UNSUPPORTED_VERSION);
  EXPECT_THAT(Describe(refusal), testing::HasSubstr("controller 2 cannot become a voter"));
  ASSERT_TRUE(cluster_.RunUntil(kTimeout, [&] { return !plane().IsUp(kOld); }));
  EXPECT_EQ(plane().RaftOf(active).log().voters().size(), 2u);

  StartNewProgram(kOld);
  Complete(addition);
  ExpectWholeAndNothingLost();
}

INSTANTIATE_TEST_SUITE_P(Seeds, OldObserverScenario, testing::Range(1, 4));

}  // namespace
}  // namespace conclave::cluster_sim
