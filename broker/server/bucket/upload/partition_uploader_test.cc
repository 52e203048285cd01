#include "broker/server/bucket/upload/partition_uploader.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "broker/bucket/tier_writer.h"
#include "broker/log/testing/log_testing.h"
#include "broker/partition/replica/dirty_replica_queue.h"
#include "broker/partition/replica/pending_truncation.h"
#include "broker/partition/testing/partition_world.h"
#include "broker/server/bucket/bucket_service.h"
#include "broker/server/bucket/tier_writer_registry.h"
#include "common/base/buffer/buffer.h"
#include "common/base/random/random.h"
#include "common/data/bucket/tier_commit.h"
#include "common/data/config/topic_config.h"
#include "common/data/feature/release.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/partition.h"
#include "common/data/metadata/partition_tier.h"
#include "common/data/metadata/testing.h"
#include "common/data/metadata/topic.h"
#include "common/data/record/batch_builder.h"
#include "common/data/record/batch_header.h"
#include "common/data/record/transaction_marker.h"
#include "common/network/bucket/bucket.h"
#include "common/network/bucket/bucket_client.h"
#include "common/network/bucket/bucket_error.h"
#include "common/network/bucket/connection/bucket_connection.h"
#include "common/network/bucket/ownership.h"
#include "common/network/bucket/testing/sim_bucket.h"
#include "common/network/rpc/controller_methods.h"
#include "common/network/rpc/endpoint_chooser.h"
#include "common/network/rpc/failover_caller.h"
#include "common/network/rpc/request_context.h"
#include "common/network/rpc/responder.h"
#include "common/network/rpc/server.h"
#include "common/network/transport/memory_transport.h"
#include "common/network/transport/transport.h"
#include "common/testing/allow_all_gate.h"
#include "conclave/internal/bucket_peer.pb.h"

namespace conclave::broker {
namespace {

// One leader of a tiered topic with a simulated bucket. The test plays the controller.
class PartitionUploaderTest : public testing::Test {
 protected:
  struct Connection : bucket::BucketConnection {
    explicit Connection(bucket::Bucket& store) : store(store) {}
    bucket::Bucket& for_reads() override { return store; }
    bucket::Bucket& for_writes() override { return store; }
    bucket::Bucket& store;
  };

  PartitionUploaderTest() {
    MethodTable table{std::make_shared<AllowAllGate>()};
    table.Unary(controller_methods::kCommitTiers, world_.executor,
                std::bind_front(&PartitionUploaderTest::Commit, this));
    controller_ = transport_->Listen("host:1", table.ServerMethods()).value();
    const auto claimed = bucket::ClaimBucket(
        client_, {bucket::OwnerNumber(1), ClusterId::FromRandom(1, 1), QuorumId::FromRandom(2, 2)});
    world_.RunFor(Duration::Seconds(1));
    using namespace metadata_testing;
    BatchOf first;
    v1::ClusterRecord& cluster = *first.Add().mutable_cluster();
    cluster.set_cluster_id(ClusterId::FromRandom(1, 1).ToBytes());
    cluster.set_quorum_id(QuorumId::FromRandom(2, 2).ToBytes());
    Replay(first.Register(1)
               .Fenced(1, 1, false)
               .Topic(TopicNumber(1), "t")
               .Whole(TopicNumber(1), 0, PartitionOn({1})));
    BatchOf upgrade;
    v1::FeatureLevelRecord& level = *upgrade.Add().mutable_feature_level();
    level.set_feature_level(kShareLevel);
    level.set_required_level(kShareLevel);
    Replay(upgrade);
    BatchOf batch;
    v1::BucketRecord& record = *batch.Add().mutable_bucket();
    record.set_url("file:///bucket");
    record.set_id(1);
    record.set_owner(1);
    record.set_quorum_id(cluster.quorum_id());
    Replay(batch.TopicConfig(TopicNumber(1), "remote.storage.enable", "true"));
    world_.leaderships.apply_role = [this](const PartitionId&) {
      world_.Lead(replica_, LeaderEpoch(0));
    };
    world_.Lead(replica_, LeaderEpoch(0));
    uploader_.emplace(
        UploadContext{
            Leadership::Begin(world_.leaderships, replica_.id(), {Leadership::State::kElected}),
            image_, service_, world_.executor, 1, *AuthorityOver(image_, replica_.id())},
        config_, PartitionUploader::Events{[](size_t) {}, [] {}});
  }
  ~PartitionUploaderTest() override { world_.executor.Stop(); }

  void Replay(const metadata_testing::BatchOf& batch) {
    ASSERT_EQ(image_.Apply({image_.position().index + 1, Term(1)}, batch.batch()),
              absl::OkStatus());
    service_.OnMetadata(image_);
    const Topic& topic = *image_.FindTopic("t");
    replica_.SetMetadata({"t", ResolveTopicConfig(topic.configs, 1),
                          PartitionTier::Of(image_, topic, PartitionIndex(0)), "", LeaderEpoch(0)});
    world_.pending.Add(replica_);
  }
  void Commit(const v1::CommitTiersRequest& request, const RequestContext&,
              Responder<v1::CommitTiersResponse> respond) {
    metadata_testing::BatchOf batch;
    *batch.Add().mutable_tier() = request.proposals(0).tier();
    Replay(batch);
    v1::CommitTiersResponse response;
    response.add_results();
    respond(response);
  }
  void Append(int records) {
    AppendBatch(log_testing::MakeBatch(
        {.records = records, .timestamp_ms = world_.clock.WallNow().unix_millis()}));
  }
  void AppendBatch(const Buffer& batch) {
    ASSERT_TRUE(replica_.appender().AppendAsLeader(batch, log_testing::HeaderOf(batch)).ok());
  }
  // Uploads a batch, whatever the log of the replica contains.
  void UploadAsEarlierLeader(const Buffer& batch) {
    const UploadContext& context = uploader_->context();
    const auto append = [&](bucket::TierWriter& writer) { return writer.Append({batch, {}, {}}); };
    auto uploaded = context.Call<absl::StatusOr<int64_t>>([&](TierWriterRegistry& writers) {
      return writers.Change(replica_.id(), context.authority, /*generation=*/0, append);
    });
    world_.RunFor(Duration::Seconds(1));
    ASSERT_EQ(uploaded.Take().status(), absl::OkStatus());
  }
  void AppendCommitted(int records) {
    Append(records);
    world_.Sync(replica_);
  }
  // Returns the end of the tier afterwards.
  Offset RunSeconds(int seconds) {
    for (int i = 0; i < seconds; ++i) {
      if (const auto bytes = uploader_->Check()) uploader_->StartChange(*bytes);
      world_.RunFor(Duration::Seconds(1));
    }
    return replica_.metadata().tier.end();
  }
  v1::UploadReport Report() const {
    v1::UploadReport report;
    uploader_->AddTo(report);
    return report;
  }

  PartitionWorld world_;
  Replica& replica_ = world_.Create(0);
  MetadataImage image_;
  MemoryNetwork network_;
  const std::unique_ptr<Transport> transport_ = network_.Join("host");
  std::unique_ptr<Server> controller_;
  bucket::SimBucket store_{world_.scheduler, Random(1)};
  bucket::BucketClient client_{store_, world_.executor, Random(2), {}};
  const BucketConfig config_{.allowed = {"/bucket"}, .upload_interval = Duration::Seconds(20)};
  BucketService service_{
      BrokerId(1),
      ClusterId::FromRandom(1, 1),
      config_,
      {world_.executor,
       [this](const auto&, bool) -> std::unique_ptr<bucket::BucketConnection> {
         return std::make_unique<Connection>(store_);
       },
       *transport_, Random(3),
       [this](auto) {
         return std::make_unique<FailoverCaller>(
             *transport_, world_.executor,
             std::make_shared<EndpointChooser>(std::vector<std::string>{"host:1"}),
             FailoverCaller::Options{});
       }}};
  std::optional<PartitionUploader> uploader_;
};

TEST_F(PartitionUploaderTest, UploadsCommittedRecordsAtItsStartAndThenAfterEachInterval) {
  AppendCommitted(3);
  EXPECT_EQ(RunSeconds(2), Offset(3));
  AppendCommitted(2);
  Append(1);
  EXPECT_EQ(RunSeconds(10), Offset(3));
  EXPECT_EQ(RunSeconds(15), Offset(5));
}

TEST_F(PartitionUploaderTest, ReportsAFailingBucketAndContinuesAfterwards) {
  store_.SetFilter(
      [](const auto&) { return bucket::BucketError(bucket::Failure::kDenied, "denied"); });
  AppendCommitted(3);
  EXPECT_EQ(RunSeconds(30), Offset(0));
  EXPECT_EQ(Report().failing(), 1);
  store_.SetFilter(nullptr);
  EXPECT_EQ(RunSeconds(20), Offset(3));
  EXPECT_EQ(Report().failing(), 0);
}

TEST_F(PartitionUploaderTest, DeletesRequestedRecordsInTheBucketAndOnTheDisk) {
  AppendCommitted(3);
  RunSeconds(2);
  replica_.trimmer().RequestStart(Offset(2));
  RunSeconds(2);
  EXPECT_EQ(replica_.metadata().tier.start(), Offset(2));
  EXPECT_EQ(replica_.log().log_start(), Offset(2));
}

TEST_F(PartitionUploaderTest, AnElectedReplicaWithoutRecordsContinuesAtTheEndOfTheTier) {
  AppendCommitted(3);
  RunSeconds(2);
  replica_.EndRole();
  ReplicaHandle(world_.pending, &replica_)->Truncate(PendingTruncation::Reset(Offset(0), {}));
  EXPECT_EQ(Report().loading(), 1);
  RunSeconds(3);
  EXPECT_NE(replica_.leader(), nullptr);
  EXPECT_EQ(replica_.log().log_start(), Offset(3));
}

TEST_F(PartitionUploaderTest, ALeaderWithoutAMarkerAndWithoutItsManifestUploadsAgain) {
  const ProducerId producer(7);
  BatchBuilder records;
  records.Add({Offset(), world_.clock.WallNow().unix_millis(), "key", "value", {}});
  records.SetProducer(producer, ProducerEpoch(0), /*sequence=*/0);
  records.SetTransactional();
  const Buffer marker = MarkerBatch({producer, ProducerEpoch(0), /*number=*/0, /*is_commit=*/true},
                                    LeaderEpoch(0), world_.clock.WallNow());
  // A leader that has the marker uploads only the records. This leader has lost the marker.
  const Buffer batch = *records.Finish();
  AppendBatch(batch);
  world_.Sync(replica_);
  UploadAsEarlierLeader(PatchBatch(batch, Offset(0), LeaderEpoch(0)));
  ASSERT_EQ(std::erase_if(store_.objects(),
                          [this](const auto& object) {
                            return object.first.ends_with(
                                replica_.metadata().tier.pointer.root().object());
                          }),
            1u);
  RunSeconds(3);
  EXPECT_EQ(uploader_->HasCommitted(producer), true);
  AppendBatch(marker);
  world_.Sync(replica_);
  EXPECT_EQ(RunSeconds(30), Offset(2));
  EXPECT_EQ(Report().failing(), 0);
}

TEST_F(PartitionUploaderTest, AnElectedReplicaSetsItsLogAsideIfTheBucketLacksObjects) {
  AppendCommitted(3);
  UploadAsEarlierLeader(
      PatchBatch(log_testing::MakeBatch({.records = 5}), Offset(0), LeaderEpoch(0)));
  metadata_testing::BatchOf loss;
  (*loss.Add().mutable_bucket() = image_.bucket().record()).set_is_incomplete(true);
  Replay(loss);
  replica_.EndRole();
  RunSeconds(5);
  EXPECT_EQ(replica_.log().log_start(), Offset(5));
  const auto& saved = replica_.context().set_aside.entries();
  ASSERT_EQ(saved.size(), 1u);
  EXPECT_EQ(saved[0].first, Offset(0));
  EXPECT_EQ(saved[0].end, Offset(3));
}

}  // namespace
}  // namespace conclave::broker
