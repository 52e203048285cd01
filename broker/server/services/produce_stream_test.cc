#include "broker/server/services/produce_stream.h"

#include <gtest/gtest.h>

#include <vector>

namespace conclave::broker {

namespace {

class RecordingProduceStream : public ProduceStream::Stream {
 public:
  void Start(MessageHandler<produce_methods::ProduceRequest>* started) override {
    handler = started;
  }
  void Send(const v1::ProduceResponse&) override { ++responses; }
  void Finish(absl::Status) override { is_finished = true; }
  void SetReading(bool reading) override { is_reading = reading; }
  size_t pending_bytes() const override { return pending; }
  const RequestContext& context() const override { return caller; }

  MessageHandler<produce_methods::ProduceRequest>* handler = nullptr;
  int responses = 0;
  size_t pending = 0;
  bool is_finished = false;
  bool is_reading = true;
  RequestContext caller;
};

class ProduceStreamTest : public testing::Test {
 protected:
  ProduceStreamTest() { requests_->Start(); }

  void Request(v1::Acks acks) {
    produce_methods::ProduceRequest request;
    request.message.set_acks(acks);
    stream_->handler->OnMessage(std::move(request));
  }

  size_t unappended_bytes_ = 0;
  std::vector<ProduceCall::Answer> answers_;
  RecordingProduceStream* const stream_ = new RecordingProduceStream;
  std::shared_ptr<ProduceStream> requests_ = std::make_shared<ProduceStream>(
      std::unique_ptr<ProduceStream::Stream>(stream_),
      [this](produce_methods::ProduceRequest, ProduceCall::Answer answer) {
        answers_.push_back(std::move(answer));
        return unappended_bytes_;
      },
      [this] { requests_.reset(); });
};

TEST_F(ProduceStreamTest, EndsAfterTheLastAnswerAndSendsNoneForAcksZero) {
  Request(v1::ACKS_NONE);
  Request(v1::ACKS_ALL);
  stream_->handler->OnHalfClose();
  answers_[0]({});
  EXPECT_FALSE(stream_->is_finished);
  answers_[1]({});
  EXPECT_TRUE(stream_->is_finished);
  EXPECT_EQ(stream_->responses, 1);
}

TEST_F(ProduceStreamTest, StopsReadingWhileTooManyRequestsWait) {
  for (int i = 0; i < ProduceStream::kMaxUnanswered; ++i) Request(v1::ACKS_ALL);
  EXPECT_FALSE(stream_->is_reading);
  answers_[0]({});
  EXPECT_TRUE(stream_->is_reading);
}

TEST_F(ProduceStreamTest, StopsReadingWhileManyBytesWaitForANewSegment) {
  unappended_bytes_ = ProduceStream::kMaxUnappendedBytes / 2;
  Request(v1::ACKS_NONE);
  EXPECT_TRUE(stream_->is_reading);
  Request(v1::ACKS_NONE);
  EXPECT_FALSE(stream_->is_reading);
  answers_[0]({});
  EXPECT_TRUE(stream_->is_reading);
}

TEST_F(ProduceStreamTest, StopsReadingWhileTheClientDoesNotReadItsResponses) {
  Request(v1::ACKS_ALL);
  stream_->pending = 1;
  v1::ProduceResponse large;
  large.add_partitions()->set_topic(std::string(1 << 20, 't'));
  answers_[0](large);
  EXPECT_FALSE(stream_->is_reading);
  stream_->handler->OnDrained();
  EXPECT_TRUE(stream_->is_reading);
}

TEST_F(ProduceStreamTest, AnAnswerMayComeAfterTheStreamHasClosed) {
  Request(v1::ACKS_ALL);
  stream_->handler->OnClosed(absl::CancelledError("the client has left"));
  EXPECT_EQ(requests_, nullptr);
  answers_[0]({});
}

}  // namespace

}  // namespace conclave::broker
