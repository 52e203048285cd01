#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "client/base/topic_partition.h"
#include "client/consumer/consumer.h"
#include "client/group/commit_queue.h"
#include "client/group/coordinator_caller.h"
#include "client/group/group_consumer_options.h"
#include "client/group/held_partitions.h"
#include "client/group/membership.h"
#include "client/group/reconciler.h"
#include "client/testing/fake_cluster.h"
#include "common/base/error/error.h"
#include "common/base/executor/executor.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/record/record_view.h"
#include "conclave/v1/group.pb.h"

namespace conclave::client {
namespace {

// Tests the parts of GroupConsumer without a coordinator. The member owns one partition with the
// committed offset 3, and Poll() has returned the record at that offset.
class GroupConsumerPartsTest : public testing::Test,
                               public Membership::Owner,
                               public Reconciler::Owner {
 protected:
  GroupConsumerPartsTest() {
    v1::CommittedOffset committed;
    committed.set_offset(3);
    held_.Add(name_, TopicId(), committed);
    RecordView record;
    record.offset = Offset(3);
    held_.NoteReturned({name_, {record}, Offset(4), {}});
  }
  void OnAssigned(GroupPartitions, const std::string&) override {}
  void OnLost(const absl::Status&) override {}
  void OnContact(const absl::Status&) override {}
  void OnRefused(const absl::Status&) override {}
  void OnDenied(const absl::Status&) override {}
  bool IsMember() const override { return true; }
  void Report(GroupEvent event) override { events_.push_back(std::move(event)); }

  const TopicPartition name_{"t", PartitionIndex(0)};
  client_testing::FakeCluster cluster_;
  Executor& executor_ = cluster_.executor();
  Random random_{1};
  GroupConsumerOptions options_;
  Consumer consumer_{options_.consumer, cluster_.transport(), executor_, random_};
  CoordinatorCaller caller_{
      {.bootstrap = cluster_.bootstrap()}, "g", cluster_.transport(), executor_, random_};
  Membership membership_{{}, caller_, cluster_.transport(), executor_, random_, *this};
  HeldPartitions held_{consumer_};
  CommitQueue commits_{false, held_, caller_, membership_, [] {}};
  std::vector<GroupEvent> events_;
};

TEST_F(GroupConsumerPartsTest, HeldPartitionsCommitOnlyConsumedRecords) {
  v1::CommitOffsetsRequest request;
  EXPECT_TRUE(held_.AddToCommit(true, request).empty());
  held_.CountAsConsumed();
  EXPECT_TRUE(held_.AddToCommit(false, request).empty());
  EXPECT_EQ(held_.AddToCommit(true, request).at(name_), Offset(4));
}

TEST_F(GroupConsumerPartsTest, CommitsTheSameOffsetAgainAfterATruncation) {
  held_.NoteCommitted(name_, Offset(4), held_.generation());
  ConsumerEvent truncation;
  truncation.kind = ConsumerEvent::Kind::kTruncated;
  truncation.partition = name_;
  truncation.to = Offset(3);
  held_.HandleEvent(truncation);
  RecordView record;
  record.offset = Offset(3);
  held_.NoteReturned({name_, {record}, Offset(4), {}});
  held_.CountAsConsumed();
  v1::CommitOffsetsRequest request;
  EXPECT_EQ(held_.AddToCommit(true, request), (HeldPartitions::Offsets{{name_, Offset(4)}}));
}

TEST_F(GroupConsumerPartsTest, CommitQueueSendsOneCommitAtATime) {
  held_.CountAsConsumed();
  std::vector<int> ended;
  for (const int i : {1, 2}) {
    commits_.Commit(CommitQueue::Scope::kConsumed, cluster_.clock().Now() + Duration::Seconds(1),
                    [&, i](absl::Status) { ended.push_back(i); });
  }
  commits_.FailWaiting(MakeError(v1::UNKNOWN_MEMBER_ID, "removed"));
  EXPECT_EQ(ended, std::vector<int>{2});
  EXPECT_TRUE(commits_.is_running());
}

TEST_F(GroupConsumerPartsTest, ReconcilerWaitsHalfOfTheTimeoutForOutstandingRecords) {
  options_.rebalance_timeout = Duration::Seconds(10);
  Reconciler reconciler(options_, held_, commits_, caller_, membership_, executor_, random_, *this);
  reconciler.SetTarget({}, "");
  cluster_.RunFor(Duration::Seconds(4));
  EXPECT_TRUE(events_.empty());
  cluster_.RunFor(Duration::Seconds(2));
  ASSERT_EQ(events_.size(), 1u);
  EXPECT_EQ(ErrorCodeOf(events_[0].status), v1::STALE_MEMBER_EPOCH);
  EXPECT_FALSE(held_.contains(name_));
}

TEST_F(GroupConsumerPartsTest, ARevocationDuringAnotherOneSharesItsDeadline) {
  options_.rebalance_timeout = Duration::Seconds(12);
  held_.Add({"t", PartitionIndex(1)}, TopicId(), v1::CommittedOffset());
  held_.CountAsConsumed();
  RecordView record;
  record.offset = Offset(4);
  held_.NoteReturned({name_, {record}, Offset(5), {}});
  Reconciler reconciler(options_, held_, commits_, caller_, membership_, executor_, random_, *this);
  reconciler.SetTarget({{name_, TopicId()}}, "");
  ASSERT_TRUE(commits_.is_running());
  reconciler.SetTarget({}, "");
  cluster_.RunFor(Duration::Seconds(5));
  EXPECT_EQ(events_.size(), 1u);
  EXPECT_TRUE(held_.contains(name_));
  cluster_.RunFor(Duration::Seconds(6));
  EXPECT_FALSE(held_.contains(name_));
}

TEST_F(GroupConsumerPartsTest, CommitsLeaderEpochZeroAlsoAfterARevocation) {
  cluster_.world().CreateTopic("t", 1);
  options_.consumer.bootstrap = cluster_.bootstrap();
  Consumer consumer(options_.consumer, cluster_.transport(), executor_, random_);
  HeldPartitions held(consumer);
  v1::CommittedOffset committed;
  committed.set_offset(0);
  committed.set_leader_epoch(0);
  held.Add(name_, TopicId(), committed);
  held.AssignConsumer();
  ASSERT_TRUE(cluster_.RunUntil([&] { return consumer.PositionEpoch(name_) == LeaderEpoch(0); }));
  // Only a position that differs from the committed offset is committed.
  held.NoteCommitted(name_, Offset(1), held.generation());
  v1::CommitOffsetsRequest request;
  held.AddToTransaction(request);
  held.CountAsConsumed();
  HeldPartitions closed = held;
  held.RevokeAllBut({});
  held.AddToTransaction(request);
  // The consumer has no partitions now, as during Close().
  closed.AddToCommit(/*consumed=*/true, request);
  ASSERT_EQ(request.offsets_size(), 3);
  for (const v1::OffsetCommit& offset : request.offsets()) EXPECT_EQ(offset.leader_epoch(), 0);
}

}  // namespace

}  // namespace conclave::client
