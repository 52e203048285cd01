#include <glog/logging.h>

#include "broker/journal/kept_records.h"
#include "broker/log/checkpoints/boot_file.h"
#include "broker/log/checkpoints/clean_stop.h"
#include "broker/log/checkpoints/offset_checkpoint.h"
#include "broker/log/checkpoints/partition_file.h"
#include "common/base/fs/sim_file_system.h"
#include "common/data/feature/release.h"
#include "common/data/identity/identity.h"
#include "common/data/identity/stored_level.h"
#include "tests/fuzz/files.h"
#include "tests/fuzz/targets.h"

namespace conclave::fuzz {
namespace {

constexpr char kData[] = "/data";

Files SampleSmallFiles() {
  SimFileSystem fs;
  const TopicId topic = *TopicId::FromBytes(kSampleId);
  CHECK(CreateDirectories(fs, kData).ok());
  CHECK(WriteIdentity(
            fs, kData,
            {NodeRole::kBroker, 1, ClusterId::FromRandom(1, 2), DirectoryId::FromRandom(3, 4)})
            .ok());
  CHECK(WriteStoredLevel(fs, kData, kTierLevel).ok());
  CHECK(log::WriteBoot(fs, kData, BrokerEpoch(5)).ok());
  CHECK(log::WriteCleanStop(fs, kData, BrokerEpoch(5)).ok());
  CHECK(log::OffsetCheckpoint(fs, kData, log::kRecoveryPointsFile)
            .Write({{{topic, PartitionIndex(0)}, Offset(9)}})
            .ok());
  CHECK(log::ReplacePartitionFile(fs, kData, {"name", topic, PartitionIndex(0)}).ok());
  CHECK(journal::KeepRecords(fs, kData, {{"batches"}, Offset(9)}).ok());
  return ReadFiles(fs, kData);
}

}  // namespace

bool FuzzSmallFiles(Mutator& mutator) {
  static const Files sample = SampleSmallFiles();
  Files files = sample;
  for (size_t edits = mutator.Below(4); edits > 0; --edits)
    (mutator.Maybe() ? ForgeFile : CorruptFile)(mutator, files);
  SimFileSystem fs;
  WriteFiles(fs, files);
  return std::min(
      {ReadIdentity(fs, kData).ok(), ReadStoredLevel(fs, kData, ThisRelease()).ok(),
       log::ReadEpochOfThisBoot(fs, kData).has_value(), log::ReadCleanStop(fs, kData).has_value(),
       log::OffsetCheckpoint(fs, kData, log::kRecoveryPointsFile).Read().ok(),
       log::ReadPartitionFile(fs, kData).ok(), journal::ReadKeptRecords(fs, kData).ok()});
}

}  // namespace conclave::fuzz
