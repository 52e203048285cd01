#include "broker/link/sync/cut_sync.h"

#include <glog/logging.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <memory>

#include "broker/link/source/source_client.h"
#include "broker/link/testing/destination_fixture.h"
#include "broker/link/testing/memory_source.h"

namespace conclave::link {
namespace {

class CutSyncTest : public DestinationFixture {
 protected:
  void Finish(Future<absl::Status> step) {
    while (!step.is_ready()) CHECK(source_.scheduler.RunOne());
    EXPECT_EQ(step.Take(), absl::OkStatus());
  }
  // Returns the offset of the group here, after it has committed `offset` at the source.
  int64_t CopyCommit(int64_t offset) {
    source_.groups["g"] = offset;
    Finish(client_->Refresh());
    Finish(sync_.Read(clusters_));
    Finish(sync_.Store(clusters_));
    return offsets_.at("g");
  }

  const std::unique_ptr<SourceClient> client_ = source_.NewClient();
  LinkClusters clusters_{MemorySource::Link(), *client_, *this};
  CutSync sync_{source_.executor.clock()};
};

TEST_F(CutSyncTest, AnOffsetWaitsForTheRecordsThatWereWrittenBeforeIt) {
  EXPECT_EQ(CopyCommit(1), 1);
  source_.values += "d";
  EXPECT_EQ(CopyCommit(2), 1);
  EXPECT_EQ(sync_.Report().held_back_by(), "t-0");
  report_.set_copied_end(4);
  source_.values += "e";
  EXPECT_EQ(CopyCommit(3), 2);
}

TEST_F(CutSyncTest, AnOperatorExcludesAPartitionWithoutTheSource) {
  source_.values += "d";
  EXPECT_EQ(CopyCommit(2), 0);
  EXPECT_FALSE(sync_.Report().has_unix_ms());
  clusters_.link.mutable_settings()->mutable_cut()->add_excluded("t-0");
  Finish(sync_.Store(clusters_));
  EXPECT_EQ(offsets_.at("g"), 2);
  EXPECT_EQ(sync_.Report().risks_size(), 1);
}

TEST_F(CutSyncTest, AnOffsetInAnExcludedPartitionStopsAtTheEndOfTheCopy) {
  source_.values += "d";
  clusters_.link.mutable_settings()->mutable_cut()->add_excluded("t-0");
  EXPECT_EQ(CopyCommit(4), 3);
}

TEST_F(CutSyncTest, WorkAfterAResetWaitsForItsResultsToo) {
  EXPECT_EQ(CopyCommit(3), 3);
  source_.values += "d";
  EXPECT_EQ(CopyCommit(2), 3);
  report_.set_copied_end(4);
  EXPECT_EQ(CopyCommit(2), 2);
}

// The queue was reset to offset 0. It has finished the jobs 1 and 2 again, but not job 0.
TEST_F(CutSyncTest, AShareGroupGoesBackToItsUnfinishedJob) {
  Finish(client_->Refresh());
  offsets_["jobs"] = 2;
  SourceGroups groups;
  groups["jobs"].is_share_group = true;
  groups["jobs"].offsets[{"t", 0}] = {.offset = 0, .metadata = "", .finished_after = 2};
  MirroredGroups previous;
  previous["jobs"].positions[{"t", 0}] = {2, 2};
  const LinkedTopics topics = LinkedTopicsOf(image_, 1);
  const MirrorReports copies = DescribeCopies(1, {}).Take();
  const MirroredGroups copied =
      StoreOffsets(clusters_, {topics, copies, groups, groups, previous}).Take();
  EXPECT_EQ(offsets_.at("jobs"), 0);
  EXPECT_EQ(copied.at("jobs").positions.at({"t", 0}).finished_after, 2);
}

TEST_F(CutSyncTest, NamesAPartitionThatIsBeingCopiedAgain) {
  CopyCommit(1);
  EXPECT_EQ(sync_.Report().risks_size(), 0);
  report_.set_copied_end(2);
  CopyCommit(1);
  EXPECT_EQ(sync_.Report().risks_size(), 1);
}

TEST_F(CutSyncTest, AnOffsetGoesBackToATruncationAtTheSource) {
  EXPECT_EQ(CopyCommit(3), 3);
  report_.set_agreed_source_epoch(source_.leader_epoch = 1);
  source_.end_of_first_epoch = 1;
  EXPECT_EQ(CopyCommit(3), 1);
}

TEST_F(CutSyncTest, AnOldLeaderEpochLowersNoOffsetBelowTheLogStart) {
  report_.set_agreed_source_epoch(source_.leader_epoch = 1);
  report_.set_copied_start(source_.log_start = 2);
  source_.end_of_first_epoch = 1;
  EXPECT_EQ(CopyCommit(3), 2);
  EXPECT_EQ(sync_.Report().risks_size(), 1);
}

TEST_F(CutSyncTest, AnOldCutGoesBackToATruncationToo) {
  EXPECT_EQ(CopyCommit(3), 3);
  source_.values = "aXYZ";
  report_.set_agreed_source_epoch(source_.leader_epoch = source_.epoch_of_commits = 1);
  source_.end_of_first_epoch = 1;
  EXPECT_EQ(CopyCommit(4), 1);
}

// A redrive has sent the letters 1 and 2 back, but not letter 0.
TEST_F(CutSyncTest, TheRangesOfARedriveEndAtATruncationAtTheSource) {
  source_.metadata_of_commits = "redrive 0 1 2";
  CopyCommit(0);
  EXPECT_EQ(metadata_, "redrive 0 1 2");
  report_.set_agreed_source_epoch(source_.leader_epoch = 1);
  source_.end_of_first_epoch = 2;
  CopyCommit(0);
  EXPECT_EQ(metadata_, "redrive 0 1 1");
}

TEST_F(CutSyncTest, TheRangesOfARedriveEndWhereTheCopyEnds) {
  clusters_.link.mutable_settings()->mutable_cut()->add_excluded("t-0");
  source_.values += "de";
  source_.metadata_of_commits = "redrive 0 2 3";
  CopyCommit(0);
  EXPECT_EQ(metadata_, "redrive 0 2 1");
  report_.set_copied_end(5);
  CopyCommit(0);
  EXPECT_EQ(metadata_, "redrive 0 2 3");
}

TEST_F(CutSyncTest, AnOldCutLeavesTheFinalMetadataOfAMovedGroup) {
  source_.metadata_of_commits = "old";
  CopyCommit(1);
  source_.values += "d";
  source_.metadata_of_commits = "final";
  CopyCommit(1);
  EXPECT_EQ(metadata_, "old");
  metadata_ = "final";
  CopyCommit(1);
  EXPECT_EQ(metadata_, "final");
}

TEST_F(CutSyncTest, NamesAGroupThatWasUsedHereAndIsBehindTheCut) {
  CopyCommit(1);
  has_moved_ = true;
  CopyCommit(1);
  EXPECT_EQ(sync_.Report().risks_size(), 0);
  EXPECT_EQ(CopyCommit(3), 1);
  EXPECT_EQ(sync_.Report().risks_size(), 1);
}

}  // namespace
}  // namespace conclave::link
