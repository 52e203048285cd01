#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/base/error/error.h"
#include "common/data/metadata/offsets_topic.h"
#include "controller/core/base/deleted_topics.h"
#include "controller/core/core_harness.h"
#include "controller/core/health/describe.h"
#include "controller/core/health/stop_check.h"
#include "controller/core/invariants.h"
#include "controller/core/recovery/recovered_metadata.h"
#include "controller/core/topics/topic_purge.h"

namespace conclave::controller {
namespace {

using testing::HasSubstr;

class UndeleteTest : public ::testing::Test, protected CoreHarness {
 protected:
  explicit UndeleteTest(FeatureLevel level = kUndeleteLevel) : CoreHarness(level) {
    for (int broker : {1, 2, 3}) Start(broker);
  }
  ~UndeleteTest() override {
    EXPECT_TRUE(CheckImage(image()).ok());
    EXPECT_TRUE(MetadataImage::FromProto(image().ToProto(), image().position()).value() == image());
  }

  const MetadataImage& image() const { return core.committed(); }
  v1::DeleteTopicResult Delete(const std::string& name, bool purge = false, TopicId id = {}) {
    v1::DeleteTopicsRequest request;
    request.add_names(name);
    request.set_purge(purge);
    if (!id.IsNone()) request.add_topic_ids(id.ToBytes());
    const auto response = Do(core.DeleteTopics(request, Requester::kUser, now));
    Commit();
    WaitOnWallClock(1);
    return response.topics(0);
  }
  v1::ErrorCode Undelete(const std::string& name, const std::string& new_name = "", TopicId id = {},
                         bool allow_loss = false) {
    v1::UndeleteTopicRequest request;
    request.set_name(name);
    request.set_new_name(new_name);
    request.set_allow_loss(allow_loss);
    if (!id.IsNone()) request.set_topic_id(id.ToBytes());
    const auto change = core.UndeleteTopic(request, now);
    if (change.ok()) Append(change->batches);
    Commit();
    return ErrorCodeOf(change.status());
  }
  void Set(const std::string& key, const std::string& value) {
    v1::MetadataBatch batch;
    v1::ConfigRecord& record = *batch.add_records()->mutable_config();
    record.set_resource(v1::CONFIG_RESOURCE_BROKER);
    record.set_key(key);
    record.set_value(value);
    Append({batch});
    Commit();
  }
  void Fence(int broker) {
    Break(broker);
    Wait(1000);
    Tick();
  }
  void WaitOnWallClock(int64_t ms) {
    now.wall = WallTime::FromUnixMillis(now.wall.unix_millis() + ms);
  }
};

TEST_F(UndeleteTest, ATopicComesBackAsItWas) {
  const TopicId id = Create("t", {{1, 2}, {2, 3}}, {{"retention.ms", "5"}});
  const Topic before = *image().FindTopicIncludingDeleted(id);
  EXPECT_EQ(Delete("t").undeletable_for_ms(), 3'600'000);
  EXPECT_EQ(image().FindTopic("t"), nullptr);
  EXPECT_EQ(image().FindTopic("t~deleted"), nullptr);
  EXPECT_EQ(image().FindTopicById(id), nullptr);
  EXPECT_EQ(image().visible_partition_count(), 0u);
  EXPECT_EQ(DescribeTopics(image(), {}, core.reports()).topics_size(), 0);
  EXPECT_EQ(ListDeletedTopics(image()).topics(0).name(), "t");
  EXPECT_EQ(Undelete("t"), v1::NONE);
  EXPECT_EQ(*image().FindTopic("t"), before);
  EXPECT_EQ(image().visible_partition_count(), 2u);
}

TEST_F(UndeleteTest, RequestsWithAnIdCanBeRepeated) {
  const TopicId id = Create("t", {{1}});
  for (int i = 0; i < 2; ++i) EXPECT_GT(Delete("t", false, id).undeletable_for_ms(), 0);
  for (int i = 0; i < 2; ++i) EXPECT_EQ(Undelete("t", "u", id), v1::NONE);
  for (int i = 0; i < 2; ++i) EXPECT_FALSE(Delete("u", true, id).has_error());
  EXPECT_EQ(Undelete("u", "", id), v1::UNKNOWN_TOPIC_OR_PARTITION);
}

TEST_F(UndeleteTest, TheNewNameMustBeFreeAndAllowed) {
  const TopicId old = Create("a.b", {{1}});
  Delete("a.b");
  Create("a_b", {{1}});
  EXPECT_EQ(Undelete("a.b"), v1::TOPIC_ALREADY_EXISTS);
  EXPECT_EQ(Undelete("a.b", "__consumer_offsets"), v1::INVALID_TOPIC);
  EXPECT_EQ(Undelete("a.b", "../x"), v1::INVALID_TOPIC);
  EXPECT_EQ(Undelete("a.b", "c"), v1::NONE);
  EXPECT_EQ(image().FindTopic("c")->id, old);
}

TEST_F(UndeleteTest, AnAmbiguousNameNeedsAnId) {
  const TopicId first = Create("t", {{1}});
  Delete("t");
  const TopicId second = Create("t", {{1}});
  EXPECT_THAT(Delete("t", /*purge=*/true).error().message(), HasSubstr("--id"));
  Delete("t");
  EXPECT_EQ(Undelete("t"), v1::INVALID_REQUEST);
  EXPECT_THAT(Delete("t", /*purge=*/true).error().message(), HasSubstr("2 deleted topics"));
  EXPECT_EQ(Undelete("t", "", first), v1::NONE);
  EXPECT_FALSE(Delete("t", /*purge=*/true, second).has_error());
  EXPECT_EQ(image().FindTopicIncludingDeleted(second), nullptr);
  EXPECT_NE(image().FindTopicById(first), nullptr);
}

TEST_F(UndeleteTest, AnIdPurgesOnlyTogetherWithTheNameThatWasChecked) {
  const TopicId id = Create("secret", {{1}});
  Delete("secret");
  EXPECT_EQ(Delete("mine", /*purge=*/true, id).error().code(), v1::UNKNOWN_TOPIC_OR_PARTITION);
  EXPECT_EQ(Delete("secret~deleted", /*purge=*/true, id).error().code(),
            v1::UNKNOWN_TOPIC_OR_PARTITION);
  EXPECT_NE(image().FindTopicIncludingDeleted(id), nullptr);
}

TEST_F(UndeleteTest, TheWaitEndsAfterTheRetention) {
  const TopicId id = Create("t", {{1}});
  Delete("t");
  WaitOnWallClock(3'599'000);
  Beat(1);
  EXPECT_NE(image().FindTopicIncludingDeleted(id), nullptr);
  WaitOnWallClock(1'000);
  Beat(1);
  EXPECT_TRUE(image().purged_topics().Contains(id));
  Set("deleted.topic.retention.ms", "0");
  Create("t", {{1}});
  EXPECT_THAT(Delete("t").why_purged(), HasSubstr("deleted.topic.retention.ms"));
  EXPECT_TRUE(image().topics_including_deleted().empty());
}

TEST_F(UndeleteTest, ADiskThatNeedsRoomPurgesOnlyTheDeletedTopicsOnIt) {
  const TopicId on_disk = Create("a", {{2, 1}});
  const TopicId elsewhere = Create("b", {{2, 3}});
  const TopicId visible = Create("c", {{1}});
  Delete("a");
  Delete("b");
  v1::BrokerHeartbeat heartbeat = HeartbeatOf(1);
  heartbeat.add_directories_needing_room(P(visible).replicas[0].directory.ToBytes());
  Beat(heartbeat);
  EXPECT_EQ(image().FindTopicIncludingDeleted(on_disk), nullptr);
  EXPECT_NE(image().FindTopicIncludingDeleted(elsewhere), nullptr);
  EXPECT_THAT(Delete("c").why_purged(), HasSubstr("broker 1"));
}

TEST_F(UndeleteTest, ALoopOfCreationsAndDeletionsKeepsALimitedNumberOfPartitions) {
  Set("deleted.topic.partitions.kept", "5");
  for (int i = 0; i < 20; ++i) {
    Create("t", {{1}, {2}});
    Delete("t");
  }
  EXPECT_EQ(image().deleted_partition_count(), 8u);
}

TEST_F(UndeleteTest, ANewTopicPurgesNoMoreThanItNeeds) {
  Set("deleted.topic.partitions.kept", "1");
  for (const char* name : {"a", "b", "c", "d"}) Create(name, {{1}});
  for (const char* name : {"a", "b", "c", "d"}) Delete(name);
  EXPECT_EQ(image().deleted_topics().size(), 4u);
  Create("new", {{1}});
  EXPECT_EQ(Undelete("a"), v1::UNKNOWN_TOPIC_OR_PARTITION);
  EXPECT_EQ(Undelete("b"), v1::NONE);
}

TEST_F(UndeleteTest, ANewTopicPurgesOnlyWhatItsCreatorMayDelete) {
  Set("deleted.topic.partitions.kept", "0");
  const TopicId foreign = Create("payroll", {{1}});
  const TopicId own = Create("mine", {{1}});
  Delete("payroll");
  Delete("mine");
  v1::CreateTopicsRequest request;
  request.add_topics()->set_name("new");
  request.mutable_topics(0)->set_partitions(5);
  Do(core.CreateTopics(request, Requester::kUser, now,
                       [](const std::string& name) { return name == "mine"; }));
  Commit();
  EXPECT_NE(image().FindTopicIncludingDeleted(foreign), nullptr);
  EXPECT_EQ(image().FindTopicIncludingDeleted(own), nullptr);
}

TEST_F(UndeleteTest, ATopicThatWasDeletedBeforeARecoveryIsNeverPurgedByTheCluster) {
  Set("deleted.topic.partitions.kept", "0");
  Create("later", {{1}});
  Create("t", {{1}});
  Delete("t");
  WaitOnWallClock(-5'000);
  Delete("later");
  const MetadataPosition position{LogIndex(1000), Term(9)};
  const auto contents = RecoverMetadata(image(), QuorumId::FromRandom(5, 6), position, now.wall);
  const MetadataImage recovered =
      MetadataImage::FromProto(contents.value().ToProto(), position).value();
  ASSERT_EQ(recovered.deleted_topics().size(), 2u);
  WaitOnWallClock(100'000'000);
  EXPECT_TRUE(PurgeDueTopics(recovered, core.reports(), now).empty());
  Batches creation(1);
  creation[0].add_records()->mutable_partition();
  PurgeForNewPartitions(recovered, MayPurgeAll, now, creation);
  EXPECT_EQ(creation.size(), 1u);
  EXPECT_EQ(ListDeletedTopics(recovered).topics(0).purge_unix_ms(), 0);
}

TEST_F(UndeleteTest, ABrokerWithTheOnlyReplicaOfADeletedTopicIsNeededForTransactions) {
  Create("t", {{1}});
  Delete("t");
  v1::CreateTopicsRequest request;
  request.add_topics()->set_name(kTransactionStateTopic);
  request.mutable_topics(0)->add_assignments()->add_broker_ids(2);
  Do(core.CreateTopics(request, Requester::kCluster, now));
  Commit();
  EXPECT_EQ(FindObstaclesToStop(image(), BrokerId(1), {}).value().size(), 1u);
}

TEST_F(UndeleteTest, AnUncleanElectionWaitsForAnUndeleteThatAllowsTheLoss) {
  const TopicId id = Create(
      "t", {{1, 2}}, {{"unclean.leader.election.enable", "true"}, {"min.insync.replicas", "1"}});
  Delete("t");
  EXPECT_TRUE(FindObstaclesToStop(image(), BrokerId(1), {}).value().empty());
  Fence(2);
  Fence(1);
  Open(2);
  Beat(2);
  ASSERT_FALSE(image().FindBroker(BrokerId(2))->fenced);
  EXPECT_EQ(P(id).leader, kNoBroker);
  EXPECT_THAT(ListDeletedTopics(image()).topics(0).possible_loss(), HasSubstr("1 of 1 partitions"));
  EXPECT_EQ(Undelete("t"), v1::POLICY_VIOLATION);
  EXPECT_EQ(Undelete("t", "", id, /*allow_loss=*/true), v1::NONE);
  EXPECT_EQ(P(id).leader, BrokerId(2));
}

TEST_F(UndeleteTest, AProtectedTopicIsNeitherDeletedNorPurged) {
  Set("topic.deletion.protection", "true");
  Create("by-default", {{1}});
  Create("exempt", {{1}}, {{"deletion.protection", "false"}});
  for (const bool purge : {false, true})
    EXPECT_EQ(Delete("by-default", purge).error().code(), v1::POLICY_VIOLATION);
  EXPECT_FALSE(Delete("exempt").has_error());
}

class UndeleteBelowItsLevelTest : public UndeleteTest {
 protected:
  UndeleteBelowItsLevelTest() : UndeleteTest(kUndeleteLevel - 1) {}
};

TEST_F(UndeleteBelowItsLevelTest, ADeletionIsFinalAndNoTopicCanBeProtected) {
  Create("t", {{1}});
  EXPECT_THAT(Delete("t").why_purged(), HasSubstr("feature level"));
  EXPECT_TRUE(image().topics_including_deleted().empty());
  v1::CreateTopicsRequest request;
  request.add_topics()->set_name("t");
  (*request.mutable_topics(0)->mutable_configs())["deletion.protection"] = "true";
  EXPECT_EQ(Do(core.CreateTopics(request, Requester::kUser, now)).topics(0).error().code(),
            v1::UNSUPPORTED_VERSION);
}

}  // namespace
}  // namespace conclave::controller
