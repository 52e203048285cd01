#include "broker/group/classic/consumer_format.h"

#include <gtest/gtest.h>

#include "broker/group/classic/consumer_harness.h"
#include "common/base/random/random.h"

namespace conclave::group {
namespace {

class ConsumerFormatTest : public testing::Test {
 protected:
  ConsumerFormatTest() { topics.Set("t", TopicInfo{id, 2}); }

  static absl::StatusOr<MemberDescription> Describe(const std::string& subscription) {
    ClassicMember member;
    member.protocols = {{"range", subscription}};
    return DescriptionOfClassic(member, {.max_items_per_request = 2});
  }
  static std::string Naming(std::vector<std::string> names) {
    return kafka::WriteEmbedded(0, kafka::ConsumerProtocolSubscription{std::move(names)});
  }

  const TopicId id = TopicId::FromRandom(1, 1);
  const PartitionSet second = {{id, PartitionIndex(1)}};
  TopicView topics;
};

TEST_F(ConsumerFormatTest, OnlyAValidSubscriptionHasADescription) {
  EXPECT_EQ(Describe(Naming({"a", "b"}))->topics, (std::set<std::string>{"a", "b"}));
  for (const std::string& bad : {std::string("m"), Naming({"a", "b", "c"}), Naming({"\xff"}),
                                 Naming({std::string(256, 'a')})}) {
    EXPECT_EQ(ErrorCodeOf(Describe(bad).status()), v1::INCONSISTENT_GROUP_PROTOCOL);
  }
}

TEST_F(ConsumerFormatTest, PartitionsThatDoNotExistAreLeftOut) {
  EXPECT_EQ(OwnedInSubscriptions({{"range", SubscriptionOwning({})},
                                  {"cooperative-sticky", SubscriptionOwning({-1, 1, 2})}},
                                 topics),
            second);
  EXPECT_EQ(ReadAssignment(AssignmentWith({-1, 1, 2}), topics)->partitions, second);
  PartitionSet with_deleted = second;
  with_deleted.insert({TopicId::FromRandom(2, 2), PartitionIndex(0)});
  EXPECT_EQ(WriteAssignment(with_deleted, topics), AssignmentWith({1}));
}

TEST_F(ConsumerFormatTest, EmptyUserDataDoesNotCount) {
  EXPECT_FALSE(ReadAssignment("", topics)->has_user_data);
  EXPECT_FALSE(ReadAssignment(AssignmentWith({}, ""), topics)->has_user_data);
  EXPECT_TRUE(ReadAssignment(AssignmentWith({}, "x"), topics)->has_user_data);
}

TEST_F(ConsumerFormatTest, AFilterRemovesWholeTopics) {
  const std::string bytes = AssignmentWith({0, 1});
  EXPECT_EQ(FilterAssignment(bytes, [](const auto&) { return true; }), bytes);
  EXPECT_EQ(FilterAssignment(bytes, [](const auto&) { return false; }),
            WriteAssignment({}, topics));
}

TEST_F(ConsumerFormatTest, DamagedBytesAreRefusedOrStayWithinTheLimits) {
  Random random(1);
  for (int i = 0; i < 5'000; ++i) {
    std::string bytes = i % 2 == 0 ? SubscriptionOwning({0, 1}) : AssignmentWith({0, 1}, "x");
    bytes[random.Below(bytes.size())] = static_cast<char>(random.Below(256));
    if (random.Chance(0.3)) bytes.resize(random.Below(bytes.size()));
    const auto description = Describe(bytes);
    EXPECT_LE(description.ok() ? description->topics.size() : 0, MaxTopicsInSubscription(bytes));
    EXPECT_LE(MaxTopicsInSubscription(bytes), bytes.size());
    EXPECT_LE(OwnedInSubscriptions({{"range", bytes}}, topics).size(), 2u);
    EXPECT_LE(ReadAssignment(bytes, topics).value_or(ConsumerAssignment()).partitions.size(), 2u);
  }
}

}  // namespace
}  // namespace conclave::group
