// Tests recovery when the machine has not restarted. Incomplete batches are then damage, not the
// result of a power loss.
#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "broker/log/checkpoints/known_damage.h"
#include "broker/log/partition_log.h"
#include "broker/log/segments/log_damage.h"
#include "broker/log/testing/blocking_changes.h"
#include "broker/log/testing/filled_log.h"
#include "broker/log/testing/log_testing.h"
#include "common/base/types/ids.h"
#include "common/data/record/batch_header.h"

namespace conclave::log {
namespace {

using log_testing::AllBatches;
using log_testing::Filled;
using log_testing::kDirectory;
using log_testing::Open;
using log_testing::PathOf;
using log_testing::TryOpen;

absl::StatusOr<std::unique_ptr<PartitionLog>> OpenUntorn(Filled& filled, Offset recovery_point) {
  PartitionLog::OpenOptions options;
  options.config = filled.config;
  options.recovery_point = recovery_point;
  options.no_torn_writes = true;
  return PartitionLog::Open(filled.fs, kDirectory, std::move(options));
}

// There was no power loss, so an invalid batch after the recovery point is damage, too. It must not
// be removed together with all later batches. This must still be true after a later power loss,
// which could have caused an incomplete batch.
TEST(SameKernelRecoveryTest, R23DamageAfterTheRecoveryPointIsReportedAndStored) {
  for (const size_t batch : {size_t{20}, size_t{98}, size_t{99}}) {
    SCOPED_TRACE(batch);
    Filled filled(23);
    const Offset at = filled.starts[batch];
    std::string path;
    for (const std::string& name : filled.fs.Paths()) {
      if (name.ends_with(".log") && name <= PathOf(at, ".log")) path = std::max(path, name);
    }
    const std::string before = filled.fs.Contents(path);
    filled.fs.Change(path, [&](std::string& bytes) {
      const size_t position = bytes.find(filled.contents[batch]);
      ASSERT_NE(position, std::string::npos);
      bytes[position + kBatchHeaderBytes] ^= 1;
    });
    const std::string damaged = filled.fs.Contents(path);
    for (const bool same_boot : {true, false, true}) {
      const auto opened = same_boot ? OpenUntorn(filled, filled.starts[10])
                                    : TryOpen(filled.fs, filled.config, filled.starts[10],
                                              /*clean_stop=*/false);
      const auto damage = DamageOf(opened.status());
      ASSERT_TRUE(damage.has_value()) << opened.status();
      EXPECT_EQ(damage->first_missing, at);
      EXPECT_EQ(filled.fs.Contents(path), damaged);
    }
    // The file has been restored, so nothing is damaged.
    filled.fs.Change(path, [&](std::string& bytes) { bytes = before; });
    const auto log = Open(filled.fs, filled.config, filled.starts[10]);
    EXPECT_EQ(AllBatches(*log), filled.contents);
    EXPECT_EQ(log->known_damage(), std::nullopt);
    EXPECT_TRUE(ReadKnownDamage(filled.fs, kDirectory)->empty());
  }
}

TEST(SameKernelRecoveryTest, OnlyTheLastInterruptedWriteIsRemoved) {
  const size_t last = Filled(24).contents.back().size();
  // The part of the batch that was written.
  for (const size_t kept : {last - 1, last / 2, kBatchHeaderBytes, size_t{9}}) {
    SCOPED_TRACE(kept);
    Filled filled(24);
    filled.fs.Change(filled.NewestLog(),
                     [&](std::string& bytes) { bytes.resize(bytes.size() - last + kept); });
    const auto log = OpenUntorn(filled, Offset(0));
    ASSERT_TRUE(log.ok()) << log.status();
    EXPECT_EQ((*log)->log_end(), filled.starts.back());
  }
}

// With the damaged length, the batch seems to continue after the end of the file, as if its write
// had been interrupted.
TEST(SameKernelRecoveryTest, R23ADamagedLengthRemovesNothing) {
  // The most significant byte of the length.
  constexpr size_t kLengthAt = 8;
  for (const size_t behind : {size_t{0}, size_t{1}}) {
    SCOPED_TRACE(behind);
    Filled filled(26);
    const size_t batch = filled.contents.size() - 1 - behind;
    const std::string path = filled.NewestLog();
    ASSERT_LE(path, PathOf(filled.starts[batch], ".log")) << "it is in the newest segment";
    filled.fs.Change(path, [&](std::string& bytes) {
      bytes[bytes.find(filled.contents[batch]) + kLengthAt] ^= 0x01;
    });
    const std::string damaged = filled.fs.Contents(path);
    const auto opened = OpenUntorn(filled, filled.starts[10]);
    const auto damage = DamageOf(opened.status());
    ASSERT_TRUE(damage.has_value()) << opened.status();
    EXPECT_EQ(damage->first_missing, filled.starts[batch]);
    EXPECT_EQ(filled.fs.Contents(path), damaged);
  }
}

TEST(SameKernelRecoveryTest, BytesAfterTheLastBatchOfAClosedSegmentAreNoDamage) {
  Filled filled(27);
  filled.fs.Change(PathOf(log_testing::FirstSegment(filled.fs), ".log"),
                   [](std::string& bytes) { bytes += "left by a write that was undone in part"; });
  const auto log = OpenUntorn(filled, Offset(0));
  ASSERT_TRUE(log.ok()) << log.status();
  EXPECT_EQ(AllBatches(**log), filled.contents);
}

TEST(SameKernelRecoveryTest, TruncatedDamageIsForgotten) {
  Filled filled(28);
  const auto log = Open(filled.fs, filled.config, filled.starts[10]);
  for (const size_t batch : {size_t{20}, size_t{40}}) {
    ASSERT_TRUE(RememberDamageNow(*log, filled.starts[batch]).ok());
  }
  ASSERT_TRUE(TruncateNow(*log, filled.starts[30]).ok());
  ASSERT_TRUE(log->MaintainNow().ok());
  EXPECT_EQ(*ReadKnownDamage(filled.fs, kDirectory), std::vector{filled.starts[20]});
  ASSERT_TRUE(ResetNow(*log, Offset(5), {}).ok());
  ASSERT_TRUE(log->MaintainNow().ok());
  EXPECT_TRUE(ReadKnownDamage(filled.fs, kDirectory)->empty());
}

// It is then unknown whether an incomplete batch is damage, so the log must not guess.
TEST(SameKernelRecoveryTest, AnUnreadableListOfDamagePreventsRemovingRecords) {
  Filled filled(29);
  const std::string known = JoinPath(kDirectory, kKnownDamageFile);
  ASSERT_TRUE(StoreKnownDamage(filled.fs, kDirectory, {filled.starts.back()}).ok());
  filled.fs.Change(known, [](std::string& bytes) { bytes[bytes.size() / 2] ^= 1; });
  EXPECT_TRUE(TryOpen(filled.fs, filled.config, filled.starts[10], /*clean_stop=*/true).ok())
      << "nothing would be";
  ASSERT_TRUE(StoreKnownDamage(filled.fs, kDirectory, {filled.starts.back()}).ok());
  filled.fs.Change(known, [](std::string& bytes) { bytes[bytes.size() / 2] ^= 1; });
  filled.fs.Change(filled.NewestLog(), [](std::string& bytes) { bytes.back() ^= 1; });
  const auto opened = TryOpen(filled.fs, filled.config, filled.starts[10], /*clean_stop=*/false);
  EXPECT_TRUE(DamageOf(opened.status()).has_value()) << opened.status();
}

TEST(SameKernelRecoveryTest, AClosedSegmentCannotEndEarly) {
  for (const bool whole_batches : {false, true}) {
    SCOPED_TRACE(whole_batches);
    Filled filled(25);
    const std::string first = PathOf(log_testing::FirstSegment(filled.fs), ".log");
    const size_t kept = whole_batches ? filled.contents[0].size() : filled.contents[0].size() + 9;
    filled.fs.Change(first, [&](std::string& bytes) { bytes.resize(kept); });
    const size_t files = filled.fs.Paths().size();
    const auto opened = OpenUntorn(filled, Offset(0));
    const auto damage = DamageOf(opened.status());
    ASSERT_TRUE(damage.has_value()) << opened.status();
    EXPECT_EQ(damage->first_missing, filled.starts[1]);
    // One more known damage.
    EXPECT_EQ(filled.fs.Paths().size(), files + 1);

    // An unclean election has the same effect.
    PartitionLog::OpenOptions options;
    options.config = filled.config;
    options.quarantine_directory = "/data/given-up";
    const auto log = PartitionLog::Open(filled.fs, kDirectory, std::move(options));
    ASSERT_TRUE(log.ok()) << log.status();
    EXPECT_EQ((*log)->log_end(), filled.starts[1]);
    EXPECT_TRUE(ReadKnownDamage(filled.fs, kDirectory)->empty());
  }
}

}  // namespace
}  // namespace conclave::log
