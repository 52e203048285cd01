#include "broker/server/fetch/fetch_session.h"

#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/server/fetch/fetch_testing.h"
#include "common/data/record/batch_builder.h"
#include "common/data/record/batch_filter.h"
#include "common/data/record/transaction_marker.h"

namespace conclave::broker {
namespace {

class RecordingSessionStream : public FetchSession::Stream {
 public:
  void Start(MessageHandler<v1::FetchSessionRequest>* started) override { handler = started; }
  void Send(const fetch_methods::FetchResponse& message) override { sent = message; }
  void Finish(absl::Status status) override { end = ErrorCodeOf(status); }
  void SetReading(bool) override {}
  size_t pending_bytes() const override { return 0; }
  const RequestContext& context() const override { return caller; }

  MessageHandler<v1::FetchSessionRequest>* handler = nullptr;
  std::optional<fetch_methods::FetchResponse> sent;
  std::optional<v1::ErrorCode> end;
  RequestContext caller;
};

// The parameter is the size of the memory for recent records.
class FetchSessionTest : public FetchTest, public testing::WithParamInterface<size_t> {
 protected:
  using Offsets = std::map<int, int64_t>;

  FetchSessionTest() : FetchTest(GetParam()) {
    auto stream = std::make_unique<RecordingSessionStream>();
    stream_ = stream.get();
    session_.emplace(context_, std::move(stream), session_memory_, [] {});
    session_->Start();
  }

  void Begin(bool incremental, const Offsets& offsets, const std::vector<int>& forgotten = {}) {
    v1::FetchSessionRequest request;
    request.set_incremental(incremental);
    request.mutable_fetch()->set_max_bytes(max_bytes_);
    for (const auto& [index, offset] : offsets) {
      v1::FetchPartition& partition = *request.mutable_fetch()->add_partitions();
      partition.set_partition(index);
      partition.set_offset(offset);
    }
    for (const int index : forgotten) request.add_forgotten()->set_partition(index);
    stream_->handler->OnMessage(request);
  }
  // Returns the next offsets of the partitions in the response; -1 for an error.
  Offsets Response() {
    RunMilliseconds(600);
    Offsets offsets;
    const fetch_methods::FetchResponse response =
        std::exchange(stream_->sent, std::nullopt).value();
    for (const auto& result : response.message.partitions()) {
      offsets[result.partition()] = result.has_error() ? -1 : result.next_offset();
    }
    return offsets;
  }
  Offsets Poll(const Offsets& changed = {}, const std::vector<int>& forgotten = {}) {
    Begin(true, changed, forgotten);
    return Response();
  }

  RecordingSessionStream* stream_ = nullptr;
  std::optional<FetchSession> session_;
  int32_t max_bytes_ = 0;
  FairBudget session_memory_{16 << 20};
};

TEST_P(FetchSessionTest, AnIdleSessionLooksAtNoPartition) {
  Offsets all;
  for (int i = 0; i < 300; ++i) {
    Append(i, 0);
    all[i] = 0;
  }
  Begin(false, all);
  EXPECT_EQ(Response(), all);
  EXPECT_EQ(session_memory_.used_bytes(), 300u * 1024);
  lookups_ = 0;
  EXPECT_EQ(Poll(), Offsets());
  EXPECT_EQ(lookups_, 0);
  Append(7, 2);
  EXPECT_EQ(Poll(), (Offsets{{7, 2}}));
  EXPECT_LT(lookups_, 6);
}

TEST_P(FetchSessionTest, OnlyTheClientMovesAnOffset) {
  Append(0, 3);
  Begin(false, {{0, 0}});
  EXPECT_EQ(Response(), (Offsets{{0, 3}}));
  EXPECT_EQ(Poll(), (Offsets{{0, 3}}));
  EXPECT_EQ(Poll({{0, 3}}), Offsets());
  Begin(true, {});
  Append(0, 1);
  EXPECT_EQ(Response(), (Offsets{{0, 4}}));
}

TEST_P(FetchSessionTest, ANewPartitionIsReportedAndAForgottenOneIsNot) {
  for (int i = 0; i < 3; ++i) Append(i, 0);
  Begin(false, {{0, 0}, {1, 0}});
  Response();
  Append(1, 1);
  EXPECT_EQ(Poll({}, {1}), Offsets());
  EXPECT_EQ(Poll({{2, 0}}), (Offsets{{2, 0}}));
  EXPECT_EQ(Poll({}, {0, 2}), Offsets());
}

TEST_P(FetchSessionTest, AnErrorIsRepeatedUntilTheClientReacts) {
  for (int i = 0; i < 2; ++i) Append(i, 0);
  Begin(false, {{0, 0}, {1, 0}});
  Response();
  Resign(0);
  EXPECT_EQ(Poll(), (Offsets{{0, -1}}));
  EXPECT_EQ(Poll(), (Offsets{{0, -1}}));
  EXPECT_EQ(Poll({}, {0}), Offsets());
  EXPECT_FALSE(stream_->end);
}

TEST_P(FetchSessionTest, OnlyOneBatchMayExceedTheLimitAndThePartitionsTakeTurns) {
  for (int i = 0; i < 3; ++i) Append(i, 4, {.value_bytes = 900});
  max_bytes_ = 1500;
  Offsets positions = {{0, 0}, {1, 0}, {2, 0}};
  Begin(false, positions);
  for (int round = 1; round <= 6; ++round) {
    Offsets moved;
    for (const auto& [index, next] : Response()) {
      if (std::exchange(positions[index], next) != next) moved[index] = next;
    }
    EXPECT_EQ(positions[0] + positions[1] + positions[2], round);
    Begin(true, moved);
  }
  for (const auto& [index, position] : positions) EXPECT_GE(position, 1) << index;
}

TEST_P(FetchSessionTest, EndsIfItsUserHasNoMemory) {
  session_memory_.SetLimit(1024);
  Begin(false, {{0, 0}, {1, 0}});
  EXPECT_EQ(stream_->end, v1::OVERLOADED);
}

TEST_P(FetchSessionTest, RefusesARequestBeforeThePreviousResponse) {
  Append(0, 0);
  Begin(false, {{0, 0}});
  Begin(true, {});
  EXPECT_EQ(stream_->end, v1::INVALID_REQUEST);
  EXPECT_EQ(session_memory_.used_bytes(), 0u);
}

INSTANTIATE_TEST_SUITE_P(FromFilesAndMemory, FetchSessionTest, testing::Values(0, 1 << 20));

class KafkaRulesTest : public FetchSessionTest {
 protected:
  KafkaRulesTest() { Append(0, 1); }

  void Store(const Buffer& batch) {
    ASSERT_TRUE(Find(0)->appender().AppendAsLeader(batch, *ParseBatchHeader(batch, 0)).ok());
    world_.Sync(*Find(0));
    Find(0)->ProcessPending();
  }
  void StoreEmpty(int batches) {
    while (batches-- > 0) Store(EmptyBatch(log_testing::HeaderOf(log_testing::MakeBatch({}))));
  }
  void StoreTransactional(int producer, int sequence) {
    BatchBuilder builder;
    builder.Add(RecordView());
    builder.SetProducer(ProducerId(producer), ProducerEpoch(0), sequence);
    builder.SetTransactional();
    Store(*builder.Finish());
  }
  // Returns OFFSET:RECORDS of each batch, and then PRODUCER@OFFSET of each aborted transaction.
  std::string Fetch(int64_t offset, int32_t max_bytes = 0) {
    v1::FetchSessionRequest request;
    v1::FetchRequest& fetch = *request.mutable_fetch() = RequestFor(1);
    fetch.set_kafka_rules(true);
    fetch.set_read_committed(true);
    fetch.set_max_bytes(max_bytes);
    fetch.mutable_partitions(0)->set_offset(offset);
    stream_->handler->OnMessage(request);
    RunMilliseconds(600);
    const auto response = std::exchange(stream_->sent, std::nullopt).value();
    std::string text;
    for (size_t at = 0; const auto header = ParseBatchHeader(response.payloads.at(0), at);) {
      text +=
          std::to_string(header->base_offset.value()) + ":" + std::to_string(header->count) + " ";
      at += static_cast<size_t>(header->size_bytes());
    }
    for (const auto& aborted : response.message.partitions(0).aborted_transactions())
      text += std::to_string(aborted.producer_id()) + "@" + std::to_string(aborted.first_offset()) +
              " ";
    return text;
  }
};

TEST_P(KafkaRulesTest, EmptyBatchesBecomeGapsExceptAtTheEndOfTheLog) {
  StoreEmpty(4);
  Append(0, 1);
  StoreEmpty(3);
  EXPECT_EQ(Fetch(0), "0:1 5:1 8:0 ");
  EXPECT_EQ(Fetch(0, 250), "0:1 ");
  EXPECT_EQ(Fetch(1, 1), "5:1 ");
  EXPECT_EQ(Fetch(6, 1), "8:0 ");
  EXPECT_EQ(Fetch(9), "");
  Append(0, 1);
  EXPECT_EQ(Fetch(6), "9:1 ");
}

TEST_P(KafkaRulesTest, SkipsABatchWhoseRemainingRecordsAreAllBeforeTheOffset) {
  const auto third = [](const RecordView& record) { return record.offset == Offset(2); };
  Store(**FilterBatch(log_testing::MakeBatch({.records = 5, .codec = Compression::kGzip}), third));
  Append(0, 1);
  EXPECT_EQ(Fetch(3, 1), "1:1 ");
  EXPECT_EQ(Fetch(4, 1), "6:1 ");
}

TEST_P(KafkaRulesTest, AbortedBatchesComeWithTheirTransactionsInTheOrderOfTheBatches) {
  StoreTransactional(7, 0);
  StoreTransactional(8, 0);
  StoreTransactional(9, 0);
  StoreTransactional(7, 1);
  for (const int producer : {7, 8, 9})
    Store(MarkerBatch({ProducerId(producer), ProducerEpoch(0), 1, producer == 9}, LeaderEpoch(1),
                      WallTime()));
  EXPECT_EQ(Fetch(2), "2:1 3:1 4:1 5:1 6:1 7:1 8@2 7@1 ");
  EXPECT_EQ(Fetch(4, 1), "4:1 7@1 ");
  EXPECT_EQ(Fetch(6), "6:1 7:1 8@2 ");
}

INSTANTIATE_TEST_SUITE_P(FromFilesAndMemory, KafkaRulesTest, testing::Values(0, 1 << 20));

}  // namespace

}  // namespace conclave::broker
