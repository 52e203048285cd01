#include "broker/group/stale_offset_corrector.h"

#include <cstdint>
#include <optional>

#include "absl/status/status.h"
#include "broker/group/coordinator_harness.h"
#include "common/base/bytes/crc32c.h"
#include "common/base/error/error.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/metadata/restored_end.h"
#include "conclave/v1/errors.pb.h"
#include "gtest/gtest.h"

namespace conclave::group {
namespace {

class StaleOffsetCorrectorTest : public testing::Test {
 protected:
  StaleOffsetCorrectorTest() {
    harness_.SetTopic("t", 2);
    Commit(0, 100);
    Commit(1, 30);
  }

  void Commit(int32_t partition, int64_t offset) {
    EXPECT_EQ(
        harness_.CommitResult(harness_.Commit("g", "", -1, harness_.P("t", partition), offset)),
        v1::NONE);
  }
  std::optional<int64_t> Read(int32_t partition) {
    return harness_.Fetched(harness_.Fetch("g", {harness_.P("t", partition)}));
  }
  // Lets all partitions end at `end`.
  void Restore(int32_t epoch, int64_t end) {
    harness_.restored_end = RestoredEnd{LeaderEpoch(epoch), Offset(end)};
    harness_.FailOver();
  }

  CoordinatorHarness harness_;
};

TEST_F(StaleOffsetCorrectorTest, OnlyOldOffsetsBeyondTheEndAreLowered) {
  Restore(1, 50);
  EXPECT_EQ(Read(0), 50);
  EXPECT_EQ(Read(1), 30);
  Commit(0, 100);
  harness_.FailOver();
  EXPECT_EQ(Read(0), 100);
  Restore(2, 70);
  EXPECT_EQ(Read(0), 70);
}

TEST_F(StaleOffsetCorrectorTest, AnOffsetStaysLowAfterFailedAppendsAndASecondRestore) {
  harness_.fail_appends = MakeError(v1::NOT_ENOUGH_REPLICAS, "too few replicas are in sync");
  Restore(1, 50);
  EXPECT_EQ(Read(0), 50);
  harness_.fail_appends = absl::OkStatus();
  harness_.Wait(Duration::Seconds(10));
  Restore(2, 200);
  EXPECT_EQ(Read(0), 50);
}

TEST_F(StaleOffsetCorrectorTest, APartitionThatIsAddedAgainDoesNotInheritTheOffsetOfTheLostOne) {
  harness_.before_load = [this] {
    harness_.coordinator->part<TopicView>().SetFirstEpochs(
        [](const PartitionId& id) { return LeaderEpoch(id.index.value() == 1 ? 1'000'007 : 0); });
  };
  harness_.FailOver();
  EXPECT_EQ(Read(0), 100);
  EXPECT_EQ(Read(1), 0);
  Commit(1, 30);
  harness_.FailOver();
  EXPECT_EQ(Read(1), 30);
}

TEST_F(StaleOffsetCorrectorTest, AGroupGoesBackToTheCutButNeverForward) {
  harness_.restored_end = RestoredEnd{LeaderEpoch(1), Offset(500), Offset(40)};
  harness_.FailOver();
  EXPECT_EQ(Read(0), 40);
  EXPECT_EQ(Read(1), 30);
}

TEST_F(StaleOffsetCorrectorTest, AGroupGetsAnOffsetWhereItsFirstCommitIsLost) {
  harness_.SetTopic("t", 3);
  harness_.restored_end = RestoredEnd{LeaderEpoch(1), Offset(500), Offset(7), {}, /*partitions=*/3};
  harness_.FailOver();
  EXPECT_EQ(Read(2), 7);
}

TEST_F(StaleOffsetCorrectorTest, AnOffsetBelowTheRestoredRecordsMovesToTheFirstOne) {
  harness_.restored_end =
      RestoredEnd{.restore_epoch = LeaderEpoch(1), .offset = Offset(500), .log_start = Offset(60)};
  harness_.FailOver();
  EXPECT_EQ(Read(0), 100);
  EXPECT_EQ(Read(1), 60);
}

TEST_F(StaleOffsetCorrectorTest, TheOffsetOfARedriveStaysWithItsRangesBelowTheRestoredRecords) {
  harness_.Commit("g", "", -1, harness_.P("t", 0), 40, "redrive 40 25 3");
  harness_.Commit("g", "", -1, harness_.P("t", 1), 40, "other text");
  harness_.restored_end =
      RestoredEnd{.restore_epoch = LeaderEpoch(1), .offset = Offset(500), .log_start = Offset(60)};
  harness_.FailOver();
  EXPECT_EQ(Read(0), 40);
  EXPECT_EQ(harness_.coordinator->committed().Find("g")->offsets.at(harness_.P("t", 0)).metadata,
            "redrive 40 25 3");
  EXPECT_EQ(Read(1), 60);
}

TEST_F(StaleOffsetCorrectorTest, MetadataStaysOnlyIfTheCutHasIt) {
  harness_.Commit("g", "", -1, harness_.P("t", 0), 40, "at the cut");
  harness_.Commit("g", "", -1, harness_.P("t", 1), 40, "newer");
  harness_.restored_end =
      RestoredEnd{LeaderEpoch(1), Offset(500), Offset(40), Crc32c("at the cut")};
  harness_.FailOver();
  const auto fetched =
      std::get<v1::FetchOffsetsResponse>(harness_.ReplyTo(harness_.Fetch("g"))->response);
  ASSERT_EQ(fetched.offsets_size(), 2);
  EXPECT_EQ(fetched.offsets(0).metadata(), "at the cut");
  EXPECT_EQ(fetched.offsets(1).metadata(), "");
}

TEST_F(StaleOffsetCorrectorTest, ALoweredOffsetKeepsItsLeaderEpochExceptAtTheLogStart) {
  const auto epoch = [this] {
    return harness_.coordinator->committed().Find("g")->offsets.at(harness_.P("t", 0)).leader_epoch;
  };
  Restore(100, 50);
  EXPECT_EQ(Read(0), 50);
  EXPECT_EQ(epoch(), LeaderEpoch(4));
  Restore(200, 0);
  EXPECT_EQ(Read(0), 0);
  EXPECT_EQ(epoch(), LeaderEpoch(-1));
}

}  // namespace
}  // namespace conclave::group
