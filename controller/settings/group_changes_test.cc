#include "controller/settings/group_changes.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/status/status.h"
#include "common/base/error/error.h"
#include "common/data/config/group_config.h"
#include "common/data/config/setting.h"
#include "controller/core/core_harness.h"

namespace conclave::controller {
namespace {

TEST(GroupChangesTest, StoresSettingsOfALimitedNumberOfGroups) {
  CoreHarness harness(kSettingsLevel);
  const auto set = [&harness](const std::string& group, bool is_operator = true) {
    v1::AlterConfigsRequest request;
    request.set_name(group);
    (*request.mutable_set())["consumer.session.timeout.ms"] = "1m";
    const auto change = AlterGroupConfigs(harness.core.speculative(), request, harness.now,
                                          /*check_write=*/nullptr, is_operator);
    if (change.ok()) harness.Append(change->batches);
    return ErrorCodeOf(change.status());
  };
  for (size_t i = 0; i < kMaxGroupsWithSettings; ++i) {
    ASSERT_EQ(set(std::to_string(i), /*is_operator=*/false),
              i < 9000 ? v1::NONE : v1::POLICY_VIOLATION);
    ASSERT_EQ(set(std::to_string(i)), v1::NONE);
  }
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

TEST(GroupChangesTest, ChecksTheSettingsOfShareGroups) {
  const auto set = [](const std::string& key, const std::string& value,
                      FeatureLevel level = kShareLevel) {
    CoreHarness harness(level);
    v1::AlterConfigsRequest request;
    request.set_name("g");
    (*request.mutable_set())[key] = value;
    const CheckWrite check_write = [](const std::string& topic) {
      return topic == "foreign" ? MakeError(v1::TOPIC_AUTHORIZATION_FAILED, "denied")
                                : absl::OkStatus();
    };
    return ErrorCodeOf(
        AlterGroupConfigs(harness.core.speculative(), request, harness.now, check_write).status());
  };
  EXPECT_EQ(set(kDeadLetterTopic, "own"), v1::NONE);
  EXPECT_NE(set(kDeadLetterTopic, "own", kSettingsLevel), v1::NONE);
  EXPECT_EQ(set(kDeadLetterTopic, "foreign"), v1::TOPIC_AUTHORIZATION_FAILED);
  EXPECT_EQ(set(kDeadLetterTopic, "__consumer_offsets"), v1::INVALID_CONFIG);
  for (const char* age : {"", "P", "PT", "P1H", "PT-1S", "PTNANS", "PT1S1H", "2h"})
    EXPECT_EQ(set("share.auto.offset.reset", std::string("by_duration:") + age), v1::INVALID_CONFIG)
        << age;
  EXPECT_EQ(
      ResolveShareGroupConfig({{"share.auto.offset.reset", "by_duration:P1DT2H3M4.5S"}}).start->age,
      Duration::Milliseconds(93'784'500));
}

TEST(GroupChangesTest, TheSettingsOfAllGroupsMustFitIntoTheBackup) {
  CoreHarness harness(kShareLevel);
  v1::AlterConfigsRequest request;
  for (const SettingDefinition& each : GroupSettings().definitions())
    (*request.mutable_set())[each.key] = *each.default_value;
  absl::Status status;
  for (int i = 0; status.ok(); ++i) {
    request.set_name(std::string(240, 'g') + std::to_string(i));
    const auto change = AlterGroupConfigs(harness.core.speculative(), request, harness.now,
                                          /*check_write=*/nullptr, /*is_operator=*/false);
    if ((status = change.status()).ok()) harness.Append(change->batches);
  }
  EXPECT_THAT(Describe(status), testing::HasSubstr("4 MiB"));
}

}  // namespace
}  // namespace conclave::controller
