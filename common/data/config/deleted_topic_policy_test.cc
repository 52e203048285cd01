#include "common/data/config/deleted_topic_policy.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/data/config/cluster_settings.h"

namespace conclave {
namespace {

TEST(DeletedTopicPolicyTest, TheDefaultIsOneHour) {
  EXPECT_EQ(DeletedTopicPolicy::Of({}).retention, Duration::Seconds(3600));
  EXPECT_EQ(ClusterSettings().Find(kDeletedTopicRetentionKey)->default_value, "3600000");
}

TEST(DeletedTopicPolicyTest, ReadsEachSetting) {
  SettingMap cluster;
  for (const SettingDefinition& definition : DeletedTopicPolicy::Definitions())
    cluster[definition.key] = "7";
  const DeletedTopicPolicy policy = DeletedTopicPolicy::Of(cluster);
  EXPECT_EQ(policy.retention, Duration::Milliseconds(7));
  EXPECT_EQ(policy.free_bytes_min, 7u);
  EXPECT_EQ(policy.kept_partitions, 7u);
}

TEST(DeletedTopicPolicyTest, AnInvalidValuePurgesNothingEarly) {
  for (const char* value : {"-1", "soon", ""})
    EXPECT_EQ(DeletedTopicPolicy::Of({{kDeletedTopicRetentionKey, value}}).retention,
              Duration::Seconds(3600));
}

}  // namespace
}  // namespace conclave
