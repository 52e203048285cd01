#include "controller/settings/cluster_changes.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/base/error/error.h"
#include "controller/core/base/batch_builder.h"
#include "controller/core/base/config_changes.h"
#include "controller/core/core_harness.h"
#include "controller/core/invariants.h"
#include "controller/settings/expiry_settings.h"
#include "controller/settings/setting_health.h"

namespace conclave::controller {
namespace {

class ClusterChangesTest : public ::testing::Test, protected CoreHarness {
 protected:
  explicit ClusterChangesTest(FeatureLevel level = kSettingsLevel) : CoreHarness(level) {
    for (int id = 1; id <= 3; ++id) Start(id);
  }

  // An empty value unsets the key.
  absl::StatusOr<v1::AlterConfigsResponse> Alter(const ConfigMap& changes,
                                                 const std::string& name = "",
                                                 bool allow_deletion = false) {
    v1::AlterConfigsRequest request;
    request.set_name(name);
    request.set_allow_deletion(allow_deletion);
    for (const auto& [key, value] : changes) {
      if (value.empty()) request.add_unset(key);
      if (!value.empty()) (*request.mutable_set())[key] = value;
    }
    const auto change =
        AlterBrokerConfigs(core.speculative(), core.reports(), request, now, files_);
    if (!change.ok()) return change.status();
    Append(change->batches);
    Commit();
    EXPECT_EQ(CheckImage(core.committed()), absl::OkStatus());
    return change->response;
  }
  v1::ErrorCode CodeOf(const ConfigMap& changes, const std::string& name = "") {
    return ErrorCodeOf(Alter(changes, name).status());
  }
  const ConfigMap& Configs(TopicId topic) const {
    return core.committed().FindTopicById(topic)->configs;
  }
  v1::CreateTopicResult CreateWithDefaults(const std::string& name,
                                           Requester requester = Requester::kUser) {
    v1::CreateTopicsRequest request;
    request.add_topics()->set_name(name);
    const auto response = Do(core.CreateTopics(request, requester, now));
    Commit();
    return response.topics(0);
  }
  void Kill(int broker) {
    Break(broker);
    Wait(300);
    Tick();
  }
  void SetRetentionInFile(int broker, const std::string& minutes) {
    v1::DescribeBrokerResponse answer;
    answer.set_broker_id(broker);
    v1::BrokerSetting& setting = *answer.add_settings();
    setting.set_key("offsets.retention.minutes");
    setting.set_value(minutes);
    setting.set_is_given(true);
    files_.insert_or_assign(BrokerId(broker), answer);
  }

  BrokerAnswers files_;
};

TEST_F(ClusterChangesTest, ADefaultReachesOldAndNewTopicsButNotInternalOnes) {
  const TopicId old = Create("old", {{1}});
  const TopicId own = Create("own", {{1}}, {{"retention.ms", "5"}});
  ASSERT_EQ(CodeOf({{"log.retention.ms", "30d"},
                    {"default.replication.factor", "2"},
                    {"num.partitions", "4"}}),
            v1::NONE);
  EXPECT_EQ(Configs(old).at("retention.ms"), "2592000000");
  EXPECT_EQ(Configs(own).at("retention.ms"), "5");
  const v1::CreateTopicResult fresh = CreateWithDefaults("new");
  EXPECT_EQ(fresh.partitions(), 4);
  EXPECT_EQ(fresh.replication_factor(), 2);
  EXPECT_EQ(core.committed().FindTopic("new")->configs, Configs(old));
  EXPECT_EQ(CreateWithDefaults("__consumer_offsets", Requester::kCluster).replication_factor(), 3);
  ASSERT_EQ(CodeOf({{"message.max.bytes", "10"}}), v1::NONE);
  EXPECT_TRUE(core.committed().FindTopic("__consumer_offsets")->configs.empty());
  const auto restored =
      MetadataImage::FromProto(core.committed().ToProto(), core.committed().position());
  EXPECT_TRUE(*restored == core.committed());
}

TEST_F(ClusterChangesTest, AChangeThatDeletesRecordsNeedsAConsentAndListsTheTopics) {
  Create("b", {{1}});
  Create("a", {{1}});
  Create("own", {{1}}, {{"retention.ms", "-1"}});
  Create("table", {{1}}, {{"cleanup.policy", "compact"}});
  ASSERT_EQ(CodeOf({{"log.retention.ms", "30d"}}), v1::NONE);
  for (const ConfigMap& change : {ConfigMap{{"log.retention.ms", "29d"}},
                                  {{"log.retention.ms", ""}},
                                  {{"log.cleanup.policy", "compact"}}})
    EXPECT_EQ(CauseOf(Alter(change).status()), v1::Error::DELETION_NOT_ALLOWED);
  const auto allowed = Alter({{"log.retention.ms", ""}}, "", true);
  ASSERT_EQ(allowed->deletions_size(), 2);
  EXPECT_EQ(allowed->deletions(0).topic(), "a");
  EXPECT_THAT(allowed->deletions(1).effect(), testing::HasSubstr("older than 7d"));
}

TEST_F(ClusterChangesTest, ResettingUnnamedSettingsNeverDeletesRecords) {
  Create("t", {{1}});
  ASSERT_EQ(CodeOf({{"log.retention.ms", "30d"}}), v1::NONE);
  v1::AlterConfigsRequest request;
  request.set_resets_others(true);
  request.set_allow_deletion(true);
  (*request.mutable_set())["log.cleaner.threads"] = "2";
  EXPECT_EQ(
      ErrorCodeOf(AlterBrokerConfigs(core.speculative(), core.reports(), request, now).status()),
      v1::POLICY_VIOLATION);
  (*request.mutable_set())["log.retention.ms"] = "20d";
  EXPECT_TRUE(AlterBrokerConfigs(core.speculative(), core.reports(), request, now).ok());
}

TEST_F(ClusterChangesTest, ATopicThatFallsBackToAShorterDefaultNeedsAConsent) {
  ASSERT_EQ(CodeOf({{"log.retention.ms", "1h"}}), v1::NONE);
  Create("t", {{1}}, {{"retention.ms", "1d"}});
  v1::AlterConfigsRequest request;
  request.set_resource(v1::CONFIG_RESOURCE_TOPIC);
  request.set_name("t");
  request.add_unset("retention.ms");
  EXPECT_EQ(CauseOf(core.AlterConfigs(request, now).status()), v1::Error::DELETION_NOT_ALLOWED);
}

TEST_F(ClusterChangesTest, ANewMinimumIsInTheLastBatchOfItsChange) {
  for (const char* name : {"a", "b", "c", "d"})
    Create(name, std::vector<std::vector<int>>(10'000, {1, 2}));
  Kill(2);
  v1::AlterConfigsRequest request;
  (*request.mutable_set())["min.insync.replicas"] = "1";
  (*request.mutable_set())["log.level"] = "debug";
  const Batches batches =
      AlterBrokerConfigs(core.speculative(), core.reports(), request, now).value().batches;
  ASSERT_GT(batches.size(), 1u);
  Append({batches.begin(), batches.end() - 1});
  EXPECT_TRUE(core.speculative().ClusterConfigs().empty());
  Append({batches.back()});
  EXPECT_EQ(core.speculative().ClusterConfigs().size(), 2u);
  EXPECT_EQ(CheckImage(core.speculative()), absl::OkStatus());
}

TEST_F(ClusterChangesTest, TheErrorNamesTheFirstWrongKeyInAlphabeticalOrder) {
  ConfigMap changes;
  for (char letter = 'a'; letter <= 'z'; ++letter) changes[std::string("wrong.") + letter] = "1";
  EXPECT_THAT(Describe(Alter(changes).status()), testing::HasSubstr("wrong.a"));
}

TEST_F(ClusterChangesTest, AnEarlierPurgeOfDeletedTopicsNeedsAConsent) {
  Create("t", {{1}});
  ASSERT_EQ(CodeOf({{"deleted.topic.retention.ms", "30m"}}), v1::NONE);
  v1::DeleteTopicsRequest request;
  request.add_names("t");
  Do(core.DeleteTopics(request, Requester::kUser, now));
  EXPECT_EQ(CodeOf({{"deleted.topic.retention.ms", "2h"}}), v1::NONE);
  EXPECT_EQ(CodeOf({{"deleted.topic.retention.ms", ""}}), v1::POLICY_VIOLATION);
  EXPECT_EQ(CodeOf({{"deleted.topic.free.bytes.min", "2GiB"}}), v1::POLICY_VIOLATION);
  EXPECT_EQ(CodeOf({{"deleted.topic.partitions.kept", "1"}}), v1::POLICY_VIOLATION);
}

TEST_F(ClusterChangesTest, AShorterRetentionOfOffsetsNeedsAConsent) {
  CreateWithDefaults("__consumer_offsets", Requester::kCluster);
  const std::string key = "offsets.retention.minutes";
  for (const int broker : {1, 2}) SetRetentionInFile(broker, "1");
  // At first, the controller does not know the configuration file of broker 3.
  EXPECT_EQ(CodeOf({{"num.partitions", "2"}}), v1::NONE);
  EXPECT_EQ(CodeOf({{key, "30d"}}), v1::POLICY_VIOLATION);
  SetRetentionInFile(3, "525600");
  EXPECT_EQ(CodeOf({{key, "30d"}}), v1::POLICY_VIOLATION);
  SetRetentionInFile(3, "1");
  EXPECT_EQ(CodeOf({{key, "7d"}}), v1::NONE);
  EXPECT_EQ(CodeOf({{key, "6d"}}), v1::POLICY_VIOLATION);
  EXPECT_EQ(CodeOf({{key, ""}}), v1::POLICY_VIOLATION);
  for (const int broker : {1, 2, 3}) SetRetentionInFile(broker, "525600");
  EXPECT_EQ(CodeOf({{key, ""}}), v1::NONE);
}

TEST_F(ClusterChangesTest, AllBrokersNeedTheSameRetentionOfOffsets) {
  const std::string key = "offsets.retention.minutes";
  EXPECT_EQ(CodeOf({{key, "365d"}}, "1"), v1::INVALID_CONFIG);
  EXPECT_EQ(CodeOf({{"producer.id.expiration.ms", "1h"}}, "1"), v1::INVALID_CONFIG);
  SetRetentionInFile(1, "525600");
  EXPECT_EQ(FindUnequalExpiry(core.committed(), files_).size(), 1u) << "a new broker lacks it";
  SetRetentionInFile(1, "100");
  EXPECT_TRUE(FindUnequalExpiry(core.committed(), files_).empty());
  SetRetentionInFile(2, "20");
  const auto findings = FindUnequalExpiry(core.committed(), files_);
  ASSERT_EQ(findings.size(), 1u);
  EXPECT_EQ(findings[0].next_step(), "Run 'conclave config set offsets.retention.minutes=100'");
  ASSERT_EQ(CodeOf({{key, "100"}}), v1::NONE);
  EXPECT_TRUE(FindUnequalExpiry(core.committed(), files_).empty());
}

TEST_F(ClusterChangesTest, AnOldRetentionOfOneBrokerStaysUntilTheClusterHasIt) {
  CreateWithDefaults("__consumer_offsets", Requester::kCluster);
  const std::string key = "offsets.retention.minutes";
  for (const int broker : {1, 2, 3}) SetRetentionInFile(broker, "1");
  BatchBuilder builder(now.wall);
  builder.Add(ConfigRecords(v1::CONFIG_RESOURCE_BROKER, "1", {}, {{key, "100"}}).front());
  Append(builder.Take());
  Commit();
  EXPECT_EQ(CodeOf({{key, ""}}, "1"), v1::POLICY_VIOLATION);
  EXPECT_EQ(CodeOf({{key, "100"}}), v1::NONE);
  EXPECT_EQ(FindUnequalExpiry(core.committed(), files_).size(), 1u);
  EXPECT_EQ(CodeOf({{key, ""}}, "1"), v1::NONE);
  EXPECT_TRUE(FindUnequalExpiry(core.committed(), files_).empty());
}

TEST_F(ClusterChangesTest, ANewMinimumClearsTheElr) {
  const TopicId topic = Create("t", {{1, 2}});
  Kill(2);
  ASSERT_FALSE(P(topic, 0).elr.empty());
  ASSERT_EQ(CodeOf({{"min.insync.replicas", "1"}}), v1::NONE);
  EXPECT_TRUE(P(topic, 0).elr.empty());
}

TEST_F(ClusterChangesTest, TheFlushPolicyReachesOldAndNewPartitions) {
  const TopicId old = Create("old", {{1, 2}});
  ASSERT_EQ(CodeOf({{"log.flush.policy", "replicated"}}), v1::NONE);
  EXPECT_EQ(P(old, 0).flush_policy, v1::FLUSH_POLICY_REPLICATED);
  EXPECT_EQ(P(Create("new", {{1, 2}}), 0).flush_policy, v1::FLUSH_POLICY_REPLICATED);
}

TEST_F(ClusterChangesTest, EachSettingHasItsPlace) {
  EXPECT_EQ(CodeOf({{"log.retention.ms", "30d"}}, "1"), v1::INVALID_CONFIG);
  EXPECT_EQ(CodeOf({{"balance.settle.ms", "1s"}}, "1"), v1::INVALID_CONFIG);
  EXPECT_EQ(CodeOf({{"leader.replication.throttled.rate", "5"}}), v1::INVALID_CONFIG);
  EXPECT_EQ(CodeOf({{"leader.replication.throttled.rate", "0"}}, "1"), v1::INVALID_CONFIG);
  EXPECT_EQ(CodeOf({{"rack", "a"}}, "1"), v1::INVALID_CONFIG);
  for (const char* unknown : {"9", "01", "x"})
    EXPECT_EQ(CodeOf({{"log.level", "debug"}}, unknown), v1::INVALID_REQUEST);
  EXPECT_EQ(CodeOf({{"log.level", ""}}, "9"), v1::NONE);
  EXPECT_TRUE(core.committed().broker_configs().empty());
}

TEST_F(ClusterChangesTest, TheSettingsOfABrokerEndWithItsRegistration) {
  ASSERT_EQ(CodeOf({{"log.level", "debug"}}, "3"), v1::NONE);
  ASSERT_EQ(CodeOf({{"default.replication.factor", "3"}}), v1::NONE);
  EXPECT_TRUE(FindSettingProblems(core.committed()).empty());
  Kill(3);
  Do(core.UnregisterBroker(BrokerId(3), now));
  Commit();
  EXPECT_TRUE(core.committed().ConfigsOf(BrokerId(3)).empty());
  EXPECT_EQ(FindSettingProblems(core.committed()).size(), 1u);
  EXPECT_THAT(CreateWithDefaults("t").error().message(),
              testing::HasSubstr("default.replication.factor 3"));
}

class OldClusterChangesTest : public ClusterChangesTest {
 protected:
  OldClusterChangesTest() : ClusterChangesTest(kBalanceLevel) {}
};

TEST_F(OldClusterChangesTest, OnlyThrottlesWorkBeforeTheUpgrade) {
  EXPECT_EQ(CodeOf({{"log.retention.ms", "30d"}}), v1::UNSUPPORTED_VERSION);
  EXPECT_EQ(CodeOf({{"log.level", "debug"}}, "1"), v1::UNSUPPORTED_VERSION);
  EXPECT_EQ(CodeOf({{"leader.replication.throttled.rate", "5"}}, "1"), v1::NONE);
}

}  // namespace
}  // namespace conclave::controller
