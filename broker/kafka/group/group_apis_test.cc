#include "broker/kafka/group/group_apis.h"

#include <gtest/gtest.h>

#include "broker/kafka/testing/kafka_testing.h"
#include "common/base/error/error.h"
#include "common/data/kafka/messages/delete_groups.h"
#include "common/data/kafka/messages/find_coordinator.h"
#include "common/network/rpc/group_methods.h"
#include "common/network/rpc/transaction_methods.h"

namespace conclave::kafka {
namespace {

using GroupApisTest = KafkaTest;

TEST_F(GroupApisTest, FindCoordinatorAnswersEachKeyInEveryVersion) {
  Provide(
      group_methods::kFindCoordinator,
      [](const v1::FindCoordinatorRequest& request) -> absl::StatusOr<v1::FindCoordinatorResponse> {
        if (request.group() != "g") return MakeError(v1::NOT_READY, "test");
        v1::FindCoordinatorResponse found;
        found.set_broker_id(3);
        found.set_endpoint("host:7");
        return found;
      });
  for (int16_t version = 0; version < 4; ++version) {
    const auto found = Ask(version, FindCoordinatorRequest{.key = "g"});
    EXPECT_EQ(found.node_id, 3);
    EXPECT_EQ(found.host, "host");
    EXPECT_EQ(found.port, 7);
  }
  const auto found =
      Ask(4, FindCoordinatorRequest{.coordinator_keys = {"other", "g"}}).coordinators;
  EXPECT_EQ(found.at(0).error_code, ErrorCode::kCoordinatorNotAvailable);
  EXPECT_EQ(found.at(1).node_id, 3);
  EXPECT_EQ(Ask(2, FindCoordinatorRequest{.key = "g", .key_type = 2}).error_code,
            ErrorCode::kInvalidRequest);
  Provide(transaction_methods::kFindTransactionCoordinator,
          [](const auto&) { return MakeError(v1::UNSUPPORTED_VERSION, "upgrade"); });
  const auto refused = Ask(2, FindCoordinatorRequest{.key = "t", .key_type = 1});
  EXPECT_EQ(refused.error_code, ErrorCode::kClusterAuthorizationFailed);
  EXPECT_EQ(refused.error_message, "upgrade");
}

TEST_F(GroupApisTest, ManyGroupsAreAnsweredInTheirOrder) {
  Provide(group_methods::kDeleteGroup,
          [](const v1::DeleteGroupRequest& request) -> absl::StatusOr<v1::DeleteGroupResponse> {
            if (request.group() == "150") return MakeError(v1::NON_EMPTY_GROUP, "test");
            return v1::DeleteGroupResponse();
          });
  DeleteGroupsRequest request;
  for (int i = 0; i < 200; ++i) request.groups_names.push_back(std::to_string(i));
  const auto results = Ask(2, request).results;
  ASSERT_EQ(results.size(), 200u);
  for (size_t i = 0; i < results.size(); ++i) {
    EXPECT_EQ(results[i].group_id, request.groups_names[i]);
    EXPECT_EQ(results[i].error_code, i == 150 ? ErrorCode::kNonEmptyGroup : ErrorCode::kNone);
  }
}

}  // namespace

}  // namespace conclave::kafka
