#include "broker/partition/lifecycle/checkpointer.h"

#include <gtest/gtest.h>

#include <memory>
#include <utility>

#include "broker/partition/testing/partition_world.h"

namespace conclave::broker {
namespace {

class CheckpointerTest : public testing::Test {
 protected:
  void TickFor(int seconds, bool is_urgent = false) {
    for (int i = 0; i < seconds; ++i) {
      checkpointer_->Tick(is_urgent);
      world_->RunFor(Duration::Seconds(1));
    }
  }
  // Opens the data directory like the next process does.
  std::unique_ptr<DataDirectory> Stored() { return *DataDirectory::Open(*world_->fs, "data"); }

  std::unique_ptr<PartitionWorld> world_ = std::make_unique<PartitionWorld>();
  std::unique_ptr<Checkpointer> checkpointer_ =
      std::make_unique<Checkpointer>(world_->directory, world_->partitions, world_->pending,
                                     world_->run_state, world_->executor, world_->background);
};

TEST_F(CheckpointerTest, StoresHighWatermarksOftenAndRecoveryPointsRarely) {
  world_->AppendCommitted(world_->Create(0), 3);
  TickFor(Checkpointer::kHighWatermarkSeconds - 1);
  EXPECT_EQ(Stored()->StoredHighWatermarkOf(PartitionWorld::Id(0)), Offset(0));
  TickFor(1);
  EXPECT_EQ(Stored()->StoredHighWatermarkOf(PartitionWorld::Id(0)), Offset(3));
  EXPECT_FALSE(*world_->fs->Exists("data/recovery-points"));
  TickFor(Checkpointer::kRecoveryPointSeconds);
  EXPECT_TRUE(*world_->fs->Exists("data/recovery-points"));
}

TEST_F(CheckpointerTest, AReplacedLogIsStaleUntilBothFilesWereWrittenWithoutIt) {
  world_->AppendCommitted(world_->Create(0), 3);
  TickFor(1, /*is_urgent=*/true);
  EXPECT_EQ(Stored()->StoredHighWatermarkOf(PartitionWorld::Id(0)), Offset(3));
  world_->partitions.Erase(PartitionWorld::Id(0));
  checkpointer_->MarkStale(PartitionWorld::Id(0));
  int finished = 0;
  checkpointer_->SetOnFinished([&finished] { ++finished; });
  TickFor(1);
  EXPECT_TRUE(checkpointer_->IsStale(PartitionWorld::Id(0)));
  TickFor(1, /*is_urgent=*/true);
  EXPECT_FALSE(checkpointer_->IsStale(PartitionWorld::Id(0)));
  EXPECT_EQ(finished, 2);
  EXPECT_EQ(Stored()->StoredHighWatermarkOf(PartitionWorld::Id(0)), Offset(0));
  EXPECT_EQ(Stored()->RecoveryPointOf(PartitionWorld::Id(0)), Offset(0));
}

// Otherwise the next start would take the damaged log for a good one that is shorter.
TEST_F(CheckpointerTest, ADamagedLogKeepsItsStoredOffsets) {
  world_->AppendCommitted(world_->Create(0), 3);
  TickFor(1, /*is_urgent=*/true);
  checkpointer_.reset();
  world_ = std::make_unique<PartitionWorld>(world_->TakeDiskAfterCrash());
  checkpointer_ =
      std::make_unique<Checkpointer>(world_->directory, world_->partitions, world_->pending,
                                     world_->run_state, world_->executor, world_->background);
  world_->partitions.SetDamaged(
      {PartitionWorld::Identity(0), "data/t-0", "a file is missing", std::nullopt});
  TickFor(1, /*is_urgent=*/true);
  EXPECT_EQ(Stored()->StoredHighWatermarkOf(PartitionWorld::Id(0)), Offset(3));
  EXPECT_EQ(Stored()->RecoveryPointOf(PartitionWorld::Id(0)), Offset(3));
}

}  // namespace
}  // namespace conclave::broker
