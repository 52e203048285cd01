#include "broker/group/classic/group_conversion.h"

#include <gtest/gtest.h>

#include "broker/group/classic/consumer_harness.h"

namespace conclave::group {
namespace {

class GroupConversionTest : public testing::Test {
 protected:
  GroupConversionTest() {
    topics.Set("t", TopicInfo{TopicId::FromRandom(1, 1), 4});
    Set("a", {}, AssignmentWith({0}));
  }

  void Set(const std::string& id, const Indexes& owned, const std::string& assignment) {
    group.members[id].protocols = {{group.protocol, SubscriptionOwning(owned)}};
    group.members[id].assignment = assignment;
  }
  absl::StatusOr<std::map<std::string, Member>> Convert(bool is_stable = true) const {
    return ConvertedMembers("g", group, is_stable, topics, {});
  }
  static Indexes Held(const Member& member) {
    Indexes held;
    for (const auto& [partition, since] : member.held) held.insert(partition.index.value());
    return held;
  }
  // Returns true if the conversion fails with an error that contains `text`.
  bool IsRefusedFor(const std::string& text) const {
    const absl::Status status = Convert().status();
    return ErrorCodeOf(status) == v1::INCONSISTENT_GROUP_PROTOCOL &&
           status.message().find(text) != std::string::npos;
  }

  TopicView topics;
  ClassicGeneration group{7, "consumer", "range", "a", true, {}};
};

TEST_F(GroupConversionTest, AMemberHoldsItsAssignmentAndWhatItMayStillBeRevoking) {
  Set("a", {1, 2}, AssignmentWith({0}));
  Set("b", {}, AssignmentWith({2}));
  const auto members = Convert();
  EXPECT_EQ(Held(members->at("a")), (Indexes{0, 1}));
  EXPECT_EQ(Held(members->at("b")), Indexes{2});
}

TEST_F(GroupConversionTest, TheErrorSaysWhyAGroupCannotBeConverted) {
  group.members["a"].assignment = "x";
  EXPECT_TRUE(IsRefusedFor("the assignment of a classic member"));
  group.members["a"].protocols[0].metadata = "x";
  EXPECT_TRUE(IsRefusedFor("the subscription of a classic member"));
  group.protocol_type = "connect";
  EXPECT_TRUE(IsRefusedFor("its protocol type is connect"));
}

TEST_F(GroupConversionTest, OnlyTheUserDataOfACustomAssignorPreventsTheConversion) {
  Set("a", {}, AssignmentWith({0}, "data"));
  EXPECT_TRUE(Convert().ok());
  group.protocol = "stream";
  EXPECT_TRUE(IsRefusedFor("its assignor stream sends user data"));
  Set("a", {}, AssignmentWith({0}));
  EXPECT_TRUE(Convert().ok());
}

TEST_F(GroupConversionTest, AGroupThatMaySelectACustomAssignorMustFinishItsRebalance) {
  EXPECT_TRUE(Convert(/*is_stable=*/false).ok());
  group.members["a"].protocols.push_back({"stream", SubscriptionOwning({})});
  EXPECT_EQ(ErrorCodeOf(Convert(/*is_stable=*/false).status()), v1::COORDINATOR_LOAD_IN_PROGRESS);
}

TEST_F(GroupConversionTest, MembersKeepGenerationAndPartitionsInBothDirections) {
  GroupImage image;
  image.Apply(RecordOfGeneration("g", group));
  for (const int32_t epoch : {8, 9}) {
    GroupRecordWriter writer(image, WallTime());
    WriteConsumerGroup(writer, "g", *Convert());
    EXPECT_EQ(image.Find("g")->type(), GroupType::kConsumer);
    EXPECT_EQ(image.Find("g")->epoch, GroupEpoch(epoch));
    EXPECT_TRUE(image.FindMember("g", "a")->MustRejoin());
    EXPECT_EQ(Held(*image.FindMember("g", "a")), Indexes{0});
    WriteClassicGroup(writer, "g", topics);
    EXPECT_TRUE(image.Find("g")->members.empty());
    group = *image.Find("g")->classic;
    EXPECT_EQ(group.number, epoch);
    EXPECT_EQ(group.members.at("a").own_generation, 7);
  }
}

TEST_F(GroupConversionTest, TheRecordsOfBothDirectionsNeedLevel4) {
  GroupImage image;
  GroupRecordWriter writer(image, WallTime());
  WriteConsumerGroup(writer, "g", *Convert());
  WriteClassicGroup(writer, "g", topics);
  int refused = 0;
  for (GroupRecord& record : writer.TakeRecords()) {
    EXPECT_TRUE(AdmitRecord(record, 4).ok());
    refused += AdmitRecord(record, 3).ok() ? 0 : 1;
  }
  EXPECT_EQ(refused, 2);
}

}  // namespace
}  // namespace conclave::group
