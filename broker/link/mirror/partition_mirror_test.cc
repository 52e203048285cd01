#include "broker/link/mirror/partition_mirror.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>
#include <string>
#include <vector>

#include "broker/link/mirror/committed_batches.h"
#include "broker/link/source/fetch_rate_limiter.h"
#include "broker/link/testing/memory_source.h"
#include "broker/link/testing/source_batches.h"
#include "common/base/error/error.h"
#include "common/data/record/batch_check.h"

namespace conclave::link {
namespace {

// The test keeps the log of the mirror and its record in the metadata.
class PartitionMirrorTest : public testing::Test, public MirrorTarget {
 protected:
  explicit PartitionMirrorTest(const std::string& topic = "t") {
    source_.values = "abc";
    source_.topics = {topic};
    mirror_.emplace(PartitionMirror::Setup{topic, "", 0, *this, source_.executor,
                                           [this] { return pool_; }, fetched_bytes_});
    RunSeconds(2);
  }
  void RunSeconds(int seconds) { source_.scheduler.RunFor(Duration::Seconds(seconds)); }

  const v1::LinkedPartitionRecord& record() const override { return record_; }
  bool is_paused() const override { return is_paused_; }
  absl::StatusOr<MirrorLogState> Describe() const override {
    MirrorLogState state;
    state.start = state.local_start = start_;
    state.committed = state.end = log_.end;
    state.is_replicated = true;
    if (is_compacted_) state.tombstone_retention = tombstone_retention_;
    return state;
  }
  Future<absl::StatusOr<std::set<std::string>>> ListGroups() override { co_return local_groups_; }
  bool CanRewind(Offset) const override { return can_rewind_; }
  Future<absl::StatusOr<BatchRange>> Read(Offset from) override {
    BatchRange range = log_;
    std::erase_if(range.batches,
                  [from](const auto& batch) { return batch.header.next_offset() <= from; });
    co_return range;
  }
  Future<absl::Status> Append(std::vector<ProducedBatch> batches) override {
    for (const ProducedBatch& batch : batches) {
      EXPECT_EQ(std::exchange(log_.end, batch.header.next_offset()), batch.header.base_offset);
      log_.batches.push_back(batch);
    }
    co_return absl::OkStatus();
  }
  Future<absl::Status> AwaitCommit(Offset) override { co_return absl::OkStatus(); }
  void RequestStart(Offset start) override { start_ = start; }
  Future<absl::Status> Store(v1::LinkedPartitionRecord changed) override {
    record_ = changed;
    record_.set_version(changed.version() + 1);
    co_return absl::OkStatus();
  }

  MemorySource source_;
  std::set<std::string> local_groups_;
  const std::shared_ptr<SourceConnectionPool> pool_ = std::make_shared<SourceConnectionPool>(
      source_.NewClient(), std::make_shared<FetchRateLimiter>());
  v1::LinkedPartitionRecord record_;
  BatchRange log_;
  Offset start_;
  bool is_paused_ = false;
  bool can_rewind_ = true;
  bool is_compacted_ = false;
  Duration tombstone_retention_ = Duration::Seconds(86'400);
  uint64_t fetched_bytes_ = 0;
  std::optional<PartitionMirror> mirror_;
};

TEST_F(PartitionMirrorTest, FollowsBothEndsOfTheSourceAcrossAnElection) {
  EXPECT_EQ(log_.end, Offset(3));
  source_.values += "de";
  source_.log_start = 2;
  ++source_.leader_epoch;
  RunSeconds(2);
  EXPECT_EQ(start_, Offset(0));
  mirror_->ReleaseStart(Offset(4));
  EXPECT_EQ(start_, Offset(2));
  EXPECT_EQ(mirror_->Report().copied_end(), 5);
  EXPECT_EQ(mirror_->Report().agreed_source_epoch(), 1);
}

TEST_F(PartitionMirrorTest, StopsIfTheSourceHasReplacedARecord) {
  source_.values = "abXY";
  ++source_.leader_epoch;
  RunSeconds(2);
  EXPECT_EQ(record_.state(), v1::COPY_STATE_DIVERGED);
  EXPECT_EQ(log_.end, Offset(3));
}

TEST_F(PartitionMirrorTest, AsksTheSourceWhetherAnElectionHasTruncatedACompactedLog) {
  is_compacted_ = true;
  const auto elect = [this](int64_t end_of_previous_epoch) {
    source_.end_of_first_epoch = end_of_previous_epoch;
    ++source_.leader_epoch;
    RunSeconds(2);
  };
  elect(3);
  elect(3);
  EXPECT_EQ(record_.state(), v1::COPY_STATE_COPYING);
  EXPECT_EQ(record_.source_epoch(), 2);
  elect(2);
  EXPECT_EQ(record_.state(), v1::COPY_STATE_DIVERGED);
}

class GapAtTheEndTest : public PartitionMirrorTest {
 protected:
  // Lets the mirror's log end with a gap at offset 3. Then the source elects a leader whose log has
  // one record for each character of `values`. All records have the same key.
  void ElectLeaderWith(const std::string& values) {
    is_compacted_ = is_paused_ = true;
    RunSeconds(2);
    log_.batches.push_back(BatchesToAppend({{}, Offset(4)}, log_.end, Offset(0), {})->at(0));
    log_.end = Offset(4);
    source_.values = values;
    ++source_.leader_epoch;
    is_paused_ = false;
    RunSeconds(5);
  }
};

TEST_F(GapAtTheEndTest, ANewLeaderOfTheSourceMayHaveCompactedLess) {
  ElectLeaderWith("abcde");
  EXPECT_EQ(record_.state(), v1::COPY_STATE_COPYING);
  EXPECT_EQ(log_.end, Offset(5));
}

TEST_F(GapAtTheEndTest, TheMirrorStopsIfItLacksTheLastRecordOfAKey) {
  ElectLeaderWith("abcd");
  EXPECT_EQ(record_.state(), v1::COPY_STATE_DIVERGED);
  EXPECT_THAT(record_.problem(), testing::HasSubstr("the copy lacks the record at offset 3"));
}

class ShortTombstonesTest : public PartitionMirrorTest {
 protected:
  // While the mirror pauses for ten seconds, compaction at the source removes a record.
  ShortTombstonesTest() {
    is_compacted_ = true;
    tombstone_retention_ = Duration::Seconds(5);
    RunSeconds(2);
    is_paused_ = true;
    RunSeconds(10);
    source_.values += "_e";
    is_paused_ = false;
  }
};

TEST_F(ShortTombstonesTest, AShortBreakStopsTheMirror) {
  RunSeconds(5);
  EXPECT_EQ(record_.state(), v1::COPY_STATE_MISSED_TOMBSTONES);
}

TEST_F(ShortTombstonesTest, TheEndOfCompactionBringsNoTombstoneBack) {
  is_compacted_ = false;
  RunSeconds(5);
  EXPECT_EQ(record_.state(), v1::COPY_STATE_MISSED_TOMBSTONES);
}

TEST_F(PartitionMirrorTest, ATakenOverLogContinuesIfTheSourceHasDeletedAllItsRecords) {
  can_rewind_ = false;
  record_.set_state(v1::COPY_STATE_ALIGNING);
  source_.values += "d";
  source_.log_start = 3;
  RunSeconds(5);
  EXPECT_EQ(record_.state(), v1::COPY_STATE_COPYING);
  EXPECT_EQ(start_, Offset(3));
  EXPECT_EQ(log_.end, Offset(4));
}

class TakeOverWithoutRecordsTest : public PartitionMirrorTest {
 protected:
  // Takes over a log that has only markers at the offsets 0 and 1, and that cannot be rewound.
  void TakeOver(const std::string& values_of_source) {
    is_paused_ = true;
    RunSeconds(2);
    source_.values = values_of_source;
    ++source_.leader_epoch;
    log_.batches = {MarkerAt(0, /*producer=*/7), MarkerAt(1, /*producer=*/8)};
    log_.end = Offset(2);
    can_rewind_ = false;
    record_.set_state(v1::COPY_STATE_ALIGNING);
    is_paused_ = false;
    RunSeconds(15);
  }
};

TEST_F(TakeOverWithoutRecordsTest, ContinuesIfTheSourceHasNoRecordsThereEither) {
  TakeOver("__cd");
  EXPECT_EQ(record_.state(), v1::COPY_STATE_COPYING);
  EXPECT_EQ(log_.end, Offset(4));
}

TEST_F(TakeOverWithoutRecordsTest, StopsIfTheSourceHasARecordThere) {
  TakeOver("_bcd");
  EXPECT_EQ(record_.state(), v1::COPY_STATE_DIVERGED);
  EXPECT_EQ(log_.end, Offset(2));
}

TEST_F(PartitionMirrorTest, ATakeOverRemembersTheCommitsThatItsFirstRewindRemoves) {
  is_paused_ = true;
  RunSeconds(2);
  log_.batches = {BatchOfValues(0, "a"),
                  BatchOfValues(1, "b", /*producer=*/7),
                  BatchOfValues(2, "c", /*producer=*/8),
                  MarkerAt(3, 7, /*is_commit=*/true),
                  MarkerAt(4, 9),
                  MarkerAt(5, 8, /*is_commit=*/true),
                  BatchOfValues(6, "x")};
  log_.end = Offset(7);
  record_.set_state(v1::COPY_STATE_ALIGNING);
  is_paused_ = false;
  RunSeconds(2);
  EXPECT_EQ(record_.rewind().offset(), 3);
  EXPECT_THAT(record_.rewind().committed_producers(), testing::ElementsAre(7, 8));
  EXPECT_THAT(record_.rewind().markers(), testing::IsEmpty());
}

TEST_F(PartitionMirrorTest, WaitsBeforeItBelievesThatTheSourceIsShorter) {
  source_.values = "a";
  RunSeconds(10);
  EXPECT_EQ(record_.state(), v1::COPY_STATE_COPYING);
  EXPECT_FALSE(mirror_->Report().has_agreed_source_epoch());
  RunSeconds(15);
  EXPECT_EQ(record_.state(), v1::COPY_STATE_DIVERGED);
}

TEST_F(PartitionMirrorTest, StopsAtDeletedRecordsAlthoughAllGroupsHaveReadThem) {
  source_.values += "def";
  source_.log_start = 5;
  source_.groups = {{"audit", 6}};
  RunSeconds(3);
  EXPECT_EQ(record_.state(), v1::COPY_STATE_OVERTAKEN);
  EXPECT_EQ(log_.end, Offset(3));
}

class RepartitionMirrorTest : public PartitionMirrorTest {
 protected:
  RepartitionMirrorTest() : PartitionMirrorTest("app-repartition") {}
};

TEST_F(RepartitionMirrorTest, StopsIfTheSourceHasDeletedRecordsDuringAPause) {
  is_paused_ = true;
  source_.values += "def";
  RunSeconds(2);
  source_.log_start = 5;
  source_.groups = {{"done", 6}, {"behind", 4}};
  is_paused_ = false;
  RunSeconds(2);
  EXPECT_EQ(record_.state(), v1::COPY_STATE_OVERTAKEN);
  EXPECT_EQ(log_.end, Offset(3));
}

TEST_F(RepartitionMirrorTest, SkipsDeletedRecordsThatAllGroupsHaveRead) {
  source_.values += "def";
  source_.log_start = 5;
  source_.groups = {{"streams", 5}};
  RunSeconds(3);
  EXPECT_EQ(record_.state(), v1::COPY_STATE_COPYING);
  EXPECT_EQ(record_.skipped_end(), 5);
  EXPECT_EQ(log_.end, Offset(6));
  EXPECT_EQ(start_, Offset(0));
}

TEST_F(RepartitionMirrorTest, SkipsNothingThatAGroupOfThisClusterNeeds) {
  source_.values += "def";
  source_.log_start = 5;
  source_.groups = {{"streams", 5}};
  local_groups_ = {"moved", "streams"};
  RunSeconds(3);
  EXPECT_EQ(record_.state(), v1::COPY_STATE_OVERTAKEN);
}

}  // namespace
}  // namespace conclave::link
