#include "broker/partition/lifecycle/log_remover.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "broker/partition/testing/partition_world.h"

namespace conclave::broker {
namespace {

using Folder = DataDirectory::Quarantine;

constexpr Duration kDelay = Duration::Seconds(60);

class LogRemoverTest : public testing::Test {
 protected:
  // Creates a log and moves it away.
  void MoveAway(int32_t partition, Folder folder, bool delete_now = false) {
    world_.Create(partition);
    world_.partitions.Erase(PartitionWorld::Id(partition));
    remover_.MoveAway(PartitionWorld::Id(partition), "data/t-" + std::to_string(partition), folder,
                      delete_now);
    EXPECT_TRUE(remover_.IsMoving());
    world_.RunFor(Duration::Milliseconds(1));
    EXPECT_FALSE(remover_.IsMoving());
    EXPECT_FALSE(*world_.fs->Exists("data/t-" + std::to_string(partition)));
  }
  size_t CountIn(const std::string& folder) { return world_.fs->List("data/" + folder)->size(); }

  PartitionWorld world_;
  LogRemover remover_{world_.directory, kDelay,          world_.run_state,
                      world_.file_work, world_.executor, world_.background};
};

TEST_F(LogRemoverTest, DeletesTheLogOfADeletedTopicAfterTheDelay) {
  MoveAway(0, Folder::kDeleted);
  world_.RunFor(kDelay - Duration::Seconds(1));
  EXPECT_EQ(CountIn("deleted"), 1u);
  world_.RunFor(Duration::Seconds(2));
  EXPECT_EQ(CountIn("deleted"), 0u);
}

TEST_F(LogRemoverTest, DeletesAnUnfinishedCopyAtOnce) {
  MoveAway(0, Folder::kDeleted, /*delete_now=*/true);
  world_.RunFor(Duration::Seconds(1));
  EXPECT_EQ(CountIn("deleted"), 0u);
}

TEST_F(LogRemoverTest, NeverDeletesAStrayLog) {
  MoveAway(0, Folder::kStray);
  world_.RunFor(kDelay * 10);
  EXPECT_EQ(CountIn("stray"), 1u);
}

TEST_F(LogRemoverTest, DeletesADamagedLogOnlyAfterItWasReplaced) {
  MoveAway(0, Folder::kDamaged);
  MoveAway(1, Folder::kDamaged);
  world_.RunFor(kDelay * 10);
  EXPECT_EQ(CountIn("damaged"), 2u);
  remover_.DeleteReplacedLogs([](const PartitionId& id) { return id == PartitionWorld::Id(1); });
  world_.RunFor(Duration::Seconds(1));
  const auto left = world_.directory->ListQuarantine(Folder::kDamaged);
  ASSERT_EQ(left->size(), 1u);
  EXPECT_EQ(left->front().id, PartitionWorld::Id(0));
}

TEST_F(LogRemoverTest, TheNextProcessContinues) {
  MoveAway(0, Folder::kDeleted);
  MoveAway(1, Folder::kDamaged);
  LogRemover next(world_.directory, kDelay, world_.run_state, world_.file_work, world_.executor,
                  world_.background);
  ASSERT_TRUE(next.FindQuarantinedLogs().ok());
  next.DeleteReplacedLogs([](const PartitionId&) { return true; });
  world_.RunFor(kDelay + Duration::Seconds(1));
  EXPECT_EQ(CountIn("deleted"), 0u);
  EXPECT_EQ(CountIn("damaged"), 0u);
}

TEST_F(LogRemoverTest, KeepsADeletedLogThatIsNeededAgain) {
  LogRemover::Fate fate = LogRemover::Fate::kWait;
  remover_.SetJudge([&](const PartitionId&, bool) { return fate; });
  MoveAway(0, Folder::kDeleted);
  world_.RunFor(kDelay * 2);
  EXPECT_EQ(CountIn("deleted"), 1u);
  fate = LogRemover::Fate::kKeep;
  remover_.ReviewDeletedLogs();
  world_.RunFor(kDelay * 2);
  EXPECT_EQ(CountIn("deleted"), 0u);
  EXPECT_EQ(CountIn("stray"), 1u);
}

}  // namespace
}  // namespace conclave::broker
