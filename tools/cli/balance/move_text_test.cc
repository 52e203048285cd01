#include "tools/cli/balance/move_text.h"

#include <gtest/gtest.h>

namespace conclave::tools {
namespace {

TEST(MoveTextTest, NamesReasonsAndTimes) {
  EXPECT_EQ(ReasonName(v1::MOVE_REASON_FULL_DISK), "full_disk");
  EXPECT_EQ(RemainingTimeText(0), "1 s");
  EXPECT_EQ(RemainingTimeText(200), "3 min");
  EXPECT_EQ(RemainingTimeText(7500), "2 h 5 min");
  EXPECT_EQ(RemainingTimeText(300000), "3 days");
}

TEST(MoveTextTest, ShowsBrokersOrTheDirectory) {
  v1::MoveDescription move;
  for (const int broker : {1, 2}) move.add_from(broker);
  for (const int broker : {1, 3}) move.add_to(broker);
  EXPECT_EQ(ChangeText(move), "1,2 -> 1,3");
  move.set_directory("/b");
  move.set_directory_broker_id(2);
  EXPECT_EQ(ChangeText(move), "broker 2 -> /b");
}

TEST(MoveTextTest, DecommissionIsCompleteOnlyWithoutReplicas) {
  v1::DecommissionProgress progress;
  progress.set_replicas(4);
  progress.set_remaining_replicas(3);
  EXPECT_EQ(PercentDone(progress), 25);
  progress.set_bytes(1000);
  EXPECT_EQ(PercentDone(progress), 99);
  progress.set_remaining_replicas(0);
  EXPECT_EQ(PercentDone(progress), 100);
}

TEST(MoveTextTest, BlockedMovesHaveACauseAndANextStep) {
  v1::BlockedMoves blocked;
  blocked.set_reason(v1::MOVE_REASON_REPAIR);
  blocked.set_broker_id(2);
  blocked.set_partitions(5);
  blocked.add_examples("t-0");
  blocked.set_cause("no room");
  blocked.set_next_step("Add a disk");
  EXPECT_EQ(BlockedText(blocked),
            "Blocked (repair): 5 partitions on broker 2, such as t-0\n"
            "  cause:      no room\n  next step:  Add a disk\n");
}

}  // namespace
}  // namespace conclave::tools
