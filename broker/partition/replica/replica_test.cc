#include "broker/partition/replica/replica.h"

#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <utility>

#include "broker/log/testing/fault_file_system.h"
#include "broker/log/testing/log_testing.h"
#include "broker/partition/testing/partition_world.h"
#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_scheduler.h"

namespace conclave::broker {
namespace {

class Watcher : public ReplicaWatcher {
 public:
  void OnReplicaChanged(const PartitionId&) override { ++notifications; }
  int notifications = 0;
};

class ReplicaTest : public testing::Test {
 protected:
  std::unique_ptr<Replica> Make(uint64_t incarnation) {
    return std::make_unique<Replica>(
        log::PartitionIdentity{"t", TopicId::FromRandom(1, 2), PartitionIndex(0)},
        log_testing::Open(fs_, log_testing::SmallSegments()), Offset(0), incarnation, context_);
  }

  PartitionWorld world_;
  const Clock& clock_ = world_.clock;
  const ReplicaContext& context_ = world_.Create(1).context();
  log::FaultFileSystem fs_{1};
};

// After a damaged replica was replaced, an old watcher may still try to remove its watch.
TEST_F(ReplicaTest, RemovingAWatchOfAnEarlierReplicaDoesNotAffectTheNewOne) {
  Watcher before;
  Watcher now;
  auto damaged = Make(1);
  const uint64_t old_watch = damaged->watchers().Add(&before);
  damaged.reset();
  auto replica = Make(2);
  replica->ProcessPending();
  const uint64_t watch = replica->watchers().Add(&now);
  replica->watchers().Remove(old_watch);
  replica->EndRole();
  replica->ProcessPending();
  EXPECT_EQ(now.notifications, 1);
  EXPECT_EQ(before.notifications, 0);
  replica->watchers().Remove(watch);
  replica->EndRole();
  replica->ProcessPending();
  EXPECT_EQ(now.notifications, 1);
}

// The controller may have accepted a proposed ISR and elected its new member. That replica may
// still have the records.
TEST_F(ReplicaTest, ADeletionIsNotConfirmedWhileAProposedMemberHasTheRecords) {
  Replica& replica = world_.Create(0);
  SetTopicConfig(replica, ResolveTopicConfig({}, 2));
  replication::PartitionState state;
  state.leader_epoch = LeaderEpoch(1);
  state.replicas = {BrokerId(1), BrokerId(2)};
  state.isr = {BrokerId(1)};
  const BrokerEpoch epoch(5);
  replica.Lead(state, /*min_isr=*/1, {{BrokerId(2), {epoch, /*eligible=*/true}}});
  const Buffer batch = log_testing::MakeBatch({.records = 3});
  ASSERT_TRUE(replica.appender().AppendAsLeader(batch, log_testing::HeaderOf(batch)).ok());
  auto sync = replica.syncs().BeginSync();
  ASSERT_TRUE(sync.ok());
  const absl::Status synced = sync->Run();
  ASSERT_TRUE(replica.syncs().FinishSync(*sync, synced).ok());

  const replication::LogPosition all{Offset(3), Offset(3)};
  const replication::FetchSession session(1);
  replication::LeaderReplica::Position position;
  position.follower = BrokerId(2);
  position.broker_epoch = epoch;
  position.session = session;
  position.leader_epoch = LeaderEpoch(1);
  position.log = all;
  position.last_epoch = LeaderEpoch(1);
  replica.leader()->Positioned(position, clock_.Now());
  replica.leader()->Acknowledged(BrokerId(2), epoch, session, LeaderEpoch(1), all,
                                 replication::Round(0), clock_.Now());
  ASSERT_TRUE(replica.leader()->HasProposalInFlight());

  std::optional<absl::Status> result;
  replica.requests().RemoveRecords(Offset(3),
                                   [&result](const absl::Status& status) { result = status; });
  replica.ProcessPending();
  EXPECT_FALSE(result) << "broker 2 has not deleted the records yet";
  replica.EndRole();
  replica.ProcessPending();
  ASSERT_TRUE(result);
  EXPECT_FALSE(result->ok());
}

}  // namespace
}  // namespace conclave::broker
