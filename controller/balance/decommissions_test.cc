#include "controller/balance/decommissions.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/base/error/error.h"
#include "controller/balance/move_records.h"
#include "controller/balance/test_cluster.h"
#include "controller/core/core_harness.h"

namespace conclave::controller {

namespace {

using ::testing::HasSubstr;

TEST(CheckDecommissionTest, RefusesWhatTheRestCannotHold) {
  TestCluster cluster;
  const auto check = [&] {
    return CheckDecommission({BrokerId(2)}, cluster.metadata, cluster.Loads(), {}, {});
  };
  for (int id = 1; id <= 2; ++id) cluster.AddBroker(id);
  cluster.AddPartitions(10, {1, 2});
  EXPECT_THAT(check().status().message(), HasSubstr("already has a replica"));
  cluster.AddBroker(3, "", 1, 12 * kGiB);
  EXPECT_THAT(check().status().message(), HasSubstr("limit of 80 %"));
  cluster.capacities[TestCluster::Disk(3)] = 13 * kGiB;
  EXPECT_EQ(check().value().bytes, 10 * kGiB);
}

TEST(CheckDecommissionTest, NamesTheLastDirectoryBeforeTheLackOfRoom) {
  TestCluster cluster;
  cluster.AddBroker(1);
  cluster.AddPartitions(1, {1});
  const auto checked = CheckDecommission({BrokerId(1), TestCluster::Disk(1)}, cluster.metadata,
                                         cluster.Loads(), {}, {});
  EXPECT_THAT(checked.status().message(), HasSubstr("last usable directory"));
}

class DecommissionsTest : public ::testing::Test, protected CoreHarness {
 protected:
  DecommissionsTest() : CoreHarness(kBalanceLevel) {
    for (int id = 1; id <= 3; ++id) Start(id);
    topic_ = Create("t", {{1, 2}});
  }
  void Begin(int broker) {
    Do(BeginDecommission(core.speculative(), {BrokerId(broker)}, now));
    Commit();
  }
  std::vector<BrokerId> Finish() {
    BatchBuilder builder(now.wall);
    const auto removed = FinishDecommissions(core.speculative(), builder);
    Append(builder.Take());
    Commit();
    return removed;
  }
  // Tries to move the replica of broker 2 to broker 3, with a plan from the given epoch.
  bool MoveAway(PartitionEpoch epoch) {
    const PartitionReplica copy{BrokerId(3), TestCluster::Disk(3)};
    const PlannedMove move{{topic_, PartitionIndex(0)},
                           epoch,
                           v1::MOVE_REASON_DECOMMISSION,
                           {P(topic_).replicas[0], copy},
                           {copy}};
    BatchBuilder builder(now.wall);
    const bool has_started =
        !StartMoves(core.speculative(), core.reports(), {move}, builder).empty();
    Append(builder.Take());
    Commit();
    return has_started;
  }

  TopicId topic_;
};

TEST_F(DecommissionsTest, TheBrokerGetsNothingNewAlsoAfterARestart) {
  Begin(3);
  Break(3);
  Start(3, 2);
  v1::CreateTopicsRequest request;
  request.add_topics()->set_name("new");
  request.mutable_topics(0)->set_partitions(6);
  request.mutable_topics(0)->set_replication_factor(2);
  EXPECT_FALSE(Do(core.CreateTopics(request, Requester::kUser, now)).topics(0).has_error());
  EXPECT_TRUE(core.speculative().PartitionsOn(BrokerId(3)).empty());
}

TEST_F(DecommissionsTest, OnlyAnEmptyBrokerIsRemovedAndItReturnsOnlyWithNewDirectories) {
  Begin(2);
  Begin(3);
  EXPECT_EQ(Finish(), std::vector{BrokerId(3)});
  EXPECT_EQ(ErrorCodeOf(core.RegisterBroker(Registration(3, 2), now).status()),
            v1::POLICY_VIOLATION);
  Start(3, 3, /*generation=*/1);
  EXPECT_FALSE(core.committed().balance().IsDecommissioned(BrokerId(3)));
}

TEST_F(DecommissionsTest, ACancellationEndsItsMoves) {
  Begin(2);
  ASSERT_TRUE(MoveAway(P(topic_).partition_epoch));
  EXPECT_EQ(P(topic_).replicas.size(), 3u);
  Do<v1::DecommissionBrokerResponse>(CancelDecommission(core.speculative(), {BrokerId(2)}, now));
  Commit();
  EXPECT_FALSE(P(topic_).IsMoving());
  EXPECT_FALSE(P(topic_).HasReplica(BrokerId(3)));
}

TEST_F(DecommissionsTest, AnOutdatedPlanStartsNothing) {
  EXPECT_FALSE(MoveAway(P(topic_).partition_epoch + 1));
  Begin(3);
  EXPECT_FALSE(MoveAway(P(topic_).partition_epoch));
}

TEST_F(DecommissionsTest, TheLastBrokerAndTheLastDirectoryAreRefused) {
  Begin(2);
  Begin(3);
  EXPECT_THAT(BeginDecommission(core.speculative(), {BrokerId(1)}, now).status().message(),
              HasSubstr("last one of the cluster"));
  EXPECT_THAT(BeginDecommission(core.speculative(), {BrokerId(1), TestCluster::Disk(1)}, now)
                  .status()
                  .message(),
              HasSubstr("last usable directory"));
}

}  // namespace

}  // namespace conclave::controller
