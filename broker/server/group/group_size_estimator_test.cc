#include "broker/server/group/group_size_estimator.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "broker/group/new_partitions.h"
#include "broker/share/progress.h"
#include "broker/share/progress_protos.h"
#include "conclave/internal/link_updates.pb.h"
#include "conclave/internal/share_peer.pb.h"

namespace conclave::broker {
namespace {

class GroupSizeEstimatorTest : public testing::Test {
 protected:
  GroupSizeEstimatorTest() { topics_.Set("orders", group::TopicInfo{topic_, 100}); }
  GroupSizeEstimator size() const { return GroupSizeEstimator("g", &group_, nullptr, topics_); }

  const TopicId topic_ = TopicId::FromRandom(1, 1);
  group::TopicView topics_;
  group::Group group_;
};

TEST_F(GroupSizeEstimatorTest, OnlyANewOffsetOrLongerMetadataGrows) {
  v1::CommitOffsetsRequest commit;
  v1::OffsetCommit& offset = *commit.add_offsets();
  offset.set_topic("orders");
  EXPECT_EQ(size().GrowthBy(commit), StateSize{.stored = 600});
  group_.offsets[{topic_, PartitionIndex(0)}];
  offset.set_metadata("short");
  EXPECT_EQ(size().GrowthBy(commit), StateSize());
  commit.mutable_transaction();
  EXPECT_EQ(size().GrowthBy(commit), StateSize{.active = 615});
  offset.set_metadata(std::string(1064, 'm'));
  EXPECT_EQ(size().GrowthBy(commit).stored, 3000u);
}

TEST_F(GroupSizeEstimatorTest, AMemberThatRepeatsItsSubscriptionOrLeavesDoesNotGrow) {
  group_.members["m"].description.emplace().topics = {"orders"};
  v1::ConsumerHeartbeatRequest heartbeat;
  heartbeat.set_member_id("m");
  heartbeat.mutable_topics()->add_names("orders");
  EXPECT_EQ(size().GrowthBy(heartbeat), StateSize());
  heartbeat.mutable_topics()->set_names(0, "other");
  EXPECT_GT(size().GrowthBy(heartbeat).active, 0u);
  EXPECT_EQ(size().GrowthBy(heartbeat).stored, 0u);
  heartbeat.set_member_epoch(-1);
  EXPECT_EQ(size().GrowthBy(heartbeat), StateSize());
}

TEST_F(GroupSizeEstimatorTest, TheTopicsOfAPatternCountForEachMember) {
  for (int i = 0; i < 100; ++i)
    group_.members[std::to_string(i)].description.emplace().topic_pattern = "new.*";
  const size_t before = size().Measure().active;
  topics_.Set("new", group::TopicInfo{TopicId::FromRandom(2, 2), 1});
  const group::NewPartitions count = group::CountNewPartitions(group_, topics_);
  EXPECT_EQ(count.matches, 100u);
  EXPECT_GE(GroupSizeEstimator::GrowthByTopics(count).active, 25'600u);
  EXPECT_GE(size().Measure().active - before, 25'600u);
  group_.members["0"].target = {{topics_.Find("new")->id, PartitionIndex(0)}};
  EXPECT_EQ(group::CountNewPartitions(group_, topics_).matches, 0u);
}

TEST_F(GroupSizeEstimatorTest, OnlyMoreRangesThanBeforeCountAsAdded) {
  const auto ranges = [](int count) {
    std::vector<share::StoredRange> page;
    for (int i = 0; i < count; ++i) page.push_back({.offsets = {Offset(2 * i), Offset(2 * i + 1)}});
    return page;
  };
  const auto adds = [&](int count) {
    v1::StoreShareProgressRequest store;
    store.add_updates()->set_topic_id(topic_.ToBytes());
    *store.mutable_updates(0)->mutable_progress()->add_pages() = share::ToProto(0, ranges(count));
    return size().AddsRanges(store);
  };
  auto& stored = group_.share.emplace().partitions[{topic_, PartitionIndex(0)}];
  EXPECT_FALSE(adds(16));
  EXPECT_TRUE(adds(17));
  stored.SetPage(0, 0, ranges(100));
  EXPECT_FALSE(adds(100));
  EXPECT_TRUE(adds(101));
}

TEST_F(GroupSizeEstimatorTest, CopiesAndClaimsGrowOnlyInNewPartitions) {
  group_.share.emplace().partitions[{topic_, PartitionIndex(0)}];
  for (const int partition : {0, 1}) {
    v1::CopyOffsetsRequest copy;
    copy.set_is_share_group(true);
    copy.add_offsets()->set_topic_id(topic_.ToBytes());
    copy.mutable_offsets(0)->set_partition(partition);
    copy.mutable_offsets(0)->set_offset(7);
    v1::ClaimShareProgressRequest claim;
    claim.set_topic_id(topic_.ToBytes());
    claim.set_partition(partition);
    claim.mutable_start();
    EXPECT_EQ(size().GrowthBy(copy).stored, partition == 0 ? 0u : 3072u);
    EXPECT_EQ(size().GrowthBy(claim), size().GrowthBy(copy));
  }
}

TEST_F(GroupSizeEstimatorTest, APendingMemberCounts) {
  const group::CoordinatorConfig config;
  group::ClassicGroup classic("g", {}, config, MonotonicTime());
  v1::JoinGroupRequest join;
  join.set_protocol_type("consumer");
  join.set_require_member_id(true);
  group::ClassicMember member;
  member.protocols = {{"range", ""}};
  ASSERT_EQ(classic.Join(group::RequestId(1), join, member, "id", MonotonicTime()),
            absl::OkStatus());
  EXPECT_EQ(GroupSizeEstimator("g", nullptr, &classic, topics_).Measure().active, 1536u);
}

// docs/operations.md promises this for one user on one broker.
TEST_F(GroupSizeEstimatorTest,
       FiveThousandGroupsWithTenMembersAndAHundredPartitionsFitTheDefaults) {
  const std::string topic(40, 't');
  for (int i = 0; i < 100; ++i) {
    const PartitionId id{topic_, PartitionIndex(i)};
    group_.offsets[id].topic = topic;
    group::Member& member = group_.members[std::to_string(i % 10)];
    member.description.emplace().topics = {topic};
    member.held[id];
    member.target.insert(id);
  }
  const StateSize one = size().Measure();
  EXPECT_EQ(CoordinatorMemory().Admit("User:a", {5000 * one.stored, 5000 * one.active}),
            absl::OkStatus());
}

}  // namespace
}  // namespace conclave::broker
