#include "broker/compaction/compaction_pass.h"

#include <glog/logging.h>
#include <gtest/gtest.h>

#include <functional>
#include <memory>
#include <set>
#include <string>

#include "broker/log/testing/blocking_changes.h"
#include "broker/log/testing/keyed_records.h"
#include "common/base/error/status_macros.h"
#include "common/base/fs/sim_file_system.h"
#include "common/base/random/random.h"
#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_scheduler.h"

namespace conclave::compaction {
namespace {

using namespace log_testing;

constexpr WallTime kNow = WallTime::FromUnixMillis(kNowMs);
constexpr WallTime kLater = WallTime::FromUnixMillis(kNowMs + 10'000);
constexpr char kBefore[] = "0:a=1 1:b=1 2:c=1 3:a=2 4:b 5:c=2 6:d=1";
constexpr char kAfter[] = "3:a=2 4:b 5:c=2 6:d=1";

class CompactionPassTest : public testing::Test {
 protected:
  CompactionPassTest() {
    FLAGS_minloglevel = google::GLOG_ERROR;
    config_.segment_age = Duration::Seconds(1);
    compaction_.delete_retention = Duration::Seconds(10);
    compaction_.min_dirty_ratio = 0;
    CreateLog();
  }

  // Creates a new disk with the records kBefore in three closed segments.
  void CreateLog() {
    log_.reset();
    fs_ = std::make_unique<SimFileSystem>();
    Reopen();
    for (const char* records : {"a=1 b=1 c=1", "a=2 b", "c=2 d=1"}) AddSegment(records);
  }
  void Reopen() {
    log_.reset();
    log_ = Open(*fs_, config_);
  }
  absl::StatusOr<log::AppendResult> Add(const std::string& records, const BatchSpec& spec = {}) {
    const Buffer batch = KeyedBatch(records, spec);
    return log_->AppendAsLeader(batch, HeaderOf(batch), LeaderEpoch(1), kNow);
  }
  void AddSegment(const std::string& records, const BatchSpec& spec = {}) {
    ASSERT_TRUE(Add(records, spec).ok());
    ASSERT_TRUE(RollIfAgedNow(*log_, kLater).ok());
    ASSERT_TRUE(log_->SyncNow().ok());
  }

  absl::Status MakeChanges(CompactionPass& pass, WallTime now) {
    for (;;) {
      ASSIGN_OR_RETURN(auto change, pass.Advance(*log_, now));
      if (!change) return absl::OkStatus();
      RETURN_IF_ERROR(change->RunNow());
    }
  }
  // Runs passes until none is due. Calls `meanwhile_` before the step with the number `step_`.
  absl::Status Compact(WallTime now = kNow, Offset committed = Offset(INT64_MAX)) {
    int steps = 0;
    RETURN_IF_ERROR(log_->MaintainNow());
    const auto is_committed = [=](Offset end) { return end <= committed; };
    while (const auto plan = PlanCompaction(log_->ClosedSegments(committed, now),
                                            log_->compaction(), compaction_, is_committed, now)) {
      CompactionPass pass(*log_, *plan, committed, key_bytes_);
      RETURN_IF_ERROR(MakeChanges(pass, now));
      while (!pass.has_ended()) {
        if (steps++ == step_) meanwhile_();
        pass.Work(1);
        RETURN_IF_ERROR(MakeChanges(pass, now));
      }
      written_bytes_ = pass.statistics().written_bytes;
      RETURN_IF_ERROR(log_->BeginReplacementDiscard().RunNow());
    }
    return absl::OkStatus();
  }
  // Compacts a new log for each step of a pass, with `event` before that step.
  void AtEachStep(std::function<void()> event, const std::string& expected) {
    meanwhile_ = std::move(event);
    for (step_ = 0; step_ < 8; ++step_) {
      CreateLog();
      ASSERT_EQ(Compact(), absl::OkStatus()) << step_;
      EXPECT_EQ(RecordsOf(*log_), expected) << step_;
      Reopen();
      EXPECT_EQ(RecordsOf(*log_), expected) << step_;
    }
  }

  log::LogConfig config_;
  CompactionConfig compaction_;
  size_t key_bytes_ = 1024;
  int step_ = -1;
  std::function<void()> meanwhile_;
  uint64_t written_bytes_ = 0;
  std::unique_ptr<SimFileSystem> fs_;
  std::unique_ptr<log::PartitionLog> log_;
};

TEST_F(CompactionPassTest, KeepsTheLatestRecordsAtTheirOffsets) {
  ASSERT_TRUE(Compact().ok());
  EXPECT_EQ(RecordsOf(*log_), kAfter);
  EXPECT_EQ(log_->segment_count(), 2u);
  EXPECT_EQ(log_->log_start(), Offset(0));
  EXPECT_EQ(log_->FindTimestamp(0, Offset(7)).value()->offset, Offset(3));
}

TEST_F(CompactionPassTest, UncommittedRecordsReplaceNothing) {
  ASSERT_TRUE(Compact(kNow, Offset(6)).ok());
  EXPECT_EQ(RecordsOf(*log_), "2:c=1 3:a=2 4:b 5:c=2 6:d=1");
}

TEST_F(CompactionPassTest, NeedsMemoryForOnlyOneKey) {
  key_bytes_ = 1;
  ASSERT_TRUE(Compact().ok());
  EXPECT_EQ(RecordsOf(*log_), kAfter);
}

TEST_F(CompactionPassTest, TombstonesExpireAcrossARestart) {
  ASSERT_TRUE(Compact().ok());
  Reopen();
  ASSERT_TRUE(Compact(WallTime::FromUnixMillis(kNowMs + 9'999)).ok());
  EXPECT_EQ(RecordsOf(*log_), kAfter);
  EXPECT_EQ(log_->tombstones_removed_below(), Offset(0));
  ASSERT_TRUE(Compact(kLater).ok());
  Reopen();
  EXPECT_EQ(RecordsOf(*log_), "3:a=2 5:c=2 6:d=1");
  EXPECT_EQ(log_->tombstones_removed_below(), Offset(5));
}

TEST_F(CompactionPassTest, DoesNotRewriteUnchangedSegments) {
  config_.segment_bytes = 1;
  CreateLog();
  ASSERT_TRUE(Compact().ok());
  EXPECT_EQ(RecordsOf(*log_), kAfter);
  EXPECT_EQ(written_bytes_, kBatchHeaderBytes);
}

TEST_F(CompactionPassTest, RecordsWithoutTimestampsAreNotMergedWithNewerOnesUnderRetention) {
  SimScheduler scheduler;
  const SimClock clock(scheduler);
  log_.reset();
  fs_ = std::make_unique<SimFileSystem>(SimFileSystem::Options{.clock = &clock});
  config_.retention_age = Duration::Seconds(60);
  Reopen();
  for (const char* records : {"a=1", "b=1"}) {
    AddSegment(records, {.timestamp_ms = -1});
    ASSERT_TRUE(Compact().ok());
  }
  EXPECT_EQ(log_->segment_count(), 3u);
}

TEST_F(CompactionPassTest, AStepEndsEarlyIfItsBatchesAreHighlyCompressed) {
  for (int i = 0; i < 3; ++i) {
    AddSegment("e=" + std::string(100'000, 'x'), {.codec = Compression::kZstd});
  }
  CompactionPass pass(*log_, {Offset(10), Offset()}, Offset(10), 1024);
  ASSERT_TRUE(MakeChanges(pass, kNow).ok());
  pass.Work(10'000);
  EXPECT_EQ(pass.filter().keys_end(), Offset(8));
}

TEST_F(CompactionPassTest, ProducersCanBeRebuiltFromBatchesWithoutRecords) {
  for (int i = 0; i < 8; ++i) AddSegment("e=1", {.producer_id = 7, .sequence = i});
  AddSegment("e=2");
  ASSERT_TRUE(Compact().ok());
  ASSERT_FALSE(*fs_->Exists(JoinPath(kDirectory, log::kProducersFile)));
  Reopen();
  EXPECT_EQ(RecordsOf(*log_), std::string(kAfter) + " 15:e=2");
  EXPECT_EQ(Add("e=1", {.producer_id = 7, .sequence = 3})->base_offset, Offset(10));
  EXPECT_FALSE(Add("e=3", {.producer_id = 7, .sequence = 9}).ok());
  EXPECT_EQ(Add("e=3", {.producer_id = 7, .sequence = 8})->base_offset, Offset(16));
}

TEST_F(CompactionPassTest, ACrashAtAnyStepLeavesTheOldOrTheNewSegments) {
  std::set<std::string> found;
  for (uint64_t seed = 0; seed < 40; ++seed) {
    Random random(seed);
    bool has_finished = false;
    for (uint64_t operations = 0; !has_finished; ++operations) {
      CreateLog();
      fs_->StopAfter(operations);
      has_finished = Compact().ok();
      seed % 4 == 0 ? fs_->KillProcess() : fs_->Crash(random);
      // The recovery is interrupted, too.
      fs_->StopAfter(random.Below(16));
      TryOpen(*fs_, config_, Offset(0), false).IgnoreError();
      fs_->Crash(random);
      Reopen();
      found.insert(RecordsOf(*log_));
      ASSERT_TRUE(log_->SyncNow().ok());
      ASSERT_TRUE(Compact().ok());
      ASSERT_EQ(RecordsOf(*log_), kAfter) << seed << ", " << operations;
      // Two segments with three files each, and the state of compaction.
      ASSERT_EQ(fs_->List(kDirectory)->size(), 7u) << seed << ", " << operations;
    }
  }
  EXPECT_EQ(found, (std::set<std::string>{kBefore, kAfter}));
}

TEST_F(CompactionPassTest, ContinuesAfterALackOfDiskSpaceOrFileDescriptors) {
  for (const bool is_disk_full : {true, false}) {
    meanwhile_ = [&] { is_disk_full ? fs_->SetCapacity(0) : fs_->SetOpenFilesMax(0); };
    for (int step = 0; step < 8; ++step) {
      CreateLog();
      step_ = step;
      EXPECT_FALSE(Compact().ok());
      step_ = -1;
      fs_->SetCapacity(UINT64_MAX);
      fs_->SetOpenFilesMax(100);
      ASSERT_EQ(Compact(), absl::OkStatus()) << step;
      EXPECT_EQ(RecordsOf(*log_), kAfter);
    }
  }
}

TEST_F(CompactionPassTest, RetentionMayDeleteSegmentsDuringAPass) {
  AtEachStep([this] { ASSERT_TRUE(RemoveBeforeNow(*log_, Offset(5)).ok()); }, "5:c=2 6:d=1");
}

TEST_F(CompactionPassTest, TheLogMayBeResetDuringAPass) {
  AtEachStep(
      [this] {
        ASSERT_TRUE(ResetNow(*log_, Offset(0), {}).ok());
        AddSegment("a=8 a=9");
      },
      "1:a=9");
}

TEST_F(CompactionPassTest, TheLogMayBeTruncatedToTheEndOfAPass) {
  AtEachStep(
      [this] {
        ASSERT_TRUE(Add("e=1").ok());
        ASSERT_TRUE(TruncateNow(*log_, Offset(7)).ok());
        ASSERT_TRUE(Add("e=2").ok());
      },
      std::string(kAfter) + " 7:e=2");
}

TEST_F(CompactionPassTest, ATruncationOfCompactedRecordsEmptiesTheLog) {
  ASSERT_TRUE(Compact().ok());
  ASSERT_TRUE(TruncateNow(*log_, Offset(5)).ok());
  Reopen();
  EXPECT_EQ(log_->log_end(), Offset(0));
  EXPECT_EQ(log_->compaction(), log::CompactionState());
}

TEST_F(CompactionPassTest, DamageInACompactedSegmentIsNeverTakenForATornWrite) {
  ASSERT_TRUE(Compact().ok());
  fs_->FlipBits(PathOf(Offset(0), ".log"), 7);
  EXPECT_TRUE(log::DamageOf(TryOpen(*fs_, config_, Offset(0), false).status()));
}

TEST_F(CompactionPassTest, ADamagedStateFileIsRebuiltFromTheLog) {
  ASSERT_TRUE(Compact().ok());
  ASSERT_TRUE(Compact(kLater).ok());
  fs_->FlipBits(JoinPath(kDirectory, log::kCompactionFile), 9);
  Reopen();
  EXPECT_EQ(log_->tombstones_removed_below(), Offset(5));
}

TEST_F(CompactionPassTest, ALeaderWithAnUnfinishedCopyLacksNoTombstonesAfterItsEnd) {
  ASSERT_TRUE(log_->ExpectRemovedTombstones(Offset(100)).ok());
  Reopen();
  EXPECT_EQ(log_->tombstones_removed_below(), Offset(100));
  ASSERT_TRUE(Add("e=1").ok());
  Reopen();
  EXPECT_EQ(log_->tombstones_removed_below(), Offset(7));
}

}  // namespace
}  // namespace conclave::compaction
