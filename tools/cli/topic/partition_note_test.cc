#include "tools/cli/topic/partition_note.h"

#include <gtest/gtest.h>

namespace conclave::tools {
namespace {

TEST(PartitionNoteTest, ShowsAMoveOfTheBalancer) {
  v1::PartitionDescription partition;
  EXPECT_EQ(PartitionNote(partition), "");
  for (const int broker : {3, 4}) partition.add_adding(broker);
  partition.add_isr(3);
  partition.add_removing(1);
  partition.mutable_move()->set_reason(v1::MOVE_REASON_LOAD);
  EXPECT_EQ(
      PartitionNote(partition),
      "copying to 4; removing from 1 when the others are in sync; moved by the balancer (load)");
}

TEST(PartitionNoteTest, ShowsAnOperatorsMoveBetweenDirectories) {
  v1::PartitionDescription partition;
  partition.mutable_move()->mutable_future()->set_broker_id(2);
  partition.mutable_move()->set_bytes_per_second(1024);
  partition.set_is_placed_by_hand(true);
  EXPECT_EQ(PartitionNote(partition),
            "copying to another directory of broker 2; limited to 1.0 KiB/s; placed by hand");
}

}  // namespace
}  // namespace conclave::tools
