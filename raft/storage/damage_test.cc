// A damaged byte in the Raft log's files must either be detected or have no effect. It must never
// silently shorten the log.
#include <gtest/gtest.h>

#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/base/error/error.h"
#include "common/base/random/random.h"
#include "raft/storage/rocksdb_log_storage.h"
#include "raft/storage/testing/faulty_disk.h"
#include "raft/storage/testing/history.h"

namespace conclave::raft {
namespace {

using conclave::raft::testing::DiskImage;
using conclave::raft::testing::FaultyDisk;
using conclave::raft::testing::History;
using conclave::raft::testing::MakeEntry;
using conclave::raft::testing::ToText;

constexpr char kDamagedPath[] = "/data/raft";

RecoveredState StateBeforeDamage() {
  RecoveredState state;
  state.hard_state.term = Term(1);
  state.entries.push_back(MakeEntry(1, 1, "founded", EntryKind::kVoters));
  return state;
}

bool IsOf(const std::string& path, const std::string& kind) {
  return path.find(kind) != std::string::npos;
}

class DamageTest : public ::testing::Test {
 protected:
  DamageTest() : history_(StateBeforeDamage()) {}

  void Create() {
    ASSERT_TRUE(RocksDbLogStorage::Create(kDamagedPath, StateBeforeDamage(), disk_.env()).ok());
  }

  // Opens the log, appends random batches and closes it, as one process would.
  void Run(int batches, size_t max_data) {
    auto storage = RocksDbLogStorage::Open(kDamagedPath, disk_.env());
    ASSERT_TRUE(storage.ok()) << storage.status();
    ASSERT_TRUE((*storage)->Load().ok());
    for (int i = 0; i < batches; ++i) {
      const auto batch = history_.DrawBatch(random_, max_data);
      ASSERT_TRUE((*storage)->Append(batch).ok());
      history_.Apply(batch);
      sizes_after_.push_back(WalSize());
    }
  }

  size_t WalSize() {
    DiskImage image = disk_.Contents();
    return WalOf(image).size();
  }

  enum class Outcome { kRefused, kWhole, kLastBatchLost, kShortened };

  Outcome OutcomeOf(const DiskImage& image) {
    FaultyDisk disk(image);
    auto storage = RocksDbLogStorage::Open(kDamagedPath, disk.env());
    if (!storage.ok()) return Outcome::kRefused;
    const auto state = (*storage)->Load();
    if (!state.ok()) return Outcome::kRefused;
    const std::string text = ToText(*state);
    const auto& states = history_.states();
    if (text == states.back()) return Outcome::kWhole;
    if (states.size() > 1 && text == states[states.size() - 2]) return Outcome::kLastBatchLost;
    return Outcome::kShortened;
  }

  // Flips `bits` in every `stride`th byte of the files of `kind`, one byte at a time.
  std::vector<std::pair<size_t, Outcome>> Try(const std::string& kind, size_t stride, char bits) {
    std::vector<std::pair<size_t, Outcome>> outcomes;
    const DiskImage good = disk_.Contents();
    for (const auto& [path, bytes] : good) {
      if (!IsOf(path, kind)) continue;
      for (size_t i = 0; i < bytes.size(); i += stride) {
        DiskImage bad = good;
        bad[path][i] = static_cast<char>(bytes[i] ^ bits);
        outcomes.emplace_back(i, OutcomeOf(bad));
      }
    }
    return outcomes;
  }

  static std::string& WalOf(DiskImage& image) {
    for (auto& [path, bytes] : image) {
      if (IsOf(path, ".log")) return bytes;
    }
    ADD_FAILURE() << "there is no write-ahead log";
    return image["none"];
  }

  FaultyDisk disk_;
  History history_;
  Random random_{11};
  std::vector<size_t> sizes_after_;
};

TEST_F(DamageTest, DamageToTheWriteAheadLogIsDetectedExceptInTheLastRecordsLength) {
  Create();
  Run(12, 60);
  const size_t last_begins = sizes_after_[sizes_after_.size() - 2];
  for (char flip : {'\x01', '\x80'}) {
    std::set<size_t> hidden;
    for (const auto& [at, outcome] : Try(".log", 1, flip)) {
      if (outcome == Outcome::kLastBatchLost) {
        hidden.insert(at);
      } else {
        EXPECT_EQ(outcome, Outcome::kRefused) << "byte " << at << " of the log";
      }
    }
    // The upper byte of the last record's length: the record then seems to reach beyond the end of
    // the file.
    EXPECT_EQ(hidden, std::set<size_t>{last_begins + 5});
  }
}

TEST_F(DamageTest, DamageToAWriteAheadLogOfManyBlocksIsDetected) {
  Create();
  Run(12, 90'000);
  ASSERT_GT(WalSize(), 100'000u);
  const size_t last_begins = sizes_after_[sizes_after_.size() - 2];
  for (const auto& [at, outcome] : Try(".log", WalSize() / 400, '\x80')) {
    if (at < last_begins) {
      EXPECT_EQ(outcome, Outcome::kRefused) << "byte " << at << " of the log";
    }
    EXPECT_NE(outcome, Outcome::kShortened) << "byte " << at << " of the log";
  }
  // Damages the length of the first record of each batch.
  const DiskImage good = disk_.Contents();
  for (size_t batch = 0; batch + 2 < sizes_after_.size(); ++batch) {
    for (char length : {'\x00', '\x7f', '\xff'}) {
      DiskImage bad = good;
      std::string& log = WalOf(bad);
      log[sizes_after_[batch] + 5] = length;
      if (bad == good) continue;
      EXPECT_EQ(OutcomeOf(bad), Outcome::kRefused) << "batch " << batch;
    }
  }
}

TEST_F(DamageTest, ZerosBeforeCompleteRecordsAreDetected) {
  Create();
  Run(30, 400);
  const DiskImage good = disk_.Contents();
  for (size_t batch = 0; batch + 2 < sizes_after_.size(); ++batch) {
    for (size_t length : {size_t{7}, size_t{100}, size_t{512}, size_t{4096}}) {
      DiskImage bad = good;
      std::string& log = WalOf(bad);
      const size_t begin = sizes_after_[batch];
      if (begin + length > sizes_after_[sizes_after_.size() - 2]) continue;
      log.replace(begin, length, std::string(length, '\0'));
      EXPECT_EQ(OutcomeOf(bad), Outcome::kRefused) << length << " zeros after batch " << batch;
    }
  }
}

TEST_F(DamageTest, ZerosAfterTheLastRecordAreIgnored) {
  Create();
  Run(10, 400);
  for (size_t zeros : {size_t{1}, size_t{7}, size_t{4096}, size_t{1} << 20}) {
    DiskImage padded = disk_.Contents();
    WalOf(padded).append(zeros, '\0');
    EXPECT_EQ(OutcomeOf(padded), Outcome::kWhole) << zeros << " zeros";
  }
}

TEST_F(DamageTest, AnIncompleteLastWriteDoesNotHideEarlierDamage) {
  Create();
  Run(20, 60);
  DiskImage bad = disk_.Contents();
  std::string& log = WalOf(bad);
  log.resize(log.size() - 3);
  EXPECT_EQ(OutcomeOf(bad), Outcome::kLastBatchLost);
  log[sizes_after_[7] + 5] = '\x7f';
  EXPECT_EQ(OutcomeOf(bad), Outcome::kRefused);
}

TEST_F(DamageTest, DamageToTablesAndManifestsIsDetectedOrHasNoEffect) {
  Create();
  Run(20, 60);
  Run(1, 60);  // opening the log has moved the entries to a table
  for (const char* kind : {".sst", "MANIFEST", "CURRENT"}) {
    int refused = 0;
    // Flips only the lowest bit: for some other bits Debian's build of RocksDB fails an assertion
    // before it verifies the checksum.
    for (const auto& [at, outcome] : Try(kind, 2, '\x01')) {
      refused += outcome == Outcome::kRefused;
      EXPECT_TRUE(outcome == Outcome::kRefused || outcome == Outcome::kWhole)
          << "byte " << at << " of " << kind;
    }
    EXPECT_GT(refused, 0);
  }
}

TEST_F(DamageTest, TheErrorContainsTheFileAndTheOffset) {
  Create();
  Run(10, 60);
  DiskImage bad = disk_.Contents();
  WalOf(bad)[sizes_after_[3] + 5] = '\x7f';
  FaultyDisk disk(bad);
  for (bool read_only : {false, true}) {
    const auto opened = read_only ? RocksDbLogStorage::OpenReadOnly(kDamagedPath, disk.env())
                                  : RocksDbLogStorage::Open(kDamagedPath, disk.env());
    EXPECT_EQ(ErrorCodeOf(opened.status()), v1::STORAGE_ERROR);
    const std::string text(opened.status().message());
    EXPECT_NE(text.find(kDamagedPath), std::string::npos) << text;
    EXPECT_NE(text.find(".log: the record at byte " + std::to_string(sizes_after_[3])),
              std::string::npos)
        << text;
  }
  // The files must not have changed.
  EXPECT_EQ(disk.Contents(), bad);
}

}  // namespace
}  // namespace conclave::raft
