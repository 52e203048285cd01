// Runs the producer against fake brokers that listen on real ports.
#include "client/blocking/blocking_producer.h"

#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <memory>
#include <string>
#include <vector>

#include "client/base/client_runtime.h"
#include "client/testing/fake_broker.h"
#include "common/base/error/error.h"

namespace conclave::client {
namespace {

class BlockingProducerTest : public testing::Test {
 protected:
  BlockingProducerTest() {
    runtime_.Run([this] {
      broker_ = std::make_unique<client_testing::FakeBroker>(world_, 1, runtime_.transport(),
                                                             runtime_.executor(), "127.0.0.1:0");
      world_.CreateTopic("t", 1);
      options_.bootstrap = {world_.endpoints[1]};
    });
  }
  ~BlockingProducerTest() override {
    runtime_.executor().Stop();
    broker_.reset();
  }

  static ProducerRecord RecordOf(std::string value, std::string topic = "t") {
    ProducerRecord record;
    record.topic = std::move(topic);
    record.value = std::move(value);
    return record;
  }

  ProducerOptions options_;

 private:
  client_testing::FakeWorld world_;
  ClientRuntime runtime_;
  std::unique_ptr<client_testing::FakeBroker> broker_;
};

TEST_F(BlockingProducerTest, SendReturnsTheOffset) {
  BlockingProducer producer(options_);
  for (int i = 0; i < 3; ++i) {
    const Delivery delivery = producer.Send(RecordOf("v"));
    EXPECT_TRUE(delivery.status.ok()) << Describe(delivery.status);
    EXPECT_EQ(delivery.offset, Offset(i));
  }
}

TEST_F(BlockingProducerTest, SendReturnsTheErrorOfARefusedRecord) {
  options_.unknown_topic_timeout = Duration::Milliseconds(100);
  BlockingProducer producer(options_);
  EXPECT_EQ(ErrorCodeOf(producer.Send(RecordOf("v", "missing")).status),
            v1::UNKNOWN_TOPIC_OR_PARTITION);
  const Delivery refused = producer.Send(RecordOf("v", ""));
  EXPECT_EQ(ErrorCodeOf(refused.status), v1::INVALID_TOPIC);
  EXPECT_FALSE(refused.outcome_unknown());
}

TEST_F(BlockingProducerTest, SendAllWaitsForRoomInTheBuffer) {
  options_.buffer_bytes = 10'000;
  BlockingProducer producer(options_);
  const std::vector<ProducerRecord> records(100, RecordOf(std::string(1'000, 'v')));
  const std::vector<Delivery> deliveries = producer.SendAll(records);
  ASSERT_EQ(deliveries.size(), records.size());
  for (size_t i = 0; i < deliveries.size(); ++i) {
    EXPECT_TRUE(deliveries[i].status.ok()) << Describe(deliveries[i].status);
    EXPECT_EQ(deliveries[i].offset, Offset(i));
  }
}

TEST_F(BlockingProducerTest, AForkedProcessGetsAnErrorAndCanDestroyTheProducer) {
  auto producer = std::make_unique<BlockingProducer>(options_);
  ASSERT_TRUE(producer->Send(RecordOf("v")).status.ok());
  const pid_t child = fork();
  if (child == 0) {
    const v1::ErrorCode code = ErrorCodeOf(producer->Send(RecordOf("v")).status);
    producer.reset();
    _exit(code == v1::INVALID_REQUEST ? 0 : 1);
  }
  int status = -1;
  ASSERT_EQ(waitpid(child, &status, 0), child);
  EXPECT_EQ(status, 0);
  EXPECT_EQ(producer->Send(RecordOf("v")).offset, Offset(1));
}

}  // namespace
}  // namespace conclave::client
