#include "broker/coordinator/linearizable_read_queue.h"

#include <gtest/gtest.h>

namespace conclave::coordinator {
namespace {

TEST(LinearizableReadQueueTest, AReadThatArrivesDuringACheckWaitsForTheNextOne) {
  LinearizableReadQueue<char> rounds;
  EXPECT_EQ(rounds.Start(), std::nullopt);
  rounds.Add('a');
  EXPECT_EQ(rounds.Start(), ReadRound(1));
  rounds.Add('b');
  EXPECT_EQ(rounds.Start(), std::nullopt);
  EXPECT_EQ(rounds.Finish(ReadRound(1)), std::vector{'a'});
  EXPECT_EQ(rounds.Start(), ReadRound(2));
  EXPECT_TRUE(rounds.Finish(ReadRound(1)).empty());
  EXPECT_EQ(rounds.Finish(ReadRound(2)), std::vector{'b'});
}

}  // namespace

}  // namespace conclave::coordinator
