#include <gtest/gtest.h>

#include "common/base/error/error.h"
#include "controller/core/core_harness.h"
#include "controller/core/health/describe.h"
#include "controller/core/topics/creation_limits.h"

namespace conclave::controller {
namespace {

class TopicsTest : public ::testing::Test, protected CoreHarness {
 protected:
  explicit TopicsTest(FeatureLevel level = kFirstLevel) : CoreHarness(level) {}
  void SetUp() override {
    for (int broker : {1, 2, 3}) Start(broker);
  }

  static v1::NewTopic Named(const std::string& name) {
    v1::NewTopic topic;
    topic.set_name(name);
    return topic;
  }
  static v1::NewTopic WithCounts(const std::string& name, int32_t partitions, int32_t replicas) {
    v1::NewTopic topic = Named(name);
    topic.set_partitions(partitions);
    topic.set_replication_factor(replicas);
    return topic;
  }

  v1::CreateTopicsResponse Send(const std::vector<v1::NewTopic>& topics,
                                Requester requester = Requester::kUser) {
    v1::CreateTopicsRequest request;
    for (const auto& topic : topics) *request.add_topics() = topic;
    auto response = Do(core.CreateTopics(request, requester, now));
    Commit();
    return response;
  }

  // Refused topics must not change the metadata.
  v1::ErrorCode CodeOf(const v1::NewTopic& topic, Requester requester = Requester::kUser) {
    const size_t before = log.size();
    const auto response = Send({topic}, requester);
    const v1::CreateTopicResult& result = response.topics(0);
    EXPECT_EQ(result.name(), topic.name());
    if (result.error().code() != v1::NONE) {
      EXPECT_EQ(log.size(), before);
      EXPECT_EQ(result.topic_id(), "");
      EXPECT_FALSE(result.error().message().empty());
    }
    return result.error().code();
  }

  v1::ErrorCode Alter(const std::string& name, const std::map<std::string, std::string>& set,
                      const std::vector<std::string>& unset = {}) {
    v1::AlterConfigsRequest request;
    request.set_resource(v1::CONFIG_RESOURCE_TOPIC);
    request.set_name(name);
    for (const auto& [key, value] : set) (*request.mutable_set())[key] = value;
    for (const auto& key : unset) request.add_unset(key);
    request.set_allow_deletion(true);
    const auto change = core.AlterConfigs(request, now);
    if (!change.ok()) return ErrorCodeOf(change.status());
    Append(change->batches);
    Commit();
    return v1::NONE;
  }

  // Refused requests must not change the metadata.
  v1::ErrorCode Grow(const std::string& name, int32_t partitions, bool validate_only = false) {
    v1::CreatePartitionsRequest request;
    request.set_topic(name);
    request.set_partitions(partitions);
    request.set_validate_only(validate_only);
    const auto change = core.CreatePartitions(request, now);
    if (!change.ok()) return ErrorCodeOf(change.status());
    EXPECT_EQ(change->response.partitions(), partitions);
    Append(change->batches);
    Commit();
    return v1::NONE;
  }

  const ConfigMap& ConfigsOf(const std::string& name) {
    return core.committed().FindTopic(name)->configs;
  }
};

TEST_F(TopicsTest, TheLimitOfASettingGrowsWithThePartitions) {
  const std::string key = "leader.replication.throttled.replicas";
  const std::string value(300, '1');
  v1::NewTopic topic = Named("t");
  (*topic.mutable_configs())[key] = value;
  EXPECT_EQ(CodeOf(topic), v1::INVALID_CONFIG);
  Send({Named("t")});
  EXPECT_EQ(Alter("t", {{key, value}}, {}), v1::INVALID_CONFIG);
  EXPECT_EQ(Grow("t", 3), v1::NONE);
  EXPECT_EQ(Alter("t", {{key, value}}, {}), v1::NONE);
}

TEST_F(TopicsTest, ThePartitionsOfATopicHaveAtMostFiveDigits) {
  Send({WithCounts("t", 1, 1)});
  for (int count = 10'000; count <= 100'000; count += 10'000) ASSERT_EQ(Grow("t", count), v1::NONE);
  EXPECT_EQ(Grow("t", 100'001), v1::INVALID_PARTITIONS);
}

TEST_F(TopicsTest, DefaultsAreOnePartitionAndThreeReplicas) {
  const auto result = Send({Named("t")}).topics(0);
  EXPECT_EQ(result.partitions(), 1);
  EXPECT_EQ(result.replication_factor(), 3);
  const TopicId id = *TopicId::FromBytes(result.topic_id());
  EXPECT_EQ(core.committed().FindTopic("t")->id, id);
  EXPECT_EQ(P(id).isr.size(), 3u);
  EXPECT_EQ(P(id).leader, P(id).replicas[0].broker);
  EXPECT_EQ(P(id).leader_epoch, LeaderEpoch(0));
  EXPECT_EQ(P(id).partition_epoch, PartitionEpoch(0));
}

TEST_F(TopicsTest, TheDefaultIsLimitedByTheNumberOfRegisteredBrokers) {
  Break(3);
  Wait(200);
  Tick();
  Do(core.UnregisterBroker(BrokerId(3), now));
  Commit();
  EXPECT_EQ(Send({Named("t")}).topics(0).replication_factor(), 2);
}

TEST_F(TopicsTest, R38TopicNamesAreChecked) {
  for (const std::string& name :
       {std::string(), std::string("."), std::string(".."), std::string(250, 'x'),
        std::string("a/b"), std::string("a\0b", 3), std::string("größe"),
        std::string("__consumer_offsets"), std::string("_.consumer.offsets")}) {
    EXPECT_EQ(CodeOf(Named(name)), v1::INVALID_TOPIC) << name;
  }
  EXPECT_EQ(CodeOf(Named(std::string(249, 'x'))), v1::NONE);
  EXPECT_EQ(CodeOf(Named("a.b")), v1::NONE);
  EXPECT_EQ(CodeOf(Named("a_b")), v1::INVALID_TOPIC);
  EXPECT_EQ(CodeOf(Named("a.b")), v1::TOPIC_ALREADY_EXISTS);
  EXPECT_EQ(CodeOf(Named("__consumer_offsets"), Requester::kCluster), v1::NONE);
  EXPECT_EQ(CodeOf(Named("__consumer_offsets"), Requester::kCluster), v1::TOPIC_ALREADY_EXISTS);
}

TEST_F(TopicsTest, R38TheErrorForCollidingNamesInOneRequestContainsBoth) {
  const auto response = Send({Named("x.y"), Named("x_y")});
  EXPECT_EQ(response.topics(0).error().code(), v1::NONE);
  EXPECT_EQ(response.topics(1).error().code(), v1::INVALID_TOPIC);
  EXPECT_NE(response.topics(1).error().message().find("x_y collides with topic x.y of the same"),
            std::string::npos)
      << response.topics(1).error().message();
}

TEST_F(TopicsTest, R38PartitionCountsAreChecked) {
  EXPECT_EQ(CodeOf(WithCounts("t", 0, 1)), v1::INVALID_PARTITIONS);
  EXPECT_EQ(CodeOf(WithCounts("t", -1, 1)), v1::INVALID_PARTITIONS);
  EXPECT_EQ(CodeOf(WithCounts("t", INT32_MAX, 1)), v1::INVALID_PARTITIONS);
  EXPECT_EQ(CodeOf(WithCounts("t", kMaxPartitionsPerRequest + 1, 1)), v1::INVALID_PARTITIONS);
  EXPECT_EQ(CodeOf(WithCounts("t", kMaxPartitionsPerRequest, 3)), v1::NONE);
}

TEST_F(TopicsTest, R38ReplicationFactorsAreChecked) {
  EXPECT_EQ(CodeOf(WithCounts("t", 1, 0)), v1::INVALID_REPLICATION_FACTOR);
  EXPECT_EQ(CodeOf(WithCounts("t", 1, -1)), v1::INVALID_REPLICATION_FACTOR);
  EXPECT_EQ(CodeOf(WithCounts("t", 1, 4)), v1::INVALID_REPLICATION_FACTOR);
  EXPECT_EQ(CodeOf(WithCounts("t", 1, INT32_MAX)), v1::INVALID_REPLICATION_FACTOR);
  EXPECT_EQ(CodeOf(WithCounts("t", 1, 3)), v1::NONE);
  for (int broker : {1, 2, 3}) {
    Break(broker);
    Wait(1000);
    Tick();
  }
  EXPECT_EQ(CodeOf(Named("u")), v1::INVALID_REPLICATION_FACTOR);
}

TEST_F(TopicsTest, AddedPartitionsAreBalancedWithTheExistingOnes) {
  v1::NewTopic topic = WithCounts("t", 2, 2);
  (*topic.mutable_configs())["flush.policy"] = "replicated";
  Send({topic});
  const auto before = core.committed().FindTopic("t")->partitions;
  EXPECT_EQ(Grow("t", 6, /*validate_only=*/true), v1::NONE);
  EXPECT_EQ(core.committed().FindTopic("t")->partitions, before);
  EXPECT_EQ(Grow("t", 6), v1::NONE);
  const auto& after = core.committed().FindTopic("t")->partitions;
  ASSERT_EQ(after.size(), 6u);
  EXPECT_EQ(after[0], before[0]);
  EXPECT_EQ(after[1], before[1]);
  std::map<BrokerId, int> leaders;
  for (const Partition& partition : after) {
    EXPECT_EQ(partition.replicas.size(), 2u);
    EXPECT_EQ(partition.isr.size(), 2u);
    EXPECT_EQ(partition.flush_policy, v1::FLUSH_POLICY_REPLICATED);
    ++leaders[partition.leader];
  }
  // The whole topic must be balanced, not only the new partitions.
  for (const int broker : {1, 2, 3}) EXPECT_EQ(leaders[BrokerId(broker)], 2);
}

TEST_F(TopicsTest, ARepeatedRequestForMorePartitionsAddsNone) {
  Send({WithCounts("t", 2, 3)});
  EXPECT_EQ(Grow("t", 4), v1::NONE);
  const size_t batches = log.size();
  EXPECT_EQ(Grow("t", 4), v1::NONE);
  EXPECT_EQ(log.size(), batches);
}

TEST_F(TopicsTest, InvalidRequestsForMorePartitionsAreRefused) {
  Send({WithCounts("t", 4, 3)});
  Send({Named("__consumer_offsets")}, Requester::kCluster);
  const size_t batches = log.size();
  EXPECT_EQ(Grow("none", 4), v1::UNKNOWN_TOPIC_OR_PARTITION);
  EXPECT_EQ(Grow("__consumer_offsets", 4), v1::INVALID_TOPIC);
  for (const int32_t count : {3, 0, -1, 4 + kMaxPartitionsPerRequest + 1, INT32_MAX}) {
    EXPECT_EQ(Grow("t", count), v1::INVALID_PARTITIONS) << count;
  }
  Wait(10'000);
  Tick();
  const size_t fenced = log.size();
  EXPECT_GT(fenced, batches);
  EXPECT_EQ(Grow("t", 5), v1::INVALID_REPLICATION_FACTOR);
  EXPECT_EQ(log.size(), fenced);
}

TEST_F(TopicsTest, TheClusterHasAMaximumNumberOfPartitions) {
  for (int i = 0; i < 20; ++i) {
    ASSERT_EQ(CodeOf(WithCounts("t" + std::to_string(i), kMaxPartitionsPerRequest, 1)), v1::NONE);
  }
  EXPECT_EQ(core.committed().partition_count(), kMaxPartitionsPerCluster);
  EXPECT_EQ(CodeOf(WithCounts("more", 1, 1)), v1::INVALID_PARTITIONS);
}

class TopicsWithUndeleteTest : public TopicsTest {
 protected:
  TopicsWithUndeleteTest() : TopicsTest(kUndeleteLevel) {}
};

TEST_F(TopicsWithUndeleteTest, AFullClusterRefusesNewPartitionsAndKeepsItsDeletedTopics) {
  Send({WithCounts("payments", 1, 1)});
  v1::DeleteTopicsRequest deletion;
  deletion.add_names("payments");
  Do(core.DeleteTopics(deletion, Requester::kUser, now));
  Commit();
  for (int i = 0; i < 19; ++i) {
    ASSERT_EQ(CodeOf(WithCounts("t" + std::to_string(i), kMaxPartitionsPerRequest, 1)), v1::NONE);
  }
  const v1::Error error = Send({WithCounts("last", kMaxPartitionsPerRequest, 1)}).topics(0).error();
  EXPECT_EQ(error.code(), v1::INVALID_PARTITIONS);
  EXPECT_NE(error.message().find("including 1 of deleted topics"), std::string::npos);
  EXPECT_NE(error.message().find("--purge --id ID"), std::string::npos);
  ASSERT_EQ(CodeOf(WithCounts("last", kMaxPartitionsPerRequest - 1, 1)), v1::NONE);
  EXPECT_EQ(Grow("last", kMaxPartitionsPerRequest), v1::INVALID_PARTITIONS);

  v1::UndeleteTopicRequest undeletion;
  undeletion.set_name("payments");
  EXPECT_EQ(core.UndeleteTopic(undeletion, now).status(), absl::OkStatus());
}

TEST_F(TopicsTest, AssignmentsAreChecked) {
  const auto assigned = [](const std::vector<std::vector<int>>& assignments) {
    v1::NewTopic topic = Named("t");
    for (const auto& brokers : assignments) {
      auto& assignment = *topic.add_assignments();
      for (int broker : brokers) assignment.add_broker_ids(broker);
    }
    return topic;
  };
  EXPECT_EQ(CodeOf(assigned({{}})), v1::INVALID_REPLICA_ASSIGNMENT);
  EXPECT_EQ(CodeOf(assigned({{1, 1}})), v1::INVALID_REPLICA_ASSIGNMENT);
  EXPECT_EQ(CodeOf(assigned({{1, 9}})), v1::INVALID_REPLICA_ASSIGNMENT);
  EXPECT_EQ(CodeOf(assigned({{1, 2}, {1}})), v1::INVALID_REPLICA_ASSIGNMENT);
  v1::NewTopic both = assigned({{1}});
  both.set_partitions(1);
  EXPECT_EQ(CodeOf(both), v1::INVALID_REQUEST);
  Break(1);
  Wait(200);
  Tick();
  EXPECT_EQ(CodeOf(assigned({{1}})), v1::INVALID_REPLICA_ASSIGNMENT);
  const TopicId topic = Create("t", {{1, 2}});
  EXPECT_EQ(Show(topic), "2/0 [2]") << "only active brokers are in sync";
}

TEST_F(TopicsTest, SettingsAreChecked) {
  v1::NewTopic topic = Named("t");
  (*topic.mutable_configs())["retention.mss"] = "1";
  EXPECT_EQ(CodeOf(topic), v1::INVALID_CONFIG);
  topic.clear_configs();
  (*topic.mutable_configs())["flush.policy"] = "memory";
  EXPECT_EQ(CodeOf(topic), v1::INVALID_CONFIG);
  topic.clear_configs();
  (*topic.mutable_configs())["retention.ms"] = "0099";
  EXPECT_EQ(CodeOf(topic), v1::NONE);
  EXPECT_EQ(ConfigsOf("t"), (ConfigMap{{"retention.ms", "99"}}));
}

TEST_F(TopicsTest, EachTopicGetsItsOwnResultAndValidTopicsAreCreated) {
  const auto response = Send({Named("a"), Named("."), Named("b"), Named("b"), Named("c.d"),
                              Named("c_d"), WithCounts("e", 9000, 1), WithCounts("f", 1001, 1)});
  std::vector<v1::ErrorCode> codes;
  for (const auto& result : response.topics()) codes.push_back(result.error().code());
  EXPECT_EQ(codes, (std::vector<v1::ErrorCode>{v1::NONE, v1::INVALID_TOPIC, v1::INVALID_REQUEST,
                                               v1::INVALID_REQUEST, v1::NONE, v1::INVALID_TOPIC,
                                               v1::NONE, v1::INVALID_PARTITIONS}));
  EXPECT_EQ(core.committed().topics_including_deleted().size(), 3u);
}

TEST_F(TopicsTest, ValidateOnlyChangesNothing) {
  v1::CreateTopicsRequest request;
  *request.add_topics() = WithCounts("t", 4, 2);
  *request.add_topics() = Named(".");
  request.set_validate_only(true);
  const size_t before = log.size();
  const auto response = Do(core.CreateTopics(request, Requester::kUser, now));
  EXPECT_EQ(log.size(), before);
  EXPECT_EQ(response.topics(0).partitions(), 4);
  EXPECT_EQ(response.topics(0).topic_id(), "");
  EXPECT_EQ(response.topics(1).error().code(), v1::INVALID_TOPIC);
}

TEST_F(TopicsTest, ARepeatedCreationWithTheSameIdSucceeds) {
  v1::NewTopic topic = WithCounts("again", 2, 3);
  topic.set_topic_id(TopicId::FromRandom(7, 8).ToBytes());
  const auto first = Send({topic});
  const size_t before = log.size();
  EXPECT_EQ(Send({topic}).SerializeAsString(), first.SerializeAsString());
  EXPECT_EQ(log.size(), before);

  v1::NewTopic other = topic;
  other.set_topic_id(TopicId::FromRandom(9, 1).ToBytes());
  EXPECT_EQ(CodeOf(other), v1::TOPIC_ALREADY_EXISTS);
  other = topic;
  other.set_name("other");
  EXPECT_EQ(CodeOf(other), v1::INVALID_REQUEST);
  v1::NewTopic twin = Named("twin");
  twin.set_topic_id(TopicId::FromRandom(3, 3).ToBytes());
  v1::NewTopic sibling = Named("sibling");
  sibling.set_topic_id(twin.topic_id());
  const auto twins = Send({twin, sibling});
  for (const auto& result : twins.topics()) {
    EXPECT_EQ(result.error().code(), v1::INVALID_REQUEST);
  }
  for (const std::string& bad : {std::string("short"), std::string(16, '\0')}) {
    other = Named("bad");
    other.set_topic_id(bad);
    EXPECT_EQ(CodeOf(other), v1::INVALID_REQUEST);
  }
}

TEST_F(TopicsTest, AClientCannotChooseTheIdOfATopic) {
  v1::NewTopic topic = WithCounts("t", 1, 3);
  // For these bytes, the controller takes the first half of the id from the request.
  topic.set_topic_id(TopicId::FromRandom(7, 0).ToBytes());
  const std::string id = Send({topic}).topics(0).topic_id();
  EXPECT_EQ(id.substr(0, 8), topic.topic_id().substr(0, 8));
  EXPECT_NE(id, topic.topic_id());
}

TEST_F(TopicsTest, ALateRepeatedCreationDoesNotRecreateADeletedTopic) {
  v1::NewTopic topic = WithCounts("gone", 2, 3);
  topic.set_topic_id(TopicId::FromRandom(7, 8).ToBytes());
  Send({topic});
  v1::DeleteTopicsRequest request;
  request.add_names("gone");
  Do(core.DeleteTopics(request, Requester::kUser, now));
  // The same must hold before the deletion is committed.
  EXPECT_EQ(CodeOf(topic), v1::TOPIC_DELETED);
  Commit();
  EXPECT_EQ(CodeOf(topic), v1::TOPIC_DELETED);
  v1::NewTopic other = topic;
  other.set_name("other");
  EXPECT_EQ(CodeOf(other), v1::TOPIC_DELETED);
  EXPECT_FALSE(IsRetriable(v1::TOPIC_DELETED));
  EXPECT_TRUE(HasNoEffect(v1::TOPIC_DELETED));
  topic.set_topic_id(TopicId::FromRandom(7, 9).ToBytes());
  EXPECT_EQ(CodeOf(topic), v1::NONE);
}

TEST_F(TopicsTest, ARepeatedDeletionByIdDoesNotDeleteANewTopicOfTheSameName) {
  Create("t", {{1, 2, 3}});
  v1::DeleteTopicsRequest request;
  request.add_names("t");
  request.add_topic_ids(core.committed().FindTopic("t")->id.ToBytes());
  const auto code = [&] {
    const auto response = Do(core.DeleteTopics(request, Requester::kUser, now));
    Commit();
    return response.topics(0).error().code();
  };
  EXPECT_EQ(code(), v1::NONE);
  EXPECT_EQ(core.committed().FindTopic("t"), nullptr);
  EXPECT_EQ(code(), v1::NONE);
  Create("t", {{1, 2, 3}});
  EXPECT_EQ(code(), v1::NONE);
  EXPECT_NE(core.committed().FindTopic("t"), nullptr);
  // An unknown id, and an invalid one.
  for (const std::string& id : {TopicId::FromRandom(5, 5).ToBytes(), std::string("short")}) {
    request.set_topic_ids(0, id);
    EXPECT_EQ(code(), v1::UNKNOWN_TOPIC_OR_PARTITION);
  }
  request.add_topic_ids("");
  EXPECT_EQ(code(), v1::INVALID_REQUEST);
  EXPECT_NE(core.committed().FindTopic("t"), nullptr);
}

TEST_F(TopicsTest, DeletionIsOneBatchEvenIfABrokerIsDown) {
  Create("t", {{1, 2, 3}});
  Send({Named("__consumer_offsets")}, Requester::kCluster);
  Break(3);
  Wait(200);
  Tick();
  v1::DeleteTopicsRequest request;
  for (const char* name : {"t", "nope", "t", "__consumer_offsets"}) request.add_names(name);
  const size_t before = log.size();
  const auto response = Do(core.DeleteTopics(request, Requester::kUser, now));
  Commit();
  EXPECT_EQ(log.size(), before + 1);
  EXPECT_EQ(response.topics(0).error().code(), v1::NONE);
  EXPECT_EQ(response.topics(0).topic_id().size(), 16u);
  EXPECT_EQ(response.topics(1).error().code(), v1::UNKNOWN_TOPIC_OR_PARTITION);
  EXPECT_EQ(response.topics(2).error().code(), v1::INVALID_REQUEST);
  EXPECT_EQ(response.topics(3).error().code(), v1::INVALID_TOPIC);
  EXPECT_EQ(core.committed().FindTopic("t"), nullptr);
}

TEST_F(TopicsTest, AlterConfigsAppliesAllChangesOrNone) {
  Create("t", {{1}}, {{"retention.ms", "5"}});
  EXPECT_EQ(Alter("nope", {{"retention.ms", "1"}}), v1::UNKNOWN_TOPIC_OR_PARTITION);
  EXPECT_EQ(Alter("t", {{"retention.ms", "1"}, {"segment.bytes", "x"}}), v1::INVALID_CONFIG);
  EXPECT_EQ(Alter("t", {{"retention.ms", "1"}}, {"retention.ms"}), v1::INVALID_CONFIG);
  EXPECT_EQ(Alter("t", {}, {"retention.m"}), v1::INVALID_CONFIG);
  EXPECT_EQ(ConfigsOf("t"), (ConfigMap{{"retention.ms", "5"}}));
  EXPECT_EQ(Alter("t", {{"retention.bytes", "7"}}, {"retention.ms", "segment.ms"}), v1::NONE);
  EXPECT_EQ(ConfigsOf("t"), (ConfigMap{{"retention.bytes", "7"}}));
  const size_t before = log.size();
  EXPECT_EQ(Alter("t", {{"retention.bytes", "7"}}), v1::NONE);
  EXPECT_EQ(log.size(), before);
  v1::AlterConfigsRequest broker;
  broker.set_resource(v1::CONFIG_RESOURCE_BROKER);
  EXPECT_EQ(ErrorCodeOf(core.AlterConfigs(broker, now).status()), v1::INVALID_REQUEST);
}

// No setting of a user may make the cluster delete committed offsets.
TEST_F(TopicsTest, TheOffsetsTopicKeepsTheSettingsThatProtectCommittedOffsets) {
  v1::NewTopic topic = Named("__consumer_offsets");
  (*topic.mutable_configs())["retention.ms"] = "-1";
  Send({topic}, Requester::kCluster);
  const size_t before = log.size();
  EXPECT_EQ(Alter("__consumer_offsets", {{"retention.ms", "1000"}}), v1::INVALID_CONFIG);
  EXPECT_EQ(Alter("__consumer_offsets", {{"retention.bytes", "1"}}), v1::INVALID_CONFIG);
  EXPECT_EQ(Alter("__consumer_offsets", {{"unclean.leader.election.enable", "true"}}),
            v1::INVALID_CONFIG);
  EXPECT_EQ(Alter("__consumer_offsets", {}, {"retention.ms"}), v1::INVALID_CONFIG);
  EXPECT_EQ(Alter("__consumer_offsets", {{"segment.ms", "5"}, {"retention.ms", "1000"}}),
            v1::INVALID_CONFIG);
  EXPECT_EQ(log.size(), before);
  EXPECT_EQ(Alter("__consumer_offsets", {{"segment.ms", "5"}}), v1::NONE);
  EXPECT_EQ(ConfigsOf("__consumer_offsets"),
            (ConfigMap{{"retention.ms", "-1"}, {"segment.ms", "5"}}));
}

TEST_F(TopicsTest, DescribeReturnsTheProblemOfEachPartition) {
  Create("a", {{1, 2, 3}, {1, 2, 3}});
  Create("b", {{2, 3}}, {{"min.insync.replicas", "2"}});
  Create("c", {{3}});
  Create("d", {{1, 2}});
  Break(3);
  Wait(300);
  Tick();
  const auto response = DescribeTopics(core.committed(), {});
  const auto problem = [&response](int topic, int partition) {
    return response.topics(topic).partitions(partition).problem();
  };
  EXPECT_EQ(problem(0, 0), v1::HEALTH_PROBLEM_PARTITIONS_AT_MINIMUM);
  EXPECT_EQ(problem(0, 1), v1::HEALTH_PROBLEM_PARTITIONS_AT_MINIMUM);
  EXPECT_EQ(problem(1, 0), v1::HEALTH_PROBLEM_PARTITIONS_UNDER_MINIMUM);
  EXPECT_EQ(problem(2, 0), v1::HEALTH_PROBLEM_PARTITIONS_OFFLINE);
  EXPECT_EQ(problem(3, 0), v1::HEALTH_PROBLEM_UNSPECIFIED);
}

TEST_F(TopicsTest, DescribeReturnsTopicsAndBrokers) {
  Create("t", {{1, 2}}, {{"retention.ms", "5"}});
  v1::DescribeTopicsRequest request;
  request.add_names("t");
  request.add_names("nope");
  const auto topics = DescribeTopics(core.committed(), request);
  EXPECT_EQ(topics.topics(0).partitions(0).leader(), 1);
  EXPECT_EQ(topics.topics(0).partitions(0).replicas_size(), 2);
  EXPECT_FALSE(topics.topics(0).partitions(0).has_high_watermark());
  int own = 0;
  for (const auto& entry : topics.topics(0).configs()) {
    own += entry.origin() == v1::CONFIG_ORIGIN_TOPIC ? 1 : 0;
  }
  EXPECT_EQ(own, 1);
  EXPECT_EQ(topics.topics(1).error().code(), v1::UNKNOWN_TOPIC_OR_PARTITION);
  EXPECT_EQ(DescribeTopics(core.committed(), {}).topics_size(), 1);
  const auto cluster_response = DescribeCluster(core.committed());
  EXPECT_EQ(cluster_response.brokers_size(), 3);
  EXPECT_EQ(cluster_response.brokers(0).leads(), 1);
  EXPECT_EQ(cluster_response.brokers(0).state(), v1::BROKER_LIFECYCLE_ACTIVE);
  EXPECT_EQ(cluster_response.position().index(), log.size());
}

}  // namespace
}  // namespace conclave::controller
