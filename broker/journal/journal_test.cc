#include "broker/journal/journal.h"

#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "broker/journal/journal_format.h"
#include "broker/journal/recovered_journal.h"
#include "broker/log/testing/log_testing.h"
#include "common/base/fs/sim_file_system.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"
#include "common/data/record/batch_header.h"

namespace conclave::journal {
namespace {

constexpr char kDirectory[] = "journal";

PartitionId Log(int32_t number) { return {TopicId::FromRandom(1, 1), PartitionIndex(number)}; }

// Returns batches of one record with the offsets [from, end).
std::string Batches(int64_t from, int64_t end, size_t value_bytes = 20) {
  std::string batches;
  for (int64_t offset = from; offset < end; ++offset) {
    const Buffer batch =
        log_testing::MakeBatch({.value_bytes = value_bytes, .salt = static_cast<uint64_t>(offset)});
    batches += PatchBatch(batch, Offset(offset), LeaderEpoch(1)).ToString();
  }
  return batches;
}

class JournalTest : public testing::Test {
 protected:
  JournalTest() { Restart(); }

  // Starts a process. Its journal begins empty.
  void Restart() {
    journal_ = std::make_unique<Journal>(
        fs_, kDirectory, Journal::Options{.min_file_bytes = 64 << 10, .max_file_bytes = 256 << 10});
    ASSERT_TRUE(journal_->Start().ok());
    ASSERT_TRUE(journal_->NeedsFile());
    ASSERT_TRUE(journal_->AddFile().ok());
  }
  static Journal::Records Records(int log, int64_t from, int64_t end, size_t value_bytes = 20) {
    return {Log(log), Offset(end), Batches(from, end, value_bytes),
            std::make_shared<std::atomic<bool>>(false)};
  }
  // Writes records of one log. Returns false if there is no space.
  bool Write(int log, int64_t from, int64_t end, size_t value_bytes = 20) {
    std::vector<Journal::Records> records;
    records.push_back(Records(log, from, end, value_bytes));
    const auto written = journal_->Write(std::move(records));
    EXPECT_TRUE(written.ok()) << written.status();
    return written.ok() && *written;
  }
  RecoveredJournal Read() {
    auto records = RecoveredJournal::Read(fs_, kDirectory);
    EXPECT_TRUE(records.ok()) << records.status();
    return *std::move(records);
  }
  // Returns the batches that the next process finds.
  std::string Found(int log) {
    const RecoveredJournal records = Read();
    const RecoveredJournal::Log* found = records.Find(Log(log));
    std::string batches;
    if (found != nullptr) {
      for (const std::string& run : found->batches) batches += run;
    }
    return batches;
  }
  void LosePower() {
    Random random(++crashes_);
    fs_.Crash(random);
  }

  SimFileSystem fs_;
  std::unique_ptr<Journal> journal_;
  uint64_t crashes_ = 0;
};

TEST_F(JournalTest, TheNextProcessFindsTheRecordsOfAllLogs) {
  std::vector<Journal::Records> records;
  records.push_back(Records(0, 0, 3));
  records.push_back(Records(1, 7, 9));
  ASSERT_TRUE(*journal_->Write(std::move(records)));
  ASSERT_TRUE(Write(0, 3, 4));
  LosePower();
  EXPECT_EQ(Found(0), Batches(0, 4));
  EXPECT_EQ(Found(1), Batches(7, 9));
  EXPECT_EQ(Read().Find(Log(1))->end, Offset(9));
  EXPECT_EQ(Read().Find(Log(2)), nullptr);
}

TEST_F(JournalTest, RefusesRecordsBeforeItIsStartedAndWithoutAFile) {
  journal_ = std::make_unique<Journal>(fs_, kDirectory, Journal::Options());
  EXPECT_FALSE(Write(0, 0, 1));
  EXPECT_FALSE(journal_->NeedsFile());
  ASSERT_TRUE(journal_->Start().ok());
  EXPECT_FALSE(Write(0, 0, 1));
}

TEST_F(JournalTest, AHugeGapBetweenGroupsIsReportedAtOnce) {
  v1::JournalGroup group;
  group.set_sequence(UINT64_MAX);
  ASSERT_TRUE(WriteFileAtomically(fs_, "journal/key", EncodeJournalKey(7)).ok());
  ASSERT_TRUE(
      WriteFileAtomically(fs_, "journal/9", EncodeJournalKey(7) + EncodeJournalGroup(group, 7))
          .ok());
  EXPECT_TRUE(Read().damage().starts_with("several groups")) << Read().damage();
}

TEST_F(JournalTest, StartDeletesTheOldRecords) {
  ASSERT_TRUE(Write(0, 0, 3));
  Restart();
  LosePower();
  EXPECT_EQ(Found(0), "");
}

// A crash during Start() must not leave records without their truncations.
TEST_F(JournalTest, ACrashWhileOldFilesAreDeletedBringsNothingBack) {
  for (uint64_t step = 0; step < 12; ++step) {
    Restart();
    int64_t end = 0;
    while (Write(0, end, end + 1, 9000)) ++end;
    ASSERT_TRUE(journal_->Truncate(Log(0), Offset(1)).ok());
    ASSERT_EQ(Found(0), Batches(0, 1, 9000));
    journal_ = std::make_unique<Journal>(fs_, kDirectory, Journal::Options());
    fs_.StopAfter(step);
    journal_->Start().IgnoreError();
    LosePower();
    const std::string found = Found(0);
    EXPECT_TRUE(found.empty() || found == Batches(0, 1, 9000)) << step;
  }
}

TEST_F(JournalTest, TruncatedRecordsDoNotComeBack) {
  ASSERT_TRUE(Write(0, 0, 10));
  ASSERT_TRUE(Write(1, 0, 10));
  ASSERT_TRUE(journal_->Truncate(Log(0), Offset(4)).ok());
  ASSERT_TRUE(Write(0, 4, 5, 33));
  ASSERT_TRUE(journal_->Truncate(Log(1), Offset(0)).ok());
  LosePower();
  EXPECT_EQ(Found(0), Batches(0, 4) + Batches(4, 5, 33));
  EXPECT_EQ(Found(1), "");
}

TEST_F(JournalTest, DoesNotWriteRecordsOfALogThatWasTruncatedMeanwhile) {
  const auto is_void = std::make_shared<std::atomic<bool>>(true);
  std::vector<Journal::Records> records;
  records.push_back({Log(0), Offset(3), Batches(0, 3), is_void});
  ASSERT_TRUE(*journal_->Write(std::move(records)));
  EXPECT_EQ(Found(0), "");
}

TEST_F(JournalTest, ATruncationOfOtherRecordsWritesNothing) {
  ASSERT_TRUE(Write(0, 0, 10));
  const uint64_t before = fs_.operations();
  ASSERT_TRUE(journal_->Truncate(Log(0), Offset(10)).ok());
  ASSERT_TRUE(journal_->Truncate(Log(1), Offset(0)).ok());
  EXPECT_EQ(fs_.operations(), before);
}

TEST_F(JournalTest, AFullJournalRefusesRecordsUntilTheSegmentsAreSynced) {
  int64_t end = 0;
  while (Write(0, end, end + 1, 9000)) ++end;
  ASSERT_GT(end, 3);
  // A truncation always finds space.
  ASSERT_TRUE(journal_->Truncate(Log(0), Offset(end - 1)).ok());
  EXPECT_EQ(Found(0), Batches(0, end - 1, 9000));
  ASSERT_TRUE(journal_->NeedsFile() || Write(0, end - 1, end, 9000));
}

TEST_F(JournalTest, SyncedFilesAreReusedAndTheOthersAreNot) {
  // Log 0 is synced all the time, log 1 only at times.
  Random random(1);
  int64_t ends[2] = {0, 0};
  int64_t synced = 0;
  int refused = 0;
  for (int i = 0; i < 3000; ++i) {
    const int log = random.Chance(0.1) ? 1 : 0;
    const auto more = static_cast<int64_t>(1 + random.Below(3));
    if (Write(log, ends[log], ends[log] + more, 500)) {
      ends[log] += more;
    } else {
      ++refused;
      synced = ends[1];
      journal_->SegmentsSynced(Log(1), Offset(synced));
    }
    journal_->SegmentsSynced(Log(0), Offset(ends[0]));
    if (journal_->NeedsFile()) {
      ASSERT_TRUE(journal_->AddFile().ok());
    }
    if (i % 100 != 0) continue;
    const std::string found = Found(1);
    ASSERT_TRUE(found.ends_with(Batches(synced, ends[1], 500))) << i;
    ASSERT_EQ(Read().Find(Log(1)) == nullptr ? Offset(0) : Read().Find(Log(1))->end,
              Offset(found.empty() ? 0 : ends[1]));
  }
  EXPECT_GT(refused, 3);
  EXPECT_LE(fs_.List(kDirectory)->size(), 4u) << "three files and the key";
}

// A power loss during any step loses no acknowledged record, and brings back no truncated one.
TEST_F(JournalTest, SurvivesAPowerLossAtEachStep) {
  int stops = 0;
  for (uint64_t seed = 1; seed <= 400; ++seed) {
    Restart();
    Random random(seed);
    const auto steps = static_cast<int>(random.Below(300));
    fs_.StopAfter(1 + random.Below(600));
    // For each log: the batches by offset, how many are acknowledged, and how many are synced.
    struct State {
      std::vector<std::string> batches;
      int64_t synced = 0;
      // Set while a truncation is running: the records from here on may be removed.
      int64_t certain = 0;
    };
    std::map<int, State> logs;
    bool is_running = true;
    for (int step = 0; step < steps && is_running; ++step) {
      const auto log = static_cast<int>(random.Below(3));
      State& state = logs[log];
      const auto end = static_cast<int64_t>(state.batches.size());
      if (random.Chance(0.1) && end > state.synced) {
        const auto to = state.synced + static_cast<int64_t>(random.Below(end - state.synced));
        state.certain = to;
        is_running = journal_->Truncate(Log(log), Offset(to)).ok();
        if (is_running) state.batches.resize(to);
        continue;
      }
      std::vector<Journal::Records> records;
      records.push_back(Records(log, end, end + 1, 20 + random.Below(4000)));
      const std::string batch = records.front().batches;
      const auto written = journal_->Write(std::move(records));
      is_running = written.ok();
      if (written.ok() && *written) {
        state.batches.push_back(batch);
        state.certain = end + 1;
      } else {
        for (auto& [other, synced] : logs) {
          synced.synced = static_cast<int64_t>(synced.batches.size());
          journal_->SegmentsSynced(Log(other), Offset(synced.synced));
        }
      }
      if (is_running && journal_->NeedsFile()) is_running = journal_->AddFile().ok();
    }
    stops += is_running ? 0 : 1;
    LosePower();
    const RecoveredJournal found = Read();
    for (const auto& [log, state] : logs) {
      std::map<int64_t, std::string> batches;
      if (const RecoveredJournal::Log* records = found.Find(Log(log))) {
        for (const std::string& run : records->batches) {
          batches[ParseBatchHeader(run).base_offset.value()] = run;
        }
      }
      for (int64_t offset = state.synced; offset < state.certain; ++offset) {
        ASSERT_EQ(batches[offset], state.batches[offset]) << seed << " " << log << " " << offset;
      }
      // Only the write that was interrupted may have added a record.
      if (!batches.empty()) {
        ASSERT_LE(batches.rbegin()->first, static_cast<int64_t>(state.batches.size())) << seed;
      }
    }
  }
  EXPECT_GT(stops, 50);
}

TEST_F(JournalTest, ReportsRecordsThatADamagedGroupHad) {
  ASSERT_TRUE(Write(0, 0, 3));
  ASSERT_TRUE(Write(1, 0, 3));
  ASSERT_TRUE(Write(1, 3, 4));
  fs_.FlipBits("journal/1", 2 * 4096 + 100);
  const RecoveredJournal found = Read();
  EXPECT_EQ(found.Find(Log(0))->batches, std::vector<std::string>{Batches(0, 3)});
  // The records [0, 3) are missing, but the log had them durably.
  EXPECT_EQ(found.Find(Log(1))->batches, std::vector<std::string>{Batches(3, 4)});
  EXPECT_EQ(found.Find(Log(1))->end, Offset(4));
  // Bytes that the disk cannot read are damage, too.
  fs_.MakeUnreadable("journal/1", 3 * 4096 + 7);
  EXPECT_EQ(Read().Find(Log(0))->end, Offset(3));
}

TEST_F(JournalTest, ADamagedFirstBlockLosesNoRecords) {
  ASSERT_TRUE(Write(0, 0, 3));
  fs_.FlipBits("journal/1", 7);
  EXPECT_EQ(Found(0), Batches(0, 3));
}

TEST_F(JournalTest, IgnoresForeignFiles) {
  ASSERT_TRUE(Write(0, 0, 3));
  ASSERT_TRUE(WriteFileAtomically(fs_, "journal/notes.txt", "x").ok());
  EXPECT_EQ(Found(0), Batches(0, 3));
}

TEST_F(JournalTest, StartsOnAFullDisk) {
  ASSERT_TRUE(Write(0, 0, 3));
  fs_.SetCapacity(fs_.used_bytes());
  journal_ = std::make_unique<Journal>(fs_, kDirectory, Journal::Options());
  EXPECT_TRUE(journal_->Start().ok());
}

TEST_F(JournalTest, ALostKeyLosesNoRecords) {
  ASSERT_TRUE(Write(0, 0, 3));
  fs_.FlipBits("journal/key", 7);
  EXPECT_EQ(Found(0), Batches(0, 3));
  ASSERT_TRUE(fs_.RemoveFile("journal/key").ok());
  EXPECT_EQ(Found(0), Batches(0, 3));
}

TEST_F(JournalTest, AMissingOrShortFileIsDamage) {
  ASSERT_TRUE(Write(0, 0, 3));
  LosePower();
  EXPECT_EQ(Read().damage(), "");
  ASSERT_TRUE(
      WriteFileAtomically(fs_, "journal/1", fs_.ReadDurable("journal/1", 0, 16 << 10)).ok());
  EXPECT_EQ(Read().damage(), "journal/1 has 16384 bytes instead of 65536");
  EXPECT_EQ(Found(0), Batches(0, 3));
  ASSERT_TRUE(WriteFileAtomically(fs_, "journal/1", std::string(64 << 10, '\0')).ok());
  EXPECT_EQ(Read().damage(), "journal/1 has other contents than the broker has written");
  ASSERT_TRUE(fs_.RemoveFile("journal/1").ok());
  EXPECT_EQ(Read().damage(), "journal/1 is missing or cannot be opened");
  ASSERT_TRUE(fs_.RemoveFile("journal/key").ok());
  EXPECT_EQ(Read().damage(), "journal is missing or has no valid file");
}

TEST_F(JournalTest, TwoDamagedGroupsInARowAndUnreadableBlocksAreDamage) {
  for (int i = 0; i < 4; ++i) ASSERT_TRUE(Write(0, i, i + 1));
  fs_.FlipBits("journal/1", 2 * kJournalBlockBytes + 20);
  EXPECT_EQ(Read().damage(), "") << "the next group names the logs of this one";
  fs_.FlipBits("journal/1", 3 * kJournalBlockBytes + 20);
  EXPECT_EQ(Read().damage(), "several groups in journal are damaged, from number 2");
  Restart();
  ASSERT_TRUE(Write(0, 0, 1));
  fs_.MakeUnreadable("journal/1", kJournalBlockBytes);
  EXPECT_NE(Read().damage(), "");
}

TEST_F(JournalTest, APowerLossWhileAFileIsAddedIsNoDamage) {
  for (uint64_t steps = 0; steps < 20; ++steps) {
    Restart();
    ASSERT_TRUE(Write(0, 0, 1));
    fs_.StopAfter(steps);
    journal_->AddFile().IgnoreError();
    LosePower();
    EXPECT_EQ(Read().damage(), "") << steps;
  }
}

TEST_F(JournalTest, AfterAFailedSyncAllCallsFail) {
  fs_.FailSync(1);
  std::vector<Journal::Records> records;
  records.push_back(Records(0, 0, 1));
  EXPECT_FALSE(journal_->Write(std::move(records)).ok());
  records.clear();
  records.push_back(Records(0, 0, 1));
  EXPECT_FALSE(journal_->Write(std::move(records)).ok());
  EXPECT_FALSE(journal_->Truncate(Log(0), Offset(0)).ok());
}

TEST_F(JournalTest, FilesGrowWithTheNumberOfLogs) {
  std::set<uint64_t> sizes;
  for (int round = 0; round < 40; ++round) {
    std::vector<Journal::Records> records;
    for (int log = 0; log < 10; ++log) records.push_back(Records(log, round, round + 1, 500));
    const auto written = journal_->Write(std::move(records));
    ASSERT_TRUE(written.ok());
    for (int log = 0; log < 10; ++log) journal_->SegmentsSynced(Log(log), Offset(round + 1));
    if (journal_->NeedsFile()) {
      ASSERT_TRUE(journal_->AddFile().ok());
    }
  }
  const auto files = fs_.List(kDirectory);
  for (const DirectoryEntry& file : *files) sizes.insert(file.size);
  EXPECT_TRUE(sizes.contains(256 << 10));
}

}  // namespace
}  // namespace conclave::journal
