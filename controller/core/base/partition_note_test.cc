#include "controller/core/base/partition_note.h"

#include <gtest/gtest.h>

namespace conclave::controller {

namespace {

TEST(PartitionNoteTest, RecognizesTheMarkersThatReleasesHaveStored) {
  Partition partition;
  partition.note = "no leader: the controller quorum was recovered, and any advice";
  EXPECT_TRUE(HasRecoveryNote(partition));
  partition.note = "the replica on broker 12 is damaged: any reason";
  EXPECT_TRUE(HasDamageNote(partition, BrokerId(12)));
  EXPECT_FALSE(HasDamageNote(partition, BrokerId(1)));
}

TEST(PartitionNoteTest, IgnoresAMarkerInsideAnotherNote) {
  Partition partition;
  partition.note = "possible loss: " + DamageNote(BrokerId(1), RecoveryNote());
  EXPECT_FALSE(HasDamageNote(partition, BrokerId(1)));
  EXPECT_FALSE(HasRecoveryNote(partition));
}

}  // namespace

}  // namespace conclave::controller
