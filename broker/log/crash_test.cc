#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "broker/journal/journal.h"
#include "broker/journal/recovered_journal.h"
#include "broker/log/derived/producer_state.h"
#include "broker/log/partition_log.h"
#include "broker/log/segments/log_damage.h"
#include "broker/log/testing/blocking_changes.h"
#include "broker/log/testing/fault_file_system.h"
#include "broker/log/testing/log_testing.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "common/data/metadata/partition.h"
#include "common/data/record/batch_header.h"

namespace conclave::log {
namespace {

using log_testing::AllBatches;
using log_testing::BatchSpec;
using log_testing::HeaderOf;
using log_testing::kNowMs;
using log_testing::MakeBatch;

constexpr char kJournalDirectory[] = "/data/journal";

// Changes a log until the disk fails, and records which data must survive.
class DoomedLog {
 public:
  DoomedLog(uint64_t seed, uint64_t disk_seed, bool has_journal)
      : random_(seed), fs_(disk_seed), has_journal_(has_journal) {
    config_.segment_bytes = 1200;
    config_.index_interval_bytes = 150;
  }

  FaultFileSystem& fs() { return fs_; }

  // Returns false when the disk has failed.
  bool Work(int steps) {
    if (!log_ && !Open(/*clean=*/false)) return false;
    for (int i = 0; i < steps; ++i) {
      if (!Step()) return false;
    }
    return true;
  }

  void CrashAndCheck() {
    log_.reset();
    fs_.Crash();
    const absl::Status opened = TryOpen(/*clean=*/false);
    ASSERT_TRUE(opened.ok()) << opened;
    const std::vector<std::string> batches = AllBatches(*log_);
    std::map<Offset, std::string> found;
    const std::string* before = nullptr;
    for (const std::string& batch : batches) {
      const auto written = predecessors_.find(batch);
      ASSERT_TRUE(written != predecessors_.end()) << "a batch that nobody appended";
      const Offset base = ParseBatchHeader(batch).base_offset;
      if (before != nullptr) {
        ASSERT_EQ(written->second, *before) << "two histories meet at " << base;
      }
      before = &batch;
      found[base] = batch;
    }
    for (const auto& [base, batch] : entries_) {
      if (ParseBatchHeader(batch).next_offset() > durable_) break;
      if (base < log_->log_start()) continue;
      ASSERT_EQ(found[base], batch) << "durable up to " << durable_ << ", lost " << base;
    }
    EXPECT_LE(log_->log_start(), start_max_);
    CheckDerived(batches);
    CheckMissed();
    entries_ = std::map<Offset, std::string>(found.begin(), found.end());
    durable_ = log_->recoverable_offset();
    epoch_ = std::max(epoch_, log_->last_epoch()) + 1;
  }

 private:
  // The operation may have been interrupted anywhere. If an operator removes the first segment now,
  // the log must notice.
  void CheckMissed() {
    // Only sometimes, because this syncs names that a crash could otherwise lose.
    if (log_->segment_count() < 2 || random_.Chance(0.5)) return;
    const std::string path = log_testing::PathOf(log_testing::FirstSegment(fs_), ".log");
    const std::string aside = path + ".aside";
    ASSERT_TRUE(fs_.Rename(path, aside).ok());
    const auto failed = log_testing::TryOpen(fs_, config_, recovery_point_, /*clean_stop=*/false);
    const auto damage = DamageOf(failed.status());
    ASSERT_TRUE(damage.has_value()) << failed.status();
    EXPECT_EQ(damage->first_missing, log_->log_start());
    ASSERT_TRUE(fs_.Rename(aside, path).ok());
    ASSERT_TRUE(fs_.SyncDirectory(log_testing::kDirectory).ok());
  }

  // The leader epochs and producers must match the batches.
  void CheckDerived(const std::vector<std::string>& batches) {
    EpochCache epochs;
    ProducerState producers;
    for (const std::string& batch : batches) {
      const BatchHeader header = ParseBatchHeader(batch);
      epochs.AddBatch(header.leader_epoch, std::max(header.base_offset, log_->log_start()));
      producers.AddBatch(header);
    }
    std::vector<EpochStart> have = log_->epochs().starts();
    // The epoch of the last record below the log start is kept.
    if (!have.empty() && have.front().start < log_->log_start()) {
      EXPECT_EQ(have.front().start, log_->log_start() - 1);
      const bool goes_on =
          !epochs.starts().empty() && epochs.starts().front().epoch == have.front().epoch;
      if (goes_on) {
        have.front().start = log_->log_start();
      } else {
        have.erase(have.begin());
      }
    }
    EXPECT_EQ(have, epochs.starts());
    // The batches of the other producers are below the log start.
    for (const auto& [id, have] : log_->producers().producers()) {
      const auto in_log = producers.producers().find(id);
      const size_t shown =
          in_log == producers.producers().end() ? 0 : in_log->second.batches.size();
      for (size_t i = 0; i + shown < have.batches.size(); ++i) {
        EXPECT_LT(have.batches[i].last_offset, log_->log_start()) << "of producer " << id;
      }
    }
    for (const auto& [id, expected] : producers.producers()) {
      const auto have = log_->producers().producers().find(id);
      ASSERT_TRUE(have != log_->producers().producers().end()) << id;
      // After retention, the log may contain fewer batches than the state.
      const auto& batches_have = have->second.batches;
      ASSERT_GE(batches_have.size(), expected.batches.size());
      EXPECT_TRUE(
          std::equal(expected.batches.rbegin(), expected.batches.rend(), batches_have.rbegin()));
    }
  }

  // Opens the log as a new process does. After a clean stop, the journal has nothing.
  absl::Status TryOpen(bool clean) {
    if (!has_journal_) {
      auto opened = log_testing::TryOpen(fs_, config_, recovery_point_, clean);
      if (opened.ok()) log_ = *std::move(opened);
      return opened.status();
    }
    const PartitionId id{TopicId::FromRandom(1, 1), PartitionIndex(0)};
    absl::StatusOr<journal::RecoveredJournal> journaled = journal::RecoveredJournal();
    if (!clean) journaled = journal::RecoveredJournal::Read(fs_, kJournalDirectory);
    if (!journaled.ok()) return journaled.status();
    journal_ = std::make_shared<journal::Journal>(
        fs_, kJournalDirectory,
        journal::Journal::Options{.min_file_bytes = 24 << 10, .max_file_bytes = 48 << 10});
    PartitionLog::OpenOptions options;
    options.config = config_;
    options.recovery_point = recovery_point_;
    options.clean_stop = clean;
    options.journal = journal_;
    options.id = id;
    options.journaled = journaled->Find(id);
    auto opened = PartitionLog::Open(fs_, log_testing::kDirectory, std::move(options));
    if (!opened.ok()) return opened.status();
    log_ = *std::move(opened);
    must_sync_segments_ = false;
    return journal_->Start();
  }

  bool Open(bool clean) {
    const absl::Status opened = TryOpen(clean);
    EXPECT_FALSE(DamageOf(opened).has_value()) << opened;
    return opened.ok();
  }

  bool Append() {
    BatchSpec spec;
    spec.records = 1 + static_cast<int>(random_.Below(3));
    // Often the same size, so that new batches may fit exactly where old ones were.
    spec.value_bytes = random_.Chance(0.7) ? 60 : random_.Below(200);
    spec.salt = ++salt_;
    spec.producer_id = static_cast<int64_t>(random_.Below(3));
    const auto known = log_->producers().producers().find(ProducerId(spec.producer_id));
    if (known != log_->producers().producers().end()) {
      spec.producer_epoch = known->second.batches.back().epoch.value();
      spec.sequence = SequenceAfter(known->second.batches.back().last_sequence, 1);
    } else {
      // A real producer does the same after UNKNOWN_PRODUCER_ID. Batches of its old epoch may
      // reappear later.
      spec.producer_epoch = ++new_epochs_;
    }
    const Buffer batch = MakeBatch(spec);
    const Offset base = log_->log_end();
    const std::string stored = PatchBatch(batch, base, epoch_).ToString();
    predecessors_[stored] = entries_.empty() ? "" : entries_.rbegin()->second;
    const auto result =
        log_->AppendAsLeader(batch, HeaderOf(batch), epoch_, WallTime::FromUnixMillis(kNowMs));
    if (!result.ok()) return false;
    EXPECT_FALSE(result->duplicate) << "nothing was sent twice, and it is not in the log: " << base;
    entries_[base] = stored;
    return true;
  }

  bool Truncate() {
    const Offset to = log_->log_start() + random_.Between(0, log_->log_end() - log_->log_start());
    // From the beginning of the truncation on, records after its end may be lost.
    for (auto& [base, batch] : entries_) {
      if (ParseBatchHeader(batch).next_offset() > to) {
        durable_ = std::min(durable_, base);
        break;
      }
    }
    must_sync_segments_ = true;
    if (!TruncateNow(*log_, to).ok()) return false;
    entries_.erase(entries_.lower_bound(log_->log_end()), entries_.end());
    ++epoch_;
    return true;
  }

  // Syncs the new records through the journal, if possible.
  absl::Status Run(LogSync& sync) {
    LogSync* const syncs[] = {&sync};
    const absl::Status journaled = LogSync::RunInJournal(syncs);
    return sync.is_in_journal() ? journaled : sync.Run();
  }

  bool Sync() {
    auto sync = log_->BeginSync();
    if (!sync.ok()) return false;
    // Only a sync of the segments makes an earlier truncation durable.
    sync->set_may_use_journal(!std::exchange(must_sync_segments_, false) && random_.Chance(0.9));
    while (random_.Chance(0.5)) {
      if (!Append()) return false;
    }
    if (random_.Chance(0.1) && !Truncate()) return false;
    const absl::Status result = Run(*sync);
    if (random_.Chance(0.1) && !Truncate()) return false;
    if (random_.Chance(0.5) && !Append()) return false;
    if (!log_->FinishSync(*sync, result).ok()) return false;
    durable_ = log_->recoverable_offset();
    return !has_journal_ || !journal_->NeedsFile() || journal_->AddFile().ok();
  }

  bool StoreRecoveryPoint() {
    if (!CheckpointNow(*log_).ok()) return false;
    recovery_point_ = log_->synced_offset();
    return RecoveryPointStoredNow(*log_, recovery_point_).ok();
  }

  bool RemoveBefore() {
    const Offset to = log_->log_start() + random_.Between(0, log_->log_end() - log_->log_start());
    start_max_ = std::max(start_max_, to);
    return RemoveBeforeNow(*log_, to).ok();
  }

  bool Reset() {
    const Offset to = log_->log_end() + random_.Between(-3, 10);
    if (to < Offset(0)) return true;
    entries_.clear();
    durable_ = Offset(0);
    start_max_ = std::max(start_max_, to);
    return ResetNow(*log_, to, {}).ok();
  }

  // Closes the log with its own syncs, or with syncs of the whole disk.
  bool Close() {
    if (random_.Chance(0.5)) return log_->Close().ok();
    const auto files = log_->BeginClose();
    if (!files.ok()) return false;
    for (const auto& file : *files) {
      if (!file->WriteBack().ok()) return false;
    }
    return fs_.SyncAll("/data").ok() && log_->FinishClose().ok() && fs_.SyncAll("/data").ok();
  }

  bool Step() {
    switch (random_.Below(20)) {
      case 0:
      case 1:
      case 2:
        return Sync();
      case 3:
        return Truncate();
      case 4:
        return StoreRecoveryPoint();
      case 5:
        return random_.Chance(0.3) ? RemoveBefore() : true;
      case 6:
        if (random_.Chance(0.7)) return true;
        if (!Close()) return false;
        recovery_point_ = durable_ = log_->synced_offset();
        log_.reset();
        return Open(/*clean=*/true);
      case 7:
        return random_.Chance(0.1) ? Reset() : true;
      default:
        return Append();
    }
  }

  Random random_;
  FaultFileSystem fs_;
  LogConfig config_;
  const bool has_journal_;
  std::shared_ptr<journal::Journal> journal_;
  std::unique_ptr<PartitionLog> log_;
  bool must_sync_segments_ = false;
  // Every batch that was ever written, with the batch before it. After a crash, the log must
  // contain what it contained at some moment, or a prefix of it.
  std::map<std::string, std::string> predecessors_;
  // The batches in the log. Those below durable_ must survive.
  std::map<Offset, std::string> entries_;
  Offset durable_;
  Offset start_max_;
  // The recovery point, which is stored outside of the log. The test treats it as durable at once.
  Offset recovery_point_;
  LeaderEpoch epoch_{0};
  uint64_t salt_ = 0;
  int16_t new_epochs_ = 0;
};

class CrashTest : public testing::TestWithParam<bool> {};

INSTANTIATE_TEST_SUITE_P(All, CrashTest, testing::Bool(), [](const auto& test) {
  return test.param ? "WithJournal" : "WithoutJournal";
});

TEST_P(CrashTest, SurvivesAPowerLossAtEveryOperation) {
  for (uint64_t seed = 1; seed <= 4; ++seed) {
    for (uint64_t die_at = 0;; ++die_at) {
      SCOPED_TRACE(testing::Message() << "seed " << seed << " dies at " << die_at);
      DoomedLog run(seed, seed * 100'000 + die_at, GetParam());
      run.fs().DieAfter(die_at);
      const bool survived = run.Work(120);
      run.CrashAndCheck();
      ASSERT_FALSE(::testing::Test::HasFailure());
      if (survived) break;
      // The log must work after the power loss, and survive another one.
      run.fs().DieAfter(die_at % 40);
      run.Work(30);
      run.CrashAndCheck();
      ASSERT_FALSE(::testing::Test::HasFailure());
    }
  }
}

TEST_P(CrashTest, SurvivesPowerLossesAtRandomOperations) {
  for (uint64_t seed = 1000; seed < 1400; ++seed) {
    SCOPED_TRACE(seed);
    DoomedLog run(seed, seed, GetParam());
    Random random(seed);
    for (int life = 0; life < 8; ++life) {
      run.fs().DieAfter(random.Below(120));
      run.Work(100);
      run.CrashAndCheck();
      ASSERT_FALSE(::testing::Test::HasFailure());
    }
  }
}

}  // namespace
}  // namespace conclave::log
