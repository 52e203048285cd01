#include "broker/partition/lifecycle/scrubber.h"

#include <gtest/gtest.h>

#include "absl/strings/str_cat.h"
#include "broker/partition/testing/partition_world.h"

namespace conclave::broker {
namespace {

class ScrubberTest : public testing::Test {
 protected:
  // The limit lets the scrubber take one step a second: a read, or the move to the next partition.
  ScrubberTest() {
    for (int i = 0; i < 10; ++i) world_.AppendCommitted(world_.Create(i), 3);
    Restart();
  }

  void Restart() {
    scrubber_.emplace(
        Scrubber::Options{Duration::Seconds(5), 16 << 10},
        Scrubber::Parts{world_.partitions, world_.reads, *world_.fs, world_.executor, "data"});
  }
  void Pass(int seconds) {
    for (int i = 0; i < seconds; ++i) {
      scrubber_->Tick();
      world_.RunFor(Duration::Seconds(1));
    }
  }
  void Damage(int partition) {
    world_.fs->FlipBits(absl::StrCat("data/t-", partition, "/00000000000000000000.log"), 63);
  }
  bool IsDamaged(int partition) {
    return world_.partitions.FindReplica(PartitionWorld::Id(partition))->damage().has_value();
  }

  PartitionWorld world_;
  std::optional<Scrubber> scrubber_;
};

TEST_F(ScrubberTest, FindsAFlippedBitAtItsLimitedRate) {
  Damage(9);
  Pass(20);
  EXPECT_FALSE(IsDamaged(9));
  Pass(10);
  EXPECT_TRUE(IsDamaged(9));
  Pass(200);
  EXPECT_LT(scrubber_->Age().value(), Duration::Seconds(60));
}

TEST_F(ScrubberTest, FindsThatAnOpenSegmentWasRemoved) {
  ASSERT_TRUE(world_.fs->RemoveFile("data/t-3/00000000000000000000.log").ok());
  Pass(30);
  EXPECT_TRUE(IsDamaged(3));
  EXPECT_FALSE(IsDamaged(4));
}

TEST_F(ScrubberTest, ContinuesAfterARestart) {
  Pass(20);
  Damage(0);
  Damage(9);
  Restart();
  Pass(20);
  EXPECT_TRUE(IsDamaged(9));
  EXPECT_FALSE(IsDamaged(0));
}

}  // namespace
}  // namespace conclave::broker
