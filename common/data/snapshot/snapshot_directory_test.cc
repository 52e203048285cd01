#include "common/data/snapshot/snapshot_directory.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include "common/base/error/error.h"
#include "common/base/fs/sim_file_system.h"
#include "common/base/random/random.h"
#include "common/data/snapshot/snapshot_file.h"

namespace conclave {
namespace {

SnapshotFile At(uint64_t index, std::string data = "state") {
  return {LogIndex(index), Term(2), "voters", std::make_shared<const std::string>(std::move(data))};
}

TEST(SnapshotFileTest, KeepsDataOfAnySize) {
  for (const size_t size : {0, 1, 1 << 20, (2 << 20) + 1}) {
    const auto decoded = DecodeSnapshotFile(EncodeSnapshotFile(At(7, std::string(size, 'x'))));
    ASSERT_TRUE(decoded.ok()) << decoded.status();
    EXPECT_EQ(decoded->index, LogIndex(7));
    EXPECT_EQ(decoded->term, Term(2));
    EXPECT_EQ(decoded->voters, "voters");
    EXPECT_TRUE(*decoded->data == std::string(size, 'x'));
  }
}

TEST(SnapshotFileTest, DetectsEveryWrongMissingOrSuperfluousByte) {
  const std::string file = EncodeSnapshotFile(At(7));
  for (size_t at = 0; at < file.size(); ++at) {
    std::string changed = file;
    changed[at] ^= 4;
    for (const std::string& bytes : {changed, file.substr(0, at), file + std::string(at + 1, 0)}) {
      EXPECT_EQ(ErrorCodeOf(DecodeSnapshotFile(bytes).status()), v1::CORRUPT_MESSAGE) << at;
    }
  }
}

struct Disk {
  Disk() {
    EXPECT_TRUE(CreateDirectories(fs, "data").ok());
    for (const uint64_t index : {8, 9, 10}) EXPECT_TRUE(directory.Save(At(index)).ok());
  }
  uint64_t Open() {
    return SnapshotDirectory(fs, "data").Open().value().value_or(At(0)).index.value();
  }
  size_t CountFiles() { return fs.List(directory.path())->size(); }

  SimFileSystem fs;
  SnapshotDirectory directory{fs, "data"};
};

TEST(SnapshotDirectoryTest, KeepsTheLastTwoAndForeignFiles) {
  Disk disk;
  EXPECT_EQ(disk.CountFiles(), 2u);
  ASSERT_TRUE(WriteFileAtomically(disk.fs, "data/snapshots/copy.snapshot", "").ok());
  ASSERT_TRUE(disk.directory.Save(At(11)).ok());
  EXPECT_EQ(disk.CountFiles(), 3u);
  EXPECT_EQ(disk.Open(), 11u);
}

TEST(SnapshotDirectoryTest, UsesThePreviousSnapshotAfterDamage) {
  Disk disk;
  const std::string newest = "data/snapshots/00000000000000000010-0000000002.snapshot";
  disk.fs.FlipBits(newest, 40);
  EXPECT_EQ(disk.directory.Read()->damaged.at(0).path, newest);
  EXPECT_EQ(disk.Open(), 9u);
  EXPECT_TRUE(*disk.fs.Exists(newest + ".damaged"));
}

TEST(SnapshotDirectoryTest, AFullDiskLeavesTheOldSnapshotsAndNoRest) {
  Disk disk;
  disk.fs.SetCapacity(disk.fs.used_bytes() + 10);
  EXPECT_EQ(ErrorCodeOf(disk.directory.Save(At(11))), v1::OUT_OF_RESOURCES);
  EXPECT_EQ(disk.CountFiles(), 2u);
  EXPECT_EQ(disk.Open(), 10u);
}

TEST(SnapshotDirectoryTest, APowerLossAtAnyStepLeavesACompleteSnapshot) {
  for (uint64_t seed = 0; seed < 200; ++seed) {
    Disk disk;
    disk.fs.StopAfter(seed % 20);
    const bool is_saved = disk.directory.Save(At(11)).ok();
    Random random(seed);
    disk.fs.Crash(random);
    EXPECT_TRUE(disk.directory.Read()->damaged.empty());
    EXPECT_GE(disk.Open(), is_saved ? 11u : 10u);
  }
}

}  // namespace
}  // namespace conclave
