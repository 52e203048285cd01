#include "controller/settings/group_changes.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/base/error/error.h"
#include "controller/core/core_harness.h"

namespace conclave::controller {
namespace {

TEST(GroupChangesTest, StoresSettingsOfALimitedNumberOfGroups) {
  CoreHarness harness(kSettingsLevel);
  const auto set = [&harness](const std::string& group) {
    v1::AlterConfigsRequest request;
    request.set_name(group);
    (*request.mutable_set())["consumer.session.timeout.ms"] = "1m";
    const auto change = AlterGroupConfigs(harness.core.speculative(), request, harness.now);
    if (change.ok()) harness.Append(change->batches);
    return ErrorCodeOf(change.status());
  };
  for (size_t i = 0; i < kMaxGroupsWithSettings; ++i) ASSERT_EQ(set(std::to_string(i)), v1::NONE);
  EXPECT_EQ(set("0"), v1::NONE);
  EXPECT_EQ(set("more"), v1::POLICY_VIOLATION);
  EXPECT_EQ(set(""), v1::INVALID_GROUP_ID);
  const MetadataImage& image = harness.core.speculative();
  v1::DescribeGroupConfigsRequest request;
  request.set_group("7");
  EXPECT_EQ(
      DescribeGroupConfigs(*MetadataImage::FromProto(image.ToProto(), image.position()), request)
          .configs(0)
          .value(),
      "60000");
}

}  // namespace
}  // namespace conclave::controller
