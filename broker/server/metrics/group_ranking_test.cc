#include "broker/server/metrics/group_ranking.h"

#include <gtest/gtest.h>

#include "broker/group/records.h"

namespace conclave::broker {
namespace {

TEST(GroupRankingTest, AbandonedGroupsComeLast) {
  group::GroupImage image;
  group::StoredOffset offset;
  for (const char* name : {"live", "abandoned", "flink"}) {
    offset.committed_at = WallTime::FromUnixMillis(offset.committed_at.unix_millis() + 1);
    image.Apply(
        group::RecordOfOffset(name, {TopicId::FromRandom(1, 1), PartitionIndex(0)}, offset));
  }
  group::ClassicGeneration generation;
  generation.leader = "member";
  generation.members["member"].session_timeout = Duration::Seconds(10);
  image.Apply(group::RecordOfGeneration("live", generation));
  std::vector<std::string> names;
  for (const RankedGroup& each : RankGroups({&image})) names.push_back(*each.name);
  EXPECT_EQ(names, (std::vector<std::string>{"live", "flink", "abandoned"}));
}

}  // namespace
}  // namespace conclave::broker
