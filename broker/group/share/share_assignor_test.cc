#include "broker/group/share/share_assignor.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <utility>

#include "common/base/types/ids.h"
#include "common/data/metadata/partition.h"

namespace conclave::group {
namespace {

TEST(ShareAssignorTest, IsBalancedAndStickyWhileMembersComeAndGo) {
  const TopicId topic = TopicId::FromRandom(1, 1);
  for (size_t count = 1; count <= 12; ++count) {
    AssignmentProblem problem{{}, {{topic, static_cast<int32_t>(count)}}};
    for (int step = 0; step < 59; ++step) {
      if (step < 30) problem.members[std::to_string(step)].topics = {topic};
      if (step >= 30) problem.members.erase(std::to_string(step * 7 % 30));
      const size_t members = problem.members.size();
      const size_t sharing = (members + count - 1) / count;
      const Assignment assignment = AssignShares(problem);
      std::map<PartitionId, size_t> readers;
      for (const auto& [id, partitions] : assignment) {
        ASSERT_LE(partitions.size() - sharing * count / members, 1u);
        for (const PartitionId& partition : partitions) ++readers[partition];
        const PartitionSet before = std::exchange(problem.members[id].before, partitions);
        if (step < 30 && sharing == 1 && !before.empty()) {
          EXPECT_TRUE(std::ranges::includes(before, partitions));
        }
      }
      ASSERT_EQ(readers.size(), count);
      for (const auto& [partition, number] : readers) ASSERT_EQ(number, sharing);
      ASSERT_EQ(AssignShares(problem), assignment);
    }
  }
}

TEST(ShareAssignorTest, AMemberGetsOnlyItsOwnTopics) {
  const PartitionId x{TopicId::FromRandom(1, 1), PartitionIndex(0)};
  const PartitionId y{TopicId::FromRandom(2, 2), PartitionIndex(0)};
  const AssignmentProblem problem{
      {{"a", {{x.topic}, {y}}}, {"b", {{x.topic, y.topic}, {}}}, {"c", {{}, {x}}}},
      {{x.topic, 1}, {y.topic, 1}}};
  EXPECT_EQ(AssignShares(problem), (Assignment{{"a", {x}}, {"b", {x, y}}, {"c", {}}}));
}

}  // namespace
}  // namespace conclave::group
