#include "broker/partition/leadership/leadership.h"

#include <gtest/gtest.h>

#include "broker/log/testing/log_testing.h"
#include "broker/partition/replica/replica_metadata.h"
#include "broker/partition/testing/partition_world.h"
#include "common/base/error/error.h"
#include "common/base/types/deletion_reason.h"
#include "common/base/types/time.h"
#include "common/data/config/topic_config.h"
#include "common/data/record/batch_header.h"

namespace conclave::broker {
namespace {

using enum Leadership::State;

class LeadershipTest : public testing::Test {
 protected:
  LeadershipTest() { world_.AppendCommitted(replica_, 3); }
  std::unique_ptr<Leadership> Begin(Leadership::Options options = {}) {
    return Leadership::Begin(world_.leaderships, replica_.id(), options);
  }

  void Run(Duration time = Duration::Milliseconds(1)) {
    world_.pending.Add(replica_);
    world_.RunFor(time);
  }

  PartitionWorld world_;
  Replica& replica_ = world_.Create(0);
  const Buffer bytes_ = log_testing::MakeBatch({.value_bytes = 900});
  const ProducedBatch batch_{bytes_, log_testing::HeaderOf(bytes_)};
};

TEST_F(LeadershipTest, OutlivesOnlyTheNextEpochAndOnlyIfItsOwnerAsksForThat) {
  const auto strict = Begin();
  const auto lasting = Begin({.outlives_epoch = true});
  world_.Lead(replica_, LeaderEpoch(2));
  EXPECT_EQ(ErrorCodeOf(strict->Get().status()), v1::FENCED_LEADER_EPOCH);
  EXPECT_EQ(lasting->state(), kLeading);
  EXPECT_EQ(lasting->epoch(), LeaderEpoch(2));
  world_.Lead(replica_, LeaderEpoch(4));
  EXPECT_EQ(lasting->state(), kEnded);
}

TEST_F(LeadershipTest, AnExpiredLeaseEndsItForGoodIfItNeedsTheLease) {
  world_.Lead(replica_, LeaderEpoch(2), {BrokerId(1), BrokerId(2)});
  world_.lease.Renew(world_.clock.Now(), Duration::Seconds(3));
  const auto strict = Begin();
  const auto tolerant = Begin({kUnconfirmed});
  Run();
  int changes = 0;
  strict->SetOnChange([&] { ++changes; });
  Run(Duration::Seconds(4));
  EXPECT_EQ(changes, 1);
  EXPECT_EQ(tolerant->state(), kUnconfirmed);
  EXPECT_FALSE(tolerant->IsConfirmed());
  EXPECT_EQ(Begin(), nullptr);
  world_.lease.Renew(world_.clock.Now(), Duration::Seconds(3));
  EXPECT_EQ(strict->state(), kEnded);
  EXPECT_TRUE(tolerant->IsConfirmed());
}

TEST_F(LeadershipTest, BeginsWithTheElectionAndEndsWithTheReplica) {
  replica_.EndRole();
  EXPECT_EQ(Begin({kElected}), nullptr);
  replica_.SetMetadata({.topic = "t", .elected_in = LeaderEpoch(2)});
  EXPECT_EQ(Begin({kUnconfirmed}), nullptr);
  const auto leadership = Begin({kElected});
  EXPECT_EQ(leadership->state(), kElected);
  world_.Lead(replica_, LeaderEpoch(2));
  EXPECT_EQ(leadership->state(), kLeading);
  world_.partitions.Erase(PartitionWorld::Id(0));
  EXPECT_EQ(leadership->state(), kEnded);
}

TEST_F(LeadershipTest, AppendsAndAwaitsTheCommit) {
  const auto leadership = Begin();
  auto appended = leadership->Append(batch_);
  auto committed = leadership->AwaitCommit(Offset(4));
  Run();
  ASSERT_TRUE(appended.is_ready() && appended.Take().ok());
  EXPECT_FALSE(committed.is_ready());
  world_.Sync(replica_);
  Run();
  EXPECT_TRUE(committed.is_ready() && committed.Take().ok());
}

TEST_F(LeadershipTest, ItsBatchesAndTasksEndWithIt) {
  SetTopicConfig(replica_, ResolveTopicConfig({{"segment.bytes", "1024"}}, 1));
  auto leadership = Begin();
  const auto never = [](const auto&) { ADD_FAILURE(); };
  EXPECT_TRUE(leadership->Append(batch_, never, never));
  leadership->Run(leadership->Append(batch_), never);
  leadership->Confirm(never);
  leadership.reset();
  Run();
  EXPECT_EQ(replica_.reader().end(), Offset(3));
}

TEST_F(LeadershipTest, ReadsFromTheBucketWhatHasLeftTheDisk) {
  ReplicaMetadata metadata = replica_.metadata();
  metadata.tier.pointer.set_end(2);
  replica_.SetMetadata(metadata);
  replica_.trimmer().DeleteBefore(Offset(2), DeletionReason::kUploaded);
  Run();
  world_.leaderships.read_tier = [this](const Replica&, Offset,
                                        size_t) -> Future<absl::StatusOr<Buffer>> {
    co_return bytes_;
  };
  const auto leadership = Begin();
  auto old = leadership->Read({"test"}, Offset(0), 1000);
  auto recent = leadership->Read({"test"}, Offset(2), 1000);
  Run();
  ASSERT_TRUE(old.is_ready() && recent.is_ready());
  EXPECT_EQ(old.Take().value().size(), bytes_.size());
  EXPECT_EQ(ParseBatchHeader(recent.Take().value(), 0)->base_offset, Offset(2));
}

}  // namespace
}  // namespace conclave::broker
