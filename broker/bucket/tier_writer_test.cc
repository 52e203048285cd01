#include "broker/bucket/tier_writer.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "absl/status/status.h"
#include "broker/bucket/format/object_name.h"
#include "broker/bucket/garbage_sweep.h"
#include "broker/bucket/root_search.h"
#include "broker/bucket/testing/tier_world.h"
#include "common/base/error/error.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/network/bucket/bucket.h"
#include "common/network/bucket/bucket_error.h"
#include "common/network/bucket/ownership.h"
#include "gtest/gtest.h"

namespace conclave::bucket {
namespace {

TEST(TierWriterTest, AnUploadNeedsTwoPutsAndAnIdlePartitionNoRequest) {
  TierWorld world;
  world.Fill(2);
  EXPECT_EQ(world.client.counters().requests.at(bucket::BucketRequest::Kind::kPut), 4u);
  EXPECT_EQ(world.pointer.record_bytes(),
            world.source.Bytes(Offset(), Offset(world.pointer.end()), false).size());
  const auto requests = world.client.counters().requests;
  ++world.authority.leader_epoch;
  TierWriter writer = world.NewWriter();
  EXPECT_EQ(world.Wait(writer.Expire({Offset(), WallTime(), 1'000'000})), absl::OkStatus());
  EXPECT_EQ(world.client.counters().requests, requests);
}

TEST(TierWriterTest, AnOldLeaderCannotCommit) {
  TierWorld world;
  world.Fill(1);
  ++world.authority.leader_epoch;
  TierWriter writer = world.NewPreparedWriter();
  auto upload = writer.Append(world.source.UploadFrom(Offset(world.pointer.end()), 1));
  ++world.authority.broker_epoch;
  EXPECT_EQ(ErrorCodeOf(world.Wait(std::move(upload))), v1::FENCED_LEADER_EPOCH);
  EXPECT_EQ(world.pointer.generation(), 1);
}

TEST(TierWriterTest, StoresNothingNewUntilItKnowsTheResultOfItsCommit) {
  TierWorld world;
  world.source.Grow(10, world.clock.WallNow());
  absl::Status answer = MakeError(v1::REQUEST_TIMED_OUT, "the answer is lost");
  TierWriter writer = world.NewWriter([&](const TierCommit& commit) {
    EXPECT_EQ(world.Commit(commit), absl::OkStatus());
    const Future<absl::Status>::Promise promise;
    promise.Set(answer);
    return promise.future();
  });
  EXPECT_EQ(world.Wait(writer.Prepare()), absl::OkStatus());
  EXPECT_EQ(world.Wait(writer.Append(world.source.UploadFrom(Offset(), 1))), answer);
  EXPECT_EQ(ErrorCodeOf(world.Wait(writer.Append(world.source.UploadFrom(Offset(), 2)))),
            v1::NOT_READY);
  EXPECT_EQ(ErrorCodeOf(world.Wait(writer.Expire({.log_start = Offset(1)}))), v1::NOT_READY);
  answer = absl::OkStatus();
  EXPECT_EQ(world.Wait(writer.Prepare()), absl::OkStatus());
  EXPECT_EQ(writer.pointer().generation(), 1);
  EXPECT_EQ(world.Keys(ObjectKind::kRoot).size(), 1u);
}

TEST(TierWriterTest, ANewPartitionReplacesTheTierOfAnEarlierOwner) {
  TierWorld world;
  world.Fill(3);
  ++world.owner.number;
  ASSERT_EQ(world.Wait(bucket::ClaimBucket(world.client, world.owner)), absl::OkStatus());
  world.pointer.Clear();
  world.pointer.set_owner(++world.authority.owner);
  world.Fill(1);
  EXPECT_EQ(world.pointer.generation(), 2);
  EXPECT_EQ(world.Keys(ObjectKind::kRecords).size(), 4u);
  EXPECT_EQ(world.Compare(world.pointer), absl::OkStatus());
}

TEST(TierWriterTest, UploadsNothingThatLeavesAGap) {
  TierWorld world;
  world.source.Grow(10, world.clock.WallNow());
  TierWriter writer = world.NewPreparedWriter();
  EXPECT_EQ(ErrorCodeOf(world.Wait(writer.Append(world.source.UploadFrom(Offset(5), 1)))),
            v1::INVALID_REQUEST);
  EXPECT_TRUE(world.Keys(ObjectKind::kRecords).empty());
}

TEST(TierWriterTest, BeginsAtAnyLogStartAlsoInsideABatch) {
  for (int64_t start = 1; start < 10; ++start) {
    TierWorld world;
    TierWriter first = world.NewPreparedWriter();
    EXPECT_EQ(world.Wait(first.StartAt(Offset(start))), absl::OkStatus());
    world.Fill(2);
    TierWriter later = world.NewPreparedWriter();
    EXPECT_EQ(ErrorCodeOf(world.Wait(later.StartAt(Offset(start + 1)))), v1::INVALID_REQUEST);
    EXPECT_EQ(world.pointer.log_start(), start);
    EXPECT_EQ(world.Compare(world.pointer), absl::OkStatus());
  }
}

TEST(TierWriterTest, TheRootNamesTheTransactionsThatItsEndCuts) {
  TierWorld world;
  size_t count = 0;
  for (int i = 0; i < 30; ++i) {
    world.Fill(1);
    const auto root = *world.Wait(world.manifest().Root());
    v1::TierRoot expected = *root;
    expected.clear_cut_transactions();
    for (const auto& cut : world.source.CutTransactions(Offset(root->end())))
      *expected.add_cut_transactions() = cut;
    EXPECT_EQ(root->DebugString(), expected.DebugString());
    count += static_cast<size_t>(root->cut_transactions_size());
  }
  EXPECT_GT(count, 10u);
}

TEST(TierWriterTest, DoesNotContinueAPointerFromAnOldCopyOfTheMetadata) {
  TierWorld world;
  world.Fill(2);
  world.pointer = {};
  ++world.authority.leader_epoch;
  TierWriter writer = world.NewWriter();
  EXPECT_EQ(ErrorCodeOf(world.Wait(writer.Prepare())), v1::POLICY_VIOLATION);
  EXPECT_EQ(ErrorCodeOf(world.Wait(writer.StartAt(Offset(1)))), v1::NOT_READY);
}

TEST(TierWriterTest, TheRootsOfASecondWriterInTheSameEpochsAreNewer) {
  TierWorld world;
  world.Fill(5);
  TierWriter writer = world.NewPreparedWriter();
  EXPECT_EQ(world.Wait(writer.Append(world.source.UploadFrom(Offset(world.pointer.end()), 1))),
            absl::OkStatus());
  EXPECT_EQ(world.Wait(FindNewestRoot(world.client, world.partition)).value()->pointer.generation(),
            6);
}

TEST(TierWriterTest, CommitsNothingAfterARestoreHasClaimedTheBucket) {
  TierWorld world;
  world.Fill(1);
  ++world.authority.leader_epoch;
  TierWriter writer = world.NewPreparedWriter();
  ++world.owner.number;
  ASSERT_EQ(world.Wait(bucket::ClaimBucket(world.client, world.owner)), absl::OkStatus());
  EXPECT_EQ(ErrorCodeOf(
                world.Wait(writer.Append(world.source.UploadFrom(Offset(world.pointer.end()), 1)))),
            v1::POLICY_VIOLATION);
  EXPECT_EQ(world.pointer.generation(), 1);
}

TEST(TierWriterTest, ANewOwnerContinuesTheBucketAndNotItsOldPointer) {
  for (const bool has_pointer : {false, true}) {
    TierWorld world;
    world.Fill(2);
    const v1::TierPointer backup = has_pointer ? world.pointer : v1::TierPointer();
    world.Fill(5);
    const int64_t end = std::exchange(world.pointer, backup).end();
    world.authority = {2, LeaderEpoch(), BrokerEpoch()};
    TierWriter writer = world.NewWriter();
    EXPECT_FALSE(writer.IsPrepared());
    EXPECT_EQ(world.Wait(writer.Prepare()), absl::OkStatus());
    EXPECT_EQ(world.pointer.end(), end);
    EXPECT_EQ(world.pointer.owner(), 2);
    EXPECT_EQ(world.Compare(world.pointer), absl::OkStatus());
  }
}

TEST(TierWriterTest, ANewOwnerDoesNotGoOnIfItsManifestIsMissing) {
  TierWorld world;
  world.Fill(2);
  const std::string newest = KeyOf(world.partition, world.pointer.root().object());
  world.store.objects().erase(newest);
  world.authority = {2, LeaderEpoch(), BrokerEpoch()};
  TierWriter writer = world.NewWriter();
  EXPECT_EQ(bucket::FailureOf(world.Wait(writer.Prepare())), bucket::Failure::kNotFound);
  world.store.objects().clear();
  EXPECT_EQ(bucket::FailureOf(world.Wait(writer.Prepare())), bucket::Failure::kNotFound);
  EXPECT_FALSE(writer.IsPrepared());
}

TEST(TierWriterTest, ANewOwnerWithAllRecordsRebuildsALostManifest) {
  TierWorld world;
  world.Fill(2);
  const Offset end(world.pointer.end());
  world.store.objects().erase(KeyOf(world.partition, world.pointer.root().object()));
  ++world.owner.number;
  ASSERT_EQ(world.Wait(bucket::ClaimBucket(world.client, world.owner)), absl::OkStatus());
  ++world.authority.owner;
  TierWriter writer = world.NewWriter();
  ASSERT_EQ(world.Wait(writer.Prepare(/*may_lack_root=*/true)), absl::OkStatus());
  EXPECT_EQ(world.pointer.owner(), 2);
  writer.BeginRebuild(Offset(0));
  ASSERT_EQ(world.Wait(writer.Salvage(end)).value_or(Offset(0)), end);
  ASSERT_EQ(world.Wait(writer.FinishReplacement()), absl::OkStatus());
  EXPECT_EQ(world.Compare(world.pointer), absl::OkStatus());
}

TEST(TierWriterTest, ARestoreUndoesTheDeletionsThatAreRemembered) {
  TierWorld world;
  world.Fill(20);
  ++world.authority.leader_epoch;
  TierWriter writer = world.NewPreparedWriter();
  writer.SetFeatureLevel(kCutLevel);
  const int64_t quarter = world.pointer.end() / 4;
  for (int i = 1; i <= 4; ++i) {
    ASSERT_EQ(world.Wait(writer.Expire({.log_start = Offset(i * quarter),
                                        .remembered_at = WallTime::FromUnixMillis(i),
                                        .forgets_before = WallTime::FromUnixMillis(2)})),
              absl::OkStatus());
  }
  EXPECT_EQ(world.pointer.kept_start(), quarter);
  ASSERT_EQ(world.Wait(ClaimBucket(world.client, world.owner)), absl::OkStatus());
  GarbageSweep sweep(world.client, world.owner);
  ASSERT_EQ(world.Wait(sweep.SweepPartition(world.manifest(), GarbageSweep::Scope::kAll)),
            absl::OkStatus());

  world.pointer.set_log_start(2 * quarter);
  world.pointer.set_undoes_deletions(true);
  ++world.authority.owner;
  world.NewPreparedWriter();
  EXPECT_EQ(world.pointer.owner(), 2);
  EXPECT_EQ(world.pointer.log_start(), 2 * quarter);
  EXPECT_EQ(world.Compare(world.pointer), absl::OkStatus());
}

}  // namespace
}  // namespace conclave::bucket
