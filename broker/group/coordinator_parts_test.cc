#include <gtest/gtest.h>

#include <set>

#include "broker/group/consumer_membership.h"
#include "broker/group/coordinator_harness.h"
#include "broker/group/group_query_handler.h"
#include "broker/group/group_runtime.h"
#include "broker/group/member_lookup.h"
#include "broker/group/member_session_manager.h"
#include "conclave/v1/group.pb.h"

namespace conclave::group {
namespace {

// Tests the parts of GroupCoordinator that members_test.cc, offsets_test.cc and
// unread_offsets_test.cc reach only indirectly.
class CoordinatorPartsTest : public testing::Test {
 protected:
  CoordinatorPartsTest() {
    harness_.SetTopic("t", 2);
    v1::MemberMessage join;
    join.set_group("g");
    join.set_member_id("m");
    join.mutable_subscription()->add_topics("t");
    ConsumerMembership(runtime_, members_, sessions_).HandleMessage(stream_, join, harness_.now);
  }

  const StreamId stream_{1};
  CoordinatorHarness harness_;
  GroupRuntime& runtime_ = *harness_.coordinator;
  MemberLookup members_{runtime_};
  MemberSessionManager sessions_{runtime_};
};

TEST_F(CoordinatorPartsTest, PresentMembersIncludeAnUncommittedJoin) {
  EXPECT_EQ(members_.Count("g"), 1u);
  EXPECT_FALSE(members_.AreClassic("g"));
  EXPECT_EQ(members_.TopicsInUse("g"), std::set{harness_.P("t", 0).topic});
}

TEST_F(CoordinatorPartsTest, TheReaderSeesOnlyCommittedGroups) {
  const GroupQueryHandler reader(runtime_, members_, sessions_);
  EXPECT_EQ(reader.ListGroups({}, nullptr).groups_size(), 0);
  harness_.Run();
  EXPECT_EQ(reader.ListGroups({}, nullptr).groups_size(), 1);
}

TEST_F(CoordinatorPartsTest, ASessionExpiresSoonAfterItsStreamBreaks) {
  Now later = harness_.now;
  later.mono = later.mono + runtime_.config().stream_grace;
  EXPECT_TRUE(sessions_.FindExpired(later).empty());
  sessions_.StreamClosed(stream_, harness_.now);
  EXPECT_TRUE(sessions_.FindExpired(later)["g"].contains("m"));
}

TEST_F(CoordinatorPartsTest, TheTypeFollowsFromTheRecords) {
  EXPECT_EQ(Group().type(), GroupType::kOffsetsOnly);
  Group group = *runtime_.speculative().Find("g");
  EXPECT_EQ(group.type(), GroupType::kConsumer);
  group.classic.emplace();
  EXPECT_EQ(group.type(), GroupType::kClassic);
}

}  // namespace

}  // namespace conclave::group
