#include "broker/kafka/group/group_errors.h"

#include <gtest/gtest.h>

#include <set>

#include "common/base/error/error.h"

namespace conclave::kafka {
namespace {

TEST(GroupErrors, EveryRetriableErrorIsOneThatGroupClientsRetry) {
  const std::set<ErrorCode> retried = {
      ErrorCode::kNotCoordinator, ErrorCode::kCoordinatorNotAvailable,
      ErrorCode::kCoordinatorLoadInProgress, ErrorCode::kUnknownTopicOrPartition,
      ErrorCode::kUnknownTopicId};
  for (int number = v1::ErrorCode_MIN; number <= v1::ErrorCode_MAX; ++number) {
    const auto code = static_cast<v1::ErrorCode>(number);
    if (!v1::ErrorCode_IsValid(number) || !IsRetriable(code)) continue;
    EXPECT_TRUE(retried.contains(GroupErrorOf(code))) << v1::ErrorCode_Name(code);
  }
  EXPECT_EQ(GroupErrorOf(v1::LEADER_CHANGED_AFTER_APPEND), ErrorCode::kNotCoordinator);
  EXPECT_EQ(GroupErrorOf(v1::FENCED_INSTANCE_ID), ErrorCode::kFencedInstanceId);
}

}  // namespace

}  // namespace conclave::kafka
