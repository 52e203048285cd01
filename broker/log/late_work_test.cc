// Reads, syncs and changes of a log that finish long after they have begun, in random orders.
#include <glog/logging.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/log/partition_log.h"
#include "broker/log/testing/log_testing.h"
#include "common/base/error/error.h"
#include "common/base/fs/sim_file_system.h"
#include "common/base/random/random.h"
#include "common/data/record/batch_check.h"

namespace conclave::log {
namespace {

// A log and its expected contents. Each batch has one record, so its index is its offset.
class LateWork {
 public:
  explicit LateWork(uint64_t seed)
      : random_(seed), log_(log_testing::Open(fs_, log_testing::SmallSegments())) {}

  void Step() {
    const uint64_t choice = random_.Below(100);
    if (choice < 30) return Append();
    if (choice < 55) return StepOfRead();
    if (choice < 70) return StepOfSync();
    if (choice < 95) return StepOfChange();
    if (choice < 98) return log_->Checkpoint();
    log_->RemoveBefore(AnyOffset());
  }

  // The log must come back with a prefix of its batches that includes the durable ones. Only a
  // truncation that has not been finished may leave its batches.
  void LosePowerAndCheck() {
    Offset durable = log_->recoverable_offset();
    if (truncation_) durable = std::min(durable, *truncation_);
    const Offset start = log_->log_start();
    change_.reset();
    sync_.reset();
    reads_.clear();
    log_.reset();
    fs_.Crash(random_);
    log_ = log_testing::Open(fs_, log_testing::SmallSegments());
    ASSERT_GE(log_->log_start(), start);
    ASSERT_GE(log_->log_end(), durable);
    ASSERT_LE(log_->log_end(), End()) << "truncated records are back";
    const std::vector<std::string> found = log_testing::AllBatches(*log_);
    ASSERT_TRUE(
        std::equal(found.begin(), found.end(), batches_.begin() + log_->log_start().value()));
  }

  int accepted_reads = 0;
  int discarded_reads = 0;

 private:
  struct Read {
    LogReader reader;
    std::optional<absl::StatusOr<LogRead>> result;
  };

  Offset End() const { return Offset(static_cast<int64_t>(batches_.size())); }
  Offset AnyOffset() { return Offset(random_.Between(log_->log_start().value(), End().value())); }

  void Append() {
    const Buffer batch = log_testing::MakeBatch({.value_bytes = 100, .salt = ++appends_});
    const BatchHeader header = log_testing::HeaderOf(batch);
    if (!log_->PrepareLeaderAppend(header, batch.size(), log_testing::kNow)) return;
    const uint64_t operations = fs_.operations();
    ASSERT_TRUE(log_->AppendAsLeader(batch, header, LeaderEpoch(1), log_testing::kNow).ok());
    ASSERT_EQ(fs_.operations(), operations + 1) << "the append has done more than one write";
    batches_.push_back(PatchBatch(batch, End(), LeaderEpoch(1)).ToString());
  }

  void StepOfRead() {
    if (reads_.size() < 3) {
      auto reader = log_->BeginRead(AnyOffset(), 1000, End());
      ASSERT_EQ(reader.ok(), !log_->is_truncating());
      if (reader.ok()) reads_.push_back({*std::move(reader), std::nullopt});
      return;
    }
    Read& read = reads_.front();
    if (!read.result) {
      read.result = read.reader.Read(1000);
      return;
    }
    if (log_->FinishRead(read.reader)) {
      ++accepted_reads;
      ASSERT_TRUE(read.result->ok()) << read.result->status();
      ASSERT_LE((*read.result)->next_offset, End()) << "a read from before a truncation is served";
      std::string expected;
      for (Offset at = read.reader.from(); at < (*read.result)->next_offset; ++at) {
        expected += batches_[static_cast<size_t>(at.value())];
      }
      ASSERT_EQ((*read.result)->batches.ToString(), expected)
          << "a read from before a truncation is served";
    } else {
      ++discarded_reads;
    }
    reads_.pop_front();
  }

  void StepOfSync() {
    if (!sync_) {
      if (!log_->is_truncating()) sync_ = *log_->BeginSync();
    } else if (!std::exchange(has_sync_run_, true)) {
      ASSERT_TRUE(sync_->Run().ok());
    } else {
      ASSERT_TRUE(log_->FinishSync(*sync_, absl::OkStatus()).ok());
      sync_.reset();
      has_sync_run_ = false;
    }
  }

  void StepOfChange() {
    if (!change_) {
      if (random_.Chance(0.2)) truncation_ = std::max(AnyOffset(), End() - 4);
      change_ = truncation_ ? log_->BeginTruncation(*truncation_) : log_->BeginMaintenance();
    } else if (!std::exchange(has_change_run_, true)) {
      change_->Run();
    } else {
      ASSERT_EQ(change_->Finish(), absl::OkStatus());
      if (truncation_) batches_.resize(static_cast<size_t>(truncation_->value()));
      change_.reset();
      truncation_.reset();
      has_change_run_ = false;
    }
    ASSERT_EQ(log_->log_end(), End());
  }

  Random random_;
  SimFileSystem fs_;
  std::unique_ptr<PartitionLog> log_;
  std::vector<std::string> batches_;
  uint64_t appends_ = 0;
  std::list<Read> reads_;
  std::optional<LogSync> sync_;
  bool has_sync_run_ = false;
  std::optional<FileChange> change_;
  bool has_change_run_ = false;
  // The new log end, if `change_` is a truncation.
  std::optional<Offset> truncation_;
};

TEST(LateWorkTest, ReadsAreRightAndAPowerLossKeepsTheOrderOfChanges) {
  FLAGS_minloglevel = google::GLOG_ERROR;
  int accepted = 0;
  int discarded = 0;
  for (uint64_t seed = 1; seed <= 1000 && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    LateWork work(seed);
    for (uint64_t step = 0; step < 50 + seed % 400 && !HasFailure(); ++step) work.Step();
    work.LosePowerAndCheck();
    accepted += work.accepted_reads;
    discarded += work.discarded_reads;
  }
  EXPECT_GT(accepted, 1000);
  EXPECT_GT(discarded, 1000);
}

}  // namespace
}  // namespace conclave::log
