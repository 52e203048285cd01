#include "broker/group/share/share_offset_admin.h"

#include <gtest/gtest.h>

#include "broker/group/share/share_harness.h"
#include "common/base/types/time.h"

namespace conclave::group {
namespace {

class ShareOffsetAdminTest : public ShareHarness {
 protected:
  ShareOffsetAdminTest() {
    Reset(0);
    Claim(3);
    Store(1, 2000, {{0, {Range(5, 20)}}, {1, {Range(1030, 1031)}}});
  }
};

TEST_F(ShareOffsetAdminTest, AResetReplacesTheProgressAndEndsTheClaim) {
  EXPECT_EQ(Reset(-1), v1::OFFSET_OUT_OF_RANGE);
  EXPECT_EQ(Reset(0, 2), v1::UNKNOWN_TOPIC_OR_PARTITION);
  EXPECT_EQ(Reset(10), v1::NONE);
  EXPECT_EQ(Progress().start_offset(), Offset(10));
  EXPECT_EQ(Store(2, 2001), v1::FENCED_STATE_EPOCH);
}

TEST_F(ShareOffsetAdminTest, AGroupExpiresOnlyAfterItsProgressIsDeleted) {
  Wait(coordinator->config().offsets_retention * 2);
  ASSERT_NE(Stored(), nullptr);
  v1::DeleteShareOffsetsRequest request;
  request.add_topics("t");
  for (const v1::ErrorCode expected : {v1::NONE, v1::UNKNOWN_TOPIC_OR_PARTITION}) {
    const auto response = Call<v1::DeleteShareOffsetsResponse>(&ShareOffsetAdmin::Delete, request);
    EXPECT_EQ(response.topics(0).error().code(), expected);
  }
  EXPECT_EQ(Store(2, 2001), v1::FENCED_STATE_EPOCH);
  Wait(Duration::Seconds(60));
  EXPECT_TRUE(coordinator->committed().groups().empty());
}

TEST_F(ShareOffsetAdminTest, OnlyAnEmptyGroupCanBeDeleted) {
  Heartbeat("a", 0);
  Call<v1::DeleteGroupResponse>(&GroupCleaner::DeleteGroup, {});
  EXPECT_EQ(code(), v1::NON_EMPTY_GROUP);
  Heartbeat("a", -1);
  EXPECT_EQ(Call<v1::DeleteGroupResponse>(&GroupCleaner::DeleteGroup, {}).offsets(), 1);
  EXPECT_TRUE(coordinator->committed().groups().empty());
}

}  // namespace
}  // namespace conclave::group
