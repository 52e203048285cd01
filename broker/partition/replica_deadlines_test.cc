#include "broker/partition/replica_deadlines.h"

#include <gtest/gtest.h>

namespace conclave::broker {
namespace {

TEST(ReplicaDeadlinesTest, ReturnsEachReplicaOnceAtItsEarliestDeadline) {
  const auto at = [](int seconds) { return MonotonicTime() + Duration::Seconds(seconds); };
  const auto id = [](int index) { return PartitionId{TopicId(), PartitionIndex(index)}; };
  ReplicaDeadlines deadlines;
  for (const int seconds : {5, 2, 7}) deadlines.Add(id(0), at(seconds));
  deadlines.Add(id(1), at(1));
  deadlines.Add(id(2), at(3));
  deadlines.Add(id(3), MonotonicTime::Never());
  EXPECT_EQ(deadlines.Earliest(), at(1));
  EXPECT_EQ(deadlines.TakeDue(at(2)), (std::vector{id(0), id(1)}));
  deadlines.Add(id(1), at(4));
  EXPECT_EQ(deadlines.TakeDue(at(9)), (std::vector{id(1), id(2)}));
  EXPECT_EQ(deadlines.Earliest(), MonotonicTime::Never());
}

}  // namespace
}  // namespace conclave::broker
