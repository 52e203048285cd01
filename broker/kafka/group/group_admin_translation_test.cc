#include "broker/kafka/group/group_admin_translation.h"

#include <gtest/gtest.h>

#include "common/data/kafka/frame.h"
#include "common/data/kafka/messages/consumer_protocol.h"

namespace conclave::kafka {
namespace {

// Describes a missing group, a classic group and a consumer group.
v1::DescribeGroupsResponse ThreeGroups() {
  v1::DescribeGroupsResponse native;
  native.add_groups()->mutable_error()->set_code(v1::GROUP_ID_NOT_FOUND);
  v1::GroupDescription& classic = *native.add_groups();
  classic.set_type("classic");
  classic.set_state("joining");
  v1::GroupDescription& consumer = *native.add_groups();
  consumer.set_type("consumer");
  consumer.set_state("stable");
  v1::GroupTopicPartitions& topic = *consumer.add_members()->add_assignment();
  topic.set_topic("t");
  topic.add_partitions(4);
  return native;
}

TEST(GroupAdminTranslation, DescribeGroupsShowsBothTypes) {
  const DescribeGroupsRequest request{.groups = {"a", "b", "c"}};
  const auto groups = ToKafka(request, 5, ThreeGroups()).groups;
  EXPECT_EQ(groups.at(0).error_code, ErrorCode::kNone);
  EXPECT_EQ(groups.at(0).group_state, "Dead");
  EXPECT_EQ(ToKafka(request, 6, ThreeGroups()).groups.at(0).error_code,
            ErrorCode::kGroupIdNotFound);
  EXPECT_EQ(groups.at(1).group_state, "PreparingRebalance");
  ConsumerProtocolAssignment assignment;
  ASSERT_TRUE(ReadEmbedded(groups.at(2).members.at(0).member_assignment, assignment).ok());
  EXPECT_EQ(assignment.assigned_partitions.at(0).partitions, std::vector{4});
}

TEST(GroupAdminTranslation, ConsumerGroupDescribeDoesNotFindClassicGroups) {
  const ConsumerGroupDescribeRequest request{.group_ids = {"a", "b", "c"}};
  const auto groups = ToKafka(request, 1, ThreeGroups()).groups;
  EXPECT_EQ(groups.at(1).error_code, ErrorCode::kGroupIdNotFound);
  EXPECT_EQ(groups.at(2).members.at(0).assignment.topic_partitions.at(0).topic_name, "t");
}

TEST(GroupAdminTranslation, ConsumerGroupDescribeShowsTheProtocolOfEachMember) {
  v1::DescribeGroupsResponse native = ThreeGroups();
  native.mutable_groups(2)->add_members()->set_is_classic(true);
  const ConsumerGroupDescribeRequest request{.group_ids = {"a", "b", "c"}};
  const auto members = ToKafka(request, 1, native).groups.at(2).members;
  EXPECT_EQ(members.at(0).member_type, 1);
  EXPECT_EQ(members.at(1).member_type, 0);
}

TEST(GroupAdminTranslation, ListFiltersIgnoreCase) {
  v1::ListGroupsResponse native;
  native.add_groups()->set_state("empty");
  native.add_groups()->set_state("stable");
  native.mutable_groups(1)->set_type("consumer");
  const auto listed = [&](const ListGroupsRequest& request) {
    return ToKafka(request, 5, native).groups;
  };
  EXPECT_EQ(listed({}).size(), 2u);
  EXPECT_EQ(listed({.states_filter = {"STABLE"}}).at(0).group_type, "consumer");
  EXPECT_EQ(listed({.types_filter = {"Classic"}}).at(0).group_state, "Empty");
  EXPECT_TRUE(listed({{"Stable"}, {"classic"}}).empty());
}

TEST(GroupAdminTranslation, AMemberOwnsAPartitionUntilItHasRevokedIt) {
  v1::DescribeGroupsResponse native = ThreeGroups();
  v1::MemberDescription& stuck = *native.mutable_groups(2)->mutable_members(0);
  stuck.set_member_epoch(5);
  *stuck.mutable_target() = *stuck.mutable_revoking() = stuck.assignment();
  stuck.mutable_revoking(0)->set_partitions(0, 1);
  const ConsumerGroupDescribeRequest request{.group_ids = {"a", "b", "c"}};
  const auto member = ToKafka(request, 1, native).groups.at(2).members.at(0);
  EXPECT_EQ(member.assignment.topic_partitions.at(0).partitions, (std::vector{1, 4}));
  EXPECT_EQ(member.target_assignment.topic_partitions.at(0).partitions, std::vector{4});
  EXPECT_EQ(member.member_epoch, 4);
}

}  // namespace

}  // namespace conclave::kafka
