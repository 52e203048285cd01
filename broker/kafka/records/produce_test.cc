#include "broker/kafka/records/produce.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "broker/kafka/testing/kafka_testing.h"
#include "common/base/error/error.h"
#include "common/data/metadata/testing.h"
#include "common/data/record/batch_builder.h"
#include "common/network/rpc/produce_payloads.h"

namespace conclave::kafka {
namespace {

class KafkaProduceTest : public KafkaTest {
 protected:
  KafkaProduceTest() { ProvideProbe(); }

  static ProduceRequest BatchWithSequence(int32_t sequence) {
    BatchBuilder builder;
    builder.Add(RecordView());
    builder.SetProducer(ProducerId(7), ProducerEpoch(0), sequence);
    ProduceRequest request;
    request.acks = -1;
    request.topic_data.emplace_back().name = "t";
    request.topic_data[0].partition_data.push_back({2, *builder.Finish()});
    return request;
  }
  ProduceResponse::Partition Result(int16_t version, const ProduceRequest& request) {
    return Ask(version, request).responses.at(0).partition_responses.at(0);
  }

  v1::ProducePartitionResult result_;
  const std::shared_ptr<std::vector<produce_methods::ProduceRequest>> received_ =
      Provide(produce_methods::kProduceWithPayloads, [this](const auto&) {
        v1::ProduceResponse response;
        *response.add_partitions() = result_;
        return response;
      });
};

TEST_F(KafkaProduceTest, PassesTheBatchOnAndReturnsItsOffset) {
  result_.set_base_offset(41);
  const ProduceRequest request = BatchWithSequence(5);
  const ProduceResponse::Partition partition = Result(9, request);
  EXPECT_EQ(partition.index, 2);
  EXPECT_EQ(partition.base_offset, 41);
  EXPECT_EQ(partition.log_append_time_ms, -1);
  EXPECT_EQ(received_->at(0).message.acks(), v1::ACKS_ALL);
  EXPECT_EQ(received_->at(0).message.partitions(0).topic(), "t");
  EXPECT_EQ(received_->at(0).payloads.at(0).ToString(),
            request.topic_data[0].partition_data[0].records.ToString());
}

TEST_F(KafkaProduceTest, RefusesUnknownAcksWithoutStoring) {
  ProduceRequest request = BatchWithSequence(5);
  request.acks = 2;
  EXPECT_EQ(Result(9, request).error_code, ErrorCode::kInvalidRequiredAcks);
  EXPECT_TRUE(received_->empty());
}

TEST_F(KafkaProduceTest, TheFirstBatchesOfANewPartitionWaitForItsLogInTheirOrder) {
  probe_result_ = v1::LEADER_NOT_AVAILABLE;
  TestConnection& client = Connect();
  Send(client, 9, BatchWithSequence(0));
  EXPECT_FALSE(client.is_reading) << "the end of the connection must not drop the batch";
  Send(client, 9, BatchWithSequence(1));
  scheduler_.RunFor(Duration::Seconds(1));
  EXPECT_TRUE(received_->empty());
  probe_result_ = v1::NONE;
  scheduler_.RunFor(Duration::Milliseconds(10));
  ASSERT_EQ(received_->size(), 2u);
  EXPECT_EQ(ParseBatchHeader(received_->at(0).payloads.at(0), 0)->base_sequence, 0);
}

TEST_F(KafkaProduceTest, NewConnectionsDoNotAskForAReadyPartitionUntilTheMetadataChanges) {
  Send(Connect(), 9, BatchWithSequence(0));
  // From now on, a connection that asks for the partition has to wait.
  probe_result_ = v1::LEADER_NOT_AVAILABLE;
  Send(Connect(), 9, BatchWithSequence(1));
  EXPECT_EQ(received_->size(), 2u);

  metadata_testing::BatchOf batch;
  batch.Cluster(ClusterId::FromRandom(1, 1));
  MetadataImage image;
  ASSERT_TRUE(image.Apply({LogIndex(1), Term(1)}, batch.batch()).ok());
  addresses_.Update(image);
  Send(Connect(), 9, BatchWithSequence(2));
  Send(Connect(), 9, BatchWithSequence(3));
  EXPECT_EQ(received_->size(), 2u);
}

TEST_F(KafkaProduceTest, ASecondBatchCannotOvertakeARefusedFirstOne) {
  Result(9, BatchWithSequence(0));
  Result(9, BatchWithSequence(1));
  EXPECT_FALSE(received_->back().message.partitions(0).strict_first_sequence());
  result_.mutable_error()->set_code(v1::LEADER_NOT_AVAILABLE);
  EXPECT_EQ(Result(9, BatchWithSequence(0)).error_code, ErrorCode::kNotLeaderOrFollower);
  result_.mutable_error()->set_code(v1::UNKNOWN_PRODUCER_ID);
  EXPECT_EQ(Result(9, BatchWithSequence(1)).error_code, ErrorCode::kNotLeaderOrFollower);
  EXPECT_TRUE(received_->back().message.partitions(0).strict_first_sequence());
}

TEST_F(KafkaProduceTest, AGapIsReportedUnlessAPassingRefusalOfThePartitionExplainsIt) {
  const auto answer = [&](v1::ErrorCode code, int32_t partition) {
    result_.mutable_error()->set_code(code);
    ProduceRequest request = BatchWithSequence(5);
    request.topic_data[0].partition_data[0].index = partition;
    return Result(9, request).error_code;
  };
  answer(v1::MESSAGE_TOO_LARGE, 1);
  answer(v1::LEADER_CHANGED_AFTER_APPEND, 2);
  EXPECT_EQ(answer(v1::OUT_OF_ORDER_SEQUENCE_NUMBER, 1), ErrorCode::kOutOfOrderSequenceNumber);
  for (int i = 0; i < 2; ++i) {
    EXPECT_EQ(answer(v1::OUT_OF_ORDER_SEQUENCE_NUMBER, 2), ErrorCode::kNotLeaderOrFollower);
    scheduler_.RunFor(Duration::Seconds(6));
  }
  EXPECT_EQ(answer(v1::OUT_OF_ORDER_SEQUENCE_NUMBER, 2), ErrorCode::kOutOfOrderSequenceNumber);
}

TEST_F(KafkaProduceTest, AnErrorForATransactionalProducerHasNoLogStartOffset) {
  result_.set_log_start_offset(40);
  ProduceRequest request = BatchWithSequence(5);
  request.transactional_id = "payments";
  EXPECT_EQ(Result(12, request).log_start_offset, 40);
  for (const v1::ErrorCode error : {v1::INVALID_PRODUCER_EPOCH, v1::INVALID_PRODUCER_ID_MAPPING,
                                    v1::OUT_OF_ORDER_SEQUENCE_NUMBER}) {
    result_.mutable_error()->set_code(error);
    EXPECT_EQ(Result(12, request).log_start_offset, -1) << v1::ErrorCode_Name(error);
  }
  EXPECT_EQ(Result(12, BatchWithSequence(5)).log_start_offset, 40);
}

TEST_F(KafkaProduceTest, NamesTheNewLeaderWithItsAddressForThisListener) {
  metadata_testing::BatchOf batch;
  v1::RegisterBrokerRecord& record =
      *batch.Cluster(ClusterId::FromRandom(1, 1)).Add().mutable_register_broker() =
          metadata_testing::Registration(BrokerId(2));
  record.add_listeners()->set_name("kafka");
  record.mutable_listeners(0)->set_endpoint("outside:9094");
  MetadataImage image;
  ASSERT_TRUE(image.Apply({LogIndex(1), Term(1)}, batch.batch()).ok());
  addresses_.Update(image);
  result_.mutable_error()->set_code(v1::NOT_LEADER_OR_FOLLOWER);
  result_.mutable_error()->mutable_hint()->set_node_id(2);
  result_.mutable_error()->mutable_hint()->set_epoch(8);
  const ProduceResponse response = Ask(10, BatchWithSequence(5));
  EXPECT_EQ(response.responses.at(0).partition_responses.at(0).current_leader.leader_epoch, 8);
  ASSERT_EQ(response.node_endpoints.size(), 1u);
  EXPECT_EQ(response.node_endpoints[0].host, "outside");
  EXPECT_EQ(response.node_endpoints[0].port, 9094);
}

TEST_F(KafkaProduceTest, AProducerRetriesWhileThereAreNoIds) {
  Provide(produce_methods::kInitProducerId,
          [](const auto&) { return MakeError(v1::NOT_READY, "not yet"); });
  InitProducerIdRequest request;
  request.transactional_id = std::nullopt;
  EXPECT_EQ(Ask(4, request).error_code, ErrorCode::kCoordinatorLoadInProgress);
}

}  // namespace

}  // namespace conclave::kafka
