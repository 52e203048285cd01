#include "broker/partition/reads/fair_queue.h"

#include <gtest/gtest.h>

#include <string>

namespace conclave::broker {

namespace {

TEST(FairQueueTest, ClientsTakeTurnsAndKeepTheirOrder) {
  FairQueue<char> queue;
  for (const char item : {'a', 'b', 'c'}) queue.Push("greedy", item);
  queue.Push("modest", 'x');
  std::string order = {queue.Pop(), queue.Pop()};
  queue.Push("modest", 'y');
  while (!queue.empty()) order += queue.Pop();
  EXPECT_EQ(order, "axbyc");
}

}  // namespace

}  // namespace conclave::broker
