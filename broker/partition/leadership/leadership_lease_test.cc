#include "broker/partition/leadership/leadership_lease.h"

#include <gtest/gtest.h>

#include <optional>

#include "broker/partition/testing/partition_world.h"
#include "common/base/error/error.h"

namespace conclave::broker {

namespace {

constexpr Duration kTimeout = Duration::Seconds(3);

// Broker 1 leads a partition, and broker 2 follows it.
class LeadershipLeaseTest : public testing::Test {
 protected:
  LeadershipLeaseTest() {
    replication::PartitionState state;
    state.replicas = state.isr = {BrokerId(1), BrokerId(2)};
    replica_.Lead(state, 2, {});
    replica_.leader()->Positioned({BrokerId(2), BrokerEpoch(1), kSession, LeaderEpoch(0), {}},
                                  Now());
    lease_.Renew(Now(), kTimeout);
  }

  MonotonicTime Now() const { return world_.clock.Now(); }
  void AnswerAsFollower() {
    replication::LeaderReplica& leader = *replica_.leader();
    leader.Sent(BrokerId(2), kSession, Offset(0), Offset(0), leader.round());
    leader.Acknowledged(BrokerId(2), BrokerEpoch(1), kSession, LeaderEpoch(0), {}, leader.round(),
                        Now());
  }

  static constexpr replication::FetchSession kSession{1};
  PartitionWorld world_;
  Replica& replica_ = world_.Create(0);
  int changes_ = 0;
  LeadershipLease lease_{world_.partitions, world_.pending, world_.executor,
                         [this](const auto&) { ++changes_; }};
};

TEST_F(LeadershipLeaseTest, FollowersAreNotAskedWhileTheControllerAnswers) {
  for (int i = 0; i < 20; ++i) {
    world_.RunFor(Duration::Milliseconds(500));
    lease_.Renew(Now(), kTimeout);
  }
  EXPECT_TRUE(lease_.Holds(replica_));
  EXPECT_EQ(replica_.leader()->round(), replication::Round());
  EXPECT_EQ(changes_, 0);
}

TEST_F(LeadershipLeaseTest, WithoutAConfirmationWaitingRequestsEnd) {
  std::optional<v1::ErrorCode> result;
  replica_.requests().AwaitCommit(
      Offset(1), [&](const absl::Status& status) { result = ErrorCodeOf(status); });
  world_.RunFor(kTimeout - Duration::Milliseconds(1));
  EXPECT_TRUE(lease_.Holds(replica_));
  world_.RunFor(Duration::Milliseconds(2));
  EXPECT_FALSE(lease_.Holds(replica_));
  world_.RunFor(Duration::Milliseconds(200));
  EXPECT_EQ(result, v1::LEADER_CHANGED_AFTER_APPEND);
  EXPECT_EQ(changes_, 1);
  lease_.Renew(Now(), kTimeout);
  EXPECT_TRUE(lease_.Holds(replica_));
  EXPECT_EQ(changes_, 2);
}

TEST_F(LeadershipLeaseTest, EndsWithTheContactLeaseAlthoughItIsConfirmed) {
  ContactLease contact(Now() + Duration::Milliseconds(300));
  lease_.SetContact(contact);
  contact.Extend(Now() + Duration::Milliseconds(600), Now());
  world_.RunFor(Duration::Milliseconds(599));
  EXPECT_TRUE(lease_.Holds(replica_));
  world_.RunFor(Duration::Milliseconds(2));
  EXPECT_TRUE(lease_.unconfirmed().contains(replica_.id()));
  lease_.Renew(Now(), kTimeout);
  EXPECT_FALSE(lease_.Holds(replica_));
  lease_.SetContact(ContactLease(Now() + kTimeout));
  EXPECT_TRUE(lease_.Holds(replica_));
}

TEST_F(LeadershipLeaseTest, ALateAnswerOfAFollowerConfirmsOnlyTheTimeOfTheQuestion) {
  world_.RunFor(kTimeout * 3);
  AnswerAsFollower();
  world_.RunFor(Duration::Milliseconds(200));
  EXPECT_FALSE(lease_.Holds(replica_));
  AnswerAsFollower();
  world_.RunFor(Duration::Milliseconds(200));
  EXPECT_TRUE(lease_.Holds(replica_));
}

}  // namespace

}  // namespace conclave::broker
