#include "broker/partition/disk/data_directory.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <set>
#include <string>
#include <vector>

#include "broker/log/partition_log.h"
#include "common/base/error/error.h"
#include "common/base/fs/sim_file_system.h"
#include "common/base/random/random.h"

namespace conclave::broker {
namespace {

const TopicId kTopic = TopicId::FromRandom(1, 2);

log::PartitionIdentity Identity(int32_t partition = 0, TopicId topic = kTopic) {
  return {"t", topic, PartitionIndex(partition)};
}
PartitionId Id(int32_t partition = 0) { return {kTopic, PartitionIndex(partition)}; }

absl::StatusOr<std::string> Create(DataDirectory& directory, log::PartitionIdentity identity) {
  const auto made = directory.Create({&identity, 1});
  if (!made.ok()) return made.status();
  return made->front();
}

class DataDirectoryTest : public testing::Test {
 protected:
  DataDirectoryTest() { EXPECT_TRUE(CreateDirectories(fs_, "data").ok()); }

  std::unique_ptr<DataDirectory> Open() {
    auto opened = DataDirectory::Open(fs_, "data");
    EXPECT_TRUE(opened.ok()) << opened.status();
    return opened.ok() ? *std::move(opened) : nullptr;
  }
  std::vector<std::string> Names(const std::string& path) {
    std::vector<std::string> names;
    const auto listed = fs_.List(path);
    EXPECT_TRUE(listed.ok()) << listed.status();
    for (const DirectoryEntry& entry : *listed) names.push_back(entry.name);
    return names;
  }

  SimFileSystem fs_;
};

TEST_F(DataDirectoryTest, AcceptsACopyOfALogThatHadAnotherNameUnlessItHasTheLogTwice) {
  ASSERT_EQ(Create(*Open(), Identity(0)).value(), "data/t-0");
  const log::PartitionIdentity elsewhere{"t~id", kTopic, PartitionIndex(0)};
  ASSERT_TRUE(log::ReplacePartitionFile(fs_, "data/t-0", elsewhere).ok());
  EXPECT_EQ(Open()->found().at(0).identity, Identity(0));
  ASSERT_TRUE(fs_.CreateDirectory("data/t~id-0").ok());
  ASSERT_TRUE(log::ReplacePartitionFile(fs_, "data/t~id-0", elsewhere).ok());
  EXPECT_THAT(Describe(DataDirectory::Open(fs_, "data").status()),
              testing::HasSubstr("same partition"));
}

TEST_F(DataDirectoryTest, FindsThePartitionsThatItHasCreated) {
  {
    const auto directory = Open();
    EXPECT_EQ(directory->found().size(), 0u);
    EXPECT_FALSE(directory->clean_stop());
    EXPECT_EQ(Create(*directory, Identity(0)).value(), "data/t-0");
    EXPECT_EQ(Create(*directory, Identity(1)).value(), "data/t-1");
    ASSERT_TRUE(directory->WriteRecoveryPoints({{{kTopic, PartitionIndex(1)}, Offset(7)}}).ok());
    ASSERT_TRUE(directory
                    ->WriteHighWatermarks({{{kTopic, PartitionIndex(0)}, Offset(3)},
                                           {{kTopic, PartitionIndex(1)}, Offset(5)}})
                    .ok());
    ASSERT_TRUE(directory->WriteCleanStop(BrokerEpoch(9)).ok());
  }
  {
    const auto directory = Open();
    ASSERT_EQ(directory->found().size(), 2u);
    EXPECT_EQ(directory->found()[1].directory, "data/t-1");
    EXPECT_EQ(directory->found()[1].identity, Identity(1));
    EXPECT_EQ(directory->RecoveryPointOf(Id(0)), Offset(0));
    EXPECT_EQ(directory->StoredHighWatermarkOf(Id(0)), Offset(3));
    EXPECT_EQ(directory->RecoveryPointOf(Id(1)), Offset(7));
    EXPECT_EQ(directory->high_watermarks().at({kTopic, PartitionIndex(1)}), Offset(5));
    EXPECT_EQ(directory->clean_stop(), BrokerEpoch(9));
  }
  // R25: the marker counts for one process only.
  ASSERT_TRUE(Open()->RemoveCleanStop().ok());
  EXPECT_FALSE(Open()->clean_stop());
}

TEST_F(DataDirectoryTest, AcceptsTheRootOfAVolume) {
  ASSERT_TRUE(CreateDirectories(fs_, "data/lost+found").ok());
  EXPECT_TRUE(Open()->found().empty());
  EXPECT_TRUE(*fs_.Exists("data/lost+found"));
}

TEST_F(DataDirectoryTest, RemovesEverythingInNewAtStart) {
  Open();
  ASSERT_TRUE(fs_.Open("data/new/file", FileSystem::OpenMode::kCreateNew).ok());
  ASSERT_TRUE(CreateDirectories(fs_, "data/new/a/b").ok());
  ASSERT_NE(Open(), nullptr);
  EXPECT_EQ(Names("data/new"), std::vector<std::string>());
}

TEST_F(DataDirectoryTest, LostSegmentsAreNotListedForRemoval) {
  const auto directory = Open();
  const std::string first = directory->PathForLostSegments(Id());
  ASSERT_TRUE(CreateDirectories(fs_, first).ok());
  const std::string second = directory->PathForLostSegments(Id());
  EXPECT_NE(first, second);
  ASSERT_TRUE(CreateDirectories(fs_, second).ok());
  EXPECT_EQ(Names("data/damaged").size(), 2u);
  EXPECT_TRUE(directory->ListQuarantine(DataDirectory::Quarantine::kDamaged)->empty());
}

TEST_F(DataDirectoryTest, ACrashLeavesAWholePartitionOrNone) {
  for (uint64_t step = 0;; ++step) {
    SimFileSystem fs;
    ASSERT_TRUE(CreateDirectories(fs, "data").ok());
    auto directory = DataDirectory::Open(fs, "data");
    ASSERT_TRUE(directory.ok());
    fs.StopAfter(step);
    const bool made = Create(**directory, Identity()).ok();
    Random random(step);
    fs.Crash(random);
    const auto again = DataDirectory::Open(fs, "data");
    ASSERT_TRUE(again.ok()) << "step " << step << ": " << again.status();
    EXPECT_LE((*again)->found().size(), 1u);
    EXPECT_EQ((*again)->found().size() == 1u || made, (*again)->found().size() == 1u)
        << "step " << step << ": Create() succeeded, but the partition is lost";
    if ((*again)->found().empty()) {
      EXPECT_TRUE(Create(**again, Identity()).ok());
    }
    if (made) break;
  }
}

TEST_F(DataDirectoryTest, ACrashWhileCreatingSeveralLeavesWholePartitionsOnly) {
  std::vector<log::PartitionIdentity> identities = {Identity(0), Identity(1), Identity(2)};
  for (uint64_t step = 0;; ++step) {
    SCOPED_TRACE(step);
    SimFileSystem fs;
    ASSERT_TRUE(CreateDirectories(fs, "data").ok());
    auto directory = DataDirectory::Open(fs, "data");
    ASSERT_TRUE(directory.ok());
    fs.StopAfter(step);
    const bool made = (*directory)->Create(identities).ok();
    Random random(step);
    fs.Crash(random);
    const auto again = DataDirectory::Open(fs, "data");
    ASSERT_TRUE(again.ok()) << again.status();
    const size_t found = (*again)->found().size();
    EXPECT_TRUE(found == 3 || !made) << "Create() succeeded, but the partition is lost";
    for (const DataDirectory::Found& one : (*again)->found()) {
      // The log can be opened as after a clean stop, without a scan.
      log::PartitionLog::OpenOptions options;
      options.clean_stop = true;
      const auto log = log::PartitionLog::Open(fs, one.directory, options);
      ASSERT_TRUE(log.ok()) << log.status();
      EXPECT_EQ((*log)->log_end(), Offset(0));
      EXPECT_FALSE((*log)->NeedsSync());
    }
    if (made) break;
  }
}

TEST_F(DataDirectoryTest, ACrashWhileCreatingManyLeavesWholePartitionsOnly) {
  std::vector<log::PartitionIdentity> identities;
  uint64_t steps = 0;
  {
    const auto directory = Open();
    while (identities.size() < 100) identities.push_back(Identity(identities.size()));
    ASSERT_LE(identities.size(), directory->MaxCreatedTogether());
    const uint64_t before = fs_.operations();
    ASSERT_TRUE(directory->Create(identities).ok());
    steps = fs_.operations() - before;
  }
  EXPECT_LT(steps, identities.size() * 10) << "they share one sync";
  // The last steps are the sync of the disk, the renames, and the sync of the data directory.
  for (uint64_t step = steps - identities.size() - 3; step <= steps; ++step) {
    SCOPED_TRACE(step);
    SimFileSystem fs;
    ASSERT_TRUE(CreateDirectories(fs, "data").ok());
    const auto directory = DataDirectory::Open(fs, "data");
    ASSERT_TRUE(directory.ok());
    fs.StopAfter(step);
    EXPECT_EQ((*directory)->Create(identities).ok(), step == steps);
    Random random(step);
    fs.Crash(random);
    const auto again = DataDirectory::Open(fs, "data");
    ASSERT_TRUE(again.ok()) << again.status();
    EXPECT_TRUE((*again)->found().size() == identities.size() || step < steps);
    log::PartitionLog::OpenOptions options;
    options.clean_stop = true;
    for (const DataDirectory::Found& found : (*again)->found()) {
      EXPECT_TRUE(log::PartitionLog::Open(fs, found.directory, options).ok());
    }
  }
}

// After an error such as a full disk, no directory may block another topic with the same name.
TEST_F(DataDirectoryTest, AFailedCreateLeavesNoDirectory) {
  std::vector<log::PartitionIdentity> identities = {Identity(0), Identity(1), Identity(2)};
  const auto directory = Open();
  ASSERT_TRUE(fs_.CreateDirectory("data/t-2").ok());
  EXPECT_EQ(ErrorCodeOf(directory->Create(identities).status()), v1::STORAGE_ERROR);
  EXPECT_FALSE(fs_.Exists("data/t-0").value());
  EXPECT_FALSE(fs_.Exists("data/t-1").value());
  ASSERT_TRUE(fs_.RemoveDirectory("data/t-2").ok());

  ASSERT_TRUE(directory->Create(identities).ok());
  ASSERT_TRUE(directory->UndoCreate(Identity(1)).ok());
  EXPECT_TRUE(Create(*directory, Identity(1, TopicId::FromRandom(3, 4))).ok());
  ASSERT_TRUE(
      directory->RemoveFromQuarantine(DataDirectory::Quarantine::kNotCreated, ToString(Id(1)))
          .ok());
  EXPECT_EQ(Names("data/new"), std::vector<std::string>());
}

// This happens if an earlier call could not undo its work.
TEST_F(DataDirectoryTest, AcceptsAPartitionThatExistsAlready) {
  const auto directory = Open();
  ASSERT_TRUE(Create(*directory, Identity(1)).ok());
  std::vector<log::PartitionIdentity> identities = {Identity(0), Identity(1)};
  const auto made = directory->Create(identities);
  ASSERT_TRUE(made.ok()) << made.status();
  EXPECT_EQ(*made, (std::vector<std::string>{"data/t-0", "data/t-1"}));
  EXPECT_EQ(Names("data/new"), std::vector<std::string>());
}

TEST_F(DataDirectoryTest, ATopicCanBeCreatedAgainAfterItsLogWasMovedAway) {
  const auto directory = Open();
  ASSERT_TRUE(Create(*directory, Identity()).ok());
  const TopicId successor = TopicId::FromRandom(3, 4);
  EXPECT_FALSE(Create(*directory, Identity(0, successor)).ok());
  const auto moved =
      directory->MoveToQuarantine("data/t-0", Id(), DataDirectory::Quarantine::kDeleted);
  ASSERT_TRUE(moved.ok()) << moved.status();
  EXPECT_EQ(*moved, "data/deleted/" + ToString(Id()));
  EXPECT_TRUE(Create(*directory, Identity(0, successor)).ok());
  const auto deleted = directory->ListQuarantine(DataDirectory::Quarantine::kDeleted);
  ASSERT_TRUE(deleted.ok()) << deleted.status();
  ASSERT_EQ(deleted->size(), 1u);
  EXPECT_EQ(deleted->front().id, Id());
  EXPECT_TRUE(
      directory->RemoveFromQuarantine(DataDirectory::Quarantine::kDeleted, deleted->front().name)
          .ok());
  EXPECT_EQ(directory->ListQuarantine(DataDirectory::Quarantine::kDeleted)->size(), 0u);
  EXPECT_EQ(Names("data/t-0").back(), "partition.json");
}

TEST_F(DataDirectoryTest, KeepsAllStrayLogsOfOnePartition) {
  const auto directory = Open();
  for (int i = 0; i < 2; ++i) {
    ASSERT_TRUE(Create(*directory, Identity()).ok());
    ASSERT_TRUE(
        directory->MoveToQuarantine("data/t-0", Id(), DataDirectory::Quarantine::kStray).ok());
  }
  EXPECT_EQ(Names("data/stray").size(), 2u);
}

TEST_F(DataDirectoryTest, AForeignDirectoryDoesNotPreventTheStart) {
  ASSERT_TRUE(Create(*Open(), Identity()).ok());
  ASSERT_TRUE(CreateDirectories(fs_, "data/photos").ok());
  EXPECT_EQ(Open()->found().size(), 1u);
  EXPECT_TRUE(*fs_.Exists("data/photos"));
}

TEST_F(DataDirectoryTest, RestoresALostOrDamagedPartitionFile) {
  const auto first = Open();
  ASSERT_TRUE(Create(*first, Identity(0)).ok());
  ASSERT_TRUE(Create(*first, Identity(1)).ok());
  ASSERT_TRUE(first->WriteCleanStop(BrokerEpoch(9)).ok());
  ASSERT_TRUE(fs_.RemoveFile("data/t-0/partition.json").ok());
  fs_.MakeUnreadable("data/t-1/partition.json", 5);
  // The second start finds files that are in order.
  for (int start = 1; start <= 2; ++start) {
    const auto directory = Open();
    ASSERT_EQ(directory->found().size(), 2u);
    EXPECT_EQ(directory->found()[0].identity, Identity(0));
    EXPECT_EQ(directory->found()[1].identity, Identity(1));
    EXPECT_EQ(directory->clean_stop(), BrokerEpoch(9));
    EXPECT_TRUE(log::ReadPartitionFile(fs_, "data/t-0").ok());
    EXPECT_TRUE(log::ReadPartitionFile(fs_, "data/t-1").ok());
  }
}

TEST_F(DataDirectoryTest, SetsALogOfAnUnknownPartitionAside) {
  ASSERT_TRUE(Create(*Open(), Identity()).ok());
  ASSERT_TRUE(fs_.RemoveFile("data/t-0/partition.json").ok());
  ASSERT_TRUE(fs_.RemoveFile("data/partitions").ok());
  ASSERT_TRUE(Open()->WriteCleanStop(BrokerEpoch(9)).ok());
  ASSERT_TRUE(CreateDirectories(fs_, "data/t-0").ok());
  const auto directory = Open();
  EXPECT_EQ(directory->found().size(), 0u);
  EXPECT_FALSE(directory->clean_stop()) << "the controller must not rely on this broker's records";
  EXPECT_EQ(Names("data/stray"), (std::vector<std::string>{"t-0", "t-0.2"}));
  EXPECT_TRUE(directory->ListQuarantine(DataDirectory::Quarantine::kStray)->empty())
      << "the broker never deletes them";
  EXPECT_TRUE(Create(*directory, Identity()).ok()) << "the name is free";
}

TEST_F(DataDirectoryTest, SetsAPartitionWithAWrongDirectoryNameAside) {
  ASSERT_TRUE(Create(*Open(), Identity()).ok());
  ASSERT_TRUE(fs_.Rename("data/t-0", "data/t-1").ok());
  EXPECT_EQ(Open()->found().size(), 0u);
  EXPECT_EQ(Names("data/stray"), std::vector<std::string>{"t-1"});
}

TEST_F(DataDirectoryTest, ReportsPartitionsThatHaveLostTheirDirectory) {
  {
    const auto directory = Open();
    const std::vector<log::PartitionIdentity> partitions = {Identity(0), Identity(1), Identity(2)};
    for (const log::PartitionIdentity& partition : partitions) {
      ASSERT_TRUE(Create(*directory, partition).ok());
    }
    ASSERT_TRUE(directory->AddPartitions(partitions).ok());
    EXPECT_TRUE(directory->missing().empty());
  }
  ASSERT_TRUE(fs_.Rename("data/t-1", "elsewhere").ok());
  ASSERT_TRUE(log::ReplacePartitionFile(fs_, "data/t-2", Identity(0)).ok());
  // The second process finds only what the first one has moved away.
  for (int start = 1; start <= 2; ++start) {
    const auto directory = Open();
    ASSERT_EQ(directory->found().size(), 1u);
    std::set<int32_t> missing;
    for (const DataDirectory::Missing& lost : directory->missing()) {
      missing.insert(lost.identity.partition.value());
    }
    EXPECT_EQ(missing, (std::set<int32_t>{1, 2}));
  }
  ASSERT_TRUE(Open()->KeepPartitions(std::vector<log::PartitionIdentity>{Identity(0)}).ok());
  EXPECT_TRUE(Open()->missing().empty()) << "the other partitions are not on this broker any more";
}

TEST_F(DataDirectoryTest, IgnoresDamagedCheckpoints) {
  {
    const auto directory = Open();
    ASSERT_TRUE(Create(*directory, Identity()).ok());
    ASSERT_TRUE(directory->WriteRecoveryPoints({{{kTopic, PartitionIndex(0)}, Offset(7)}}).ok());
  }
  fs_.FlipBits("data/recovery-points", 5);
  const auto directory = Open();
  EXPECT_EQ(directory->RecoveryPointOf(Id()), Offset(0));
  EXPECT_EQ(directory->found().size(), 1u);
  EXPECT_TRUE(directory->no_torn_writes()) << "durable records may follow, so none is removed";
}

TEST_F(DataDirectoryTest, KnowsWhetherTheMachineWasRestarted) {
  EXPECT_FALSE(Open()->no_torn_writes()) << "no boot was stored";
  ASSERT_TRUE(Open()->WriteBoot(BrokerEpoch(7)).ok());
  fs_.KillProcess();
  EXPECT_TRUE(Open()->no_torn_writes());
  Random random(1);
  fs_.Crash(random);
  EXPECT_FALSE(Open()->no_torn_writes());
  // The process died before it had recovered all logs, so torn writes may remain.
  fs_.KillProcess();
  EXPECT_FALSE(Open()->no_torn_writes());
  ASSERT_TRUE(Open()->WriteBoot(BrokerEpoch(7)).ok());
  EXPECT_TRUE(Open()->no_torn_writes());
  fs_.FlipBits("data/boot", 5);
  EXPECT_FALSE(Open()->no_torn_writes());
  // After a failed sync, the kernel may show other bytes than the disk has.
  ASSERT_TRUE(Open()->WriteBoot(BrokerEpoch(7)).ok());
  Open()->ForgetBoot();
  EXPECT_FALSE(Open()->no_torn_writes());
}

}  // namespace
}  // namespace conclave::broker
