#include "tools/cli/topic/partition_filter.h"

#include <gtest/gtest.h>

#include <vector>

namespace conclave::tools {
namespace {

// Returns the numbers of the selected partitions of a topic in which each partition has another
// problem.
std::vector<int> Selected(const PartitionFilter& filter) {
  v1::TopicDescription topic;
  for (const v1::HealthProblem problem :
       {v1::HEALTH_PROBLEM_UNSPECIFIED, v1::HEALTH_PROBLEM_PARTITIONS_OFFLINE,
        v1::HEALTH_PROBLEM_PARTITIONS_UNDER_MINIMUM, v1::HEALTH_PROBLEM_PARTITIONS_AT_MINIMUM,
        v1::HEALTH_PROBLEM_PARTITIONS_UNDER_REPLICATED}) {
    v1::PartitionDescription& partition = *topic.add_partitions();
    partition.set_partition(topic.partitions_size() - 1);
    partition.set_problem(problem);
  }
  filter.Apply(topic);
  std::vector<int> numbers;
  for (const v1::PartitionDescription& partition : topic.partitions()) {
    numbers.push_back(partition.partition());
  }
  return numbers;
}

TEST(PartitionFilterTest, SelectsPartitionsByTheirProblem) {
  EXPECT_EQ(Selected({}), (std::vector{0, 1, 2, 3, 4}));
  EXPECT_EQ(Selected({.offline = true}), (std::vector{1}));
  EXPECT_EQ(Selected({.under_replicated = true}), (std::vector{1, 2, 3, 4}));
  EXPECT_EQ(Selected({.offline = true, .under_replicated = true}), (std::vector{1, 2, 3, 4}));
}

}  // namespace
}  // namespace conclave::tools
