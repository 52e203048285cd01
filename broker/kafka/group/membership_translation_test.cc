#include "broker/kafka/group/membership_translation.h"

#include <gtest/gtest.h>

#include "common/base/error/error.h"
#include "common/base/protobuf/printing.h"

namespace conclave::kafka {
namespace {

TEST(MembershipTranslation, TheVersionOfAJoinDecidesItsFeatures) {
  const JoinGroupRequest request{.group_id = "g\xff", .protocols = {{"range", "\xff"}}};
  EXPECT_FALSE(ToNative(request, 3).require_member_id());
  EXPECT_TRUE(ToNative(request, 4).require_member_id());
  EXPECT_FALSE(ToNative(request, 8).can_skip_assignment());
  EXPECT_TRUE(ToNative(request, 9).can_skip_assignment());
  EXPECT_EQ(ToNative(request, 9).group(), "g\ufffd");
  EXPECT_EQ(ToNative(request, 9).protocols(0).metadata(), "\xff");
}

TEST(MembershipTranslation, MemberIdRequiredCarriesTheId) {
  v1::JoinGroupResponse native;
  native.mutable_error()->set_code(v1::MEMBER_ID_REQUIRED);
  native.set_member_id("m");
  const auto response = ToKafka(JoinGroupRequest(), 7, native);
  EXPECT_EQ(response.error_code, ErrorCode::kMemberIdRequired);
  EXPECT_EQ(response.member_id, "m");
  EXPECT_EQ(response.generation_id, -1);
}

TEST(MembershipTranslation, ALoadingCoordinatorAnswersAsKafkaDoes) {
  const absl::Status loading = MakeError(v1::COORDINATOR_LOAD_IN_PROGRESS, "test");
  EXPECT_EQ(ToKafka(HeartbeatRequest(), 4, loading).error_code, ErrorCode::kNone);
  EXPECT_EQ(ToKafka(SyncGroupRequest(), 4, loading).error_code, ErrorCode::kRebalanceInProgress);
  EXPECT_EQ(ToKafka(JoinGroupRequest(), 4, loading).error_code,
            ErrorCode::kCoordinatorLoadInProgress);
}

TEST(MembershipTranslation, TheErrorOfALeaverIsAtTheTopOnlyInOldVersions) {
  v1::LeaveGroupResponse native;
  native.add_errors()->set_code(v1::UNKNOWN_MEMBER_ID);
  EXPECT_EQ(ToKafka(LeaveGroupRequest{.member_id = "m"}, 2, native).error_code,
            ErrorCode::kUnknownMemberId);
  const auto response = ToKafka(LeaveGroupRequest{.members = {{"m"}}}, 3, native);
  EXPECT_EQ(response.error_code, ErrorCode::kNone);
  EXPECT_EQ(response.members.at(0).error_code, ErrorCode::kUnknownMemberId);
}

TEST(MembershipTranslation, NullAndEmptyDifferInAHeartbeat) {
  ConsumerGroupHeartbeatRequest request;
  request.group_id = "g";
  EXPECT_EQ(ErrorCodeOf(ToNative(request, 0).status()), v1::INVALID_REQUEST);
  request.member_epoch = 1;
  EXPECT_EQ(ErrorCodeOf(ToNative(request, 1).status()), v1::INVALID_REQUEST);
  EXPECT_EQ(MessageAsText(*ToNative(request, 0)), R"(group: "g" member_epoch: 1)");
  request.subscribed_topic_names.emplace();
  request.topic_partitions.emplace();
  EXPECT_TRUE(ToNative(request, 0)->has_topics());
  EXPECT_TRUE(ToNative(request, 0)->has_owned());
  v1::ConsumerHeartbeatResponse native;
  EXPECT_FALSE(ToKafka(request, 0, native).assignment.has_value());
  native.mutable_assignment();
  EXPECT_TRUE(ToKafka(request, 0, native).assignment.has_value());
}

}  // namespace

}  // namespace conclave::kafka
