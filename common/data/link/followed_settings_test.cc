#include "common/data/link/followed_settings.h"

#include "common/base/error/error.h"
#include "gmock/gmock.h"

namespace conclave {
namespace {

TEST(FollowedSettingsTest, TranslatesKafkasValuesAndLeavesDurabilityAlone) {
  const auto followed =
      FollowSettings({{"cleanup.policy", ""},
                      {"retention.ms", "5"},
                      {"segment.bytes", "14"},
                      {"min.insync.replicas", "1"},
                      {"unclean.leader.election.enable", "true"},
                      {"message.timestamp.difference.max.ms", "9223372036854775807"}});
  EXPECT_EQ(followed->refused, (ConfigMap{{"segment.bytes", "14"}}));
  EXPECT_EQ(MissingSettings(followed->values, {}, {}),
            (ConfigMap{{"cleanup.policy", "delete"},
                       {"retention.ms", "-1"},
                       {"retention.bytes", "-1"},
                       {"message.timestamp.after.max.ms", "-1"}}));
  EXPECT_EQ(MissingSettings(followed->values, followed->values, followed->values), ConfigMap());
}

TEST(FollowedSettingsTest, ATopicWithUnknownRetentionIsNotCopied) {
  EXPECT_EQ(ErrorCodeOf(
                FollowSettings({{"cleanup.policy", "delete"}, {"retention.bytes", "-1"}}).status()),
            v1::INVALID_CONFIG);
}

}  // namespace
}  // namespace conclave
