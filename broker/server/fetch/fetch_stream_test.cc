#include "broker/server/fetch/fetch_stream.h"

#include <gtest/gtest.h>

#include <deque>
#include <memory>
#include <optional>
#include <vector>

#include "broker/server/fetch/fetch_testing.h"

namespace conclave::broker {

namespace {

// The server's end of a stream whose client takes a message only when the test says so.
class HeldStream : public FetchStream::Stream {
 public:
  void Start(MessageHandler<v1::FetchRequest>* started) override { handler = started; }
  void Send(const fetch_methods::FetchResponse& message) override {
    EXPECT_FALSE(sent);
    sent = message;
  }
  void Finish(absl::Status status) override { end = ErrorCodeOf(status); }
  void SetReading(bool) override {}
  size_t pending_bytes() const override { return sent ? 1 : 0; }
  const RequestContext& context() const override { return caller; }

  MessageHandler<v1::FetchRequest>* handler = nullptr;
  std::optional<fetch_methods::FetchResponse> sent;
  std::optional<v1::ErrorCode> end;
  RequestContext caller;
};

class FetchStreamTest : public FetchTest {
 protected:
  static constexpr log_testing::BatchSpec kLarge = {.value_bytes = 100'000};

  FetchStreamTest() : FetchTest(/*tail_bytes=*/1000) {}

  void Open(v1::FetchRequest request) {
    auto stream = std::make_unique<HeldStream>();
    held_ = stream.get();
    fetch_.emplace(context_, std::move(stream), [] {});
    fetch_->Start();
    held_->handler->OnMessage(std::move(request));
  }
  // Returns the next message, which is empty if there is none.
  fetch_methods::FetchResponse Receive() {
    RunMilliseconds(1);
    if (!held_->sent) return {};
    fetch_methods::FetchResponse message = *std::exchange(held_->sent, std::nullopt);
    held_->handler->OnDrained();
    return message;
  }

  // Opens a stream to partition 0, whose messages have grown to their full size by a large batch of
  // partition 1.
  void OpenAtFullSize() {
    Append(0, 0);
    Append(1, 1, {.value_bytes = 900'000});
    Open(RequestFor(2));
    for (int i = 0; i < 3; ++i) Receive();
    earlier_reads_ = world_.reads.finished();
  }
  uint64_t FinishedReads() const { return world_.reads.finished() - earlier_reads_; }

  uint64_t earlier_reads_ = 0;
  HeldStream* held_ = nullptr;
  std::optional<FetchStream> fetch_;
};

TEST_F(FetchStreamTest, TheFirstMessageHasEveryPartitionAndLaterOnesOnlyNews) {
  for (int i = 0; i < 3; ++i) Append(i, 0);
  Open(RequestFor(3));
  EXPECT_EQ(NextOffsets(Receive()), (std::vector<int64_t>{0, 0, 0}));
  lookups_ = 0;
  Append(1, 2);
  EXPECT_EQ(NextOffsets(Receive()), std::vector<int64_t>{2});
  EXPECT_EQ(lookups_, 2);
  EXPECT_TRUE(NextOffsets(Receive()).empty());
}

TEST_F(FetchStreamTest, NewRecordsDoNotWaitForOldOnesOfAnotherPartition) {
  Append(0, 1, kLarge);
  Append(1, 0);
  world_.reader.Pause();
  Open(RequestFor(2));
  Receive();
  Append(1, 2);
  EXPECT_EQ(NextOffsets(Receive()), std::vector<int64_t>{2});
  world_.reader.Resume();
  EXPECT_EQ(NextOffsets(Receive()), std::vector<int64_t>{1});
  EXPECT_EQ(budget_.shares(), 0u);
}

TEST_F(FetchStreamTest, ReadsOneMessageAheadOfASlowClientAndDeliversEverythingOnce) {
  OpenAtFullSize();
  world_.reader.Pause();
  Append(0, 45, kLarge);
  world_.reader.Resume();
  RunMilliseconds(1000);
  EXPECT_EQ(FinishedReads(), 2u);
  for (const int64_t next : {10, 20, 30, 40, 45}) {
    EXPECT_EQ(NextOffsets(Receive()), std::vector{next});
  }
  EXPECT_EQ(FinishedReads(), 5u);
}

TEST_F(FetchStreamTest, AmongManyReadersItReadsOnlyItsShareAndNothingAhead) {
  std::deque<ReadMemoryLimiter::Share> others;
  while (budget_.shares() < 99) others.emplace_back(budget_);
  OpenAtFullSize();
  world_.reader.Pause();
  Append(0, 10, kLarge);
  world_.reader.Resume();
  RunMilliseconds(1000);
  EXPECT_EQ(FinishedReads(), 1u);
  EXPECT_EQ(NextOffsets(Receive()), std::vector<int64_t>{3});
  EXPECT_EQ(NextOffsets(Receive()), std::vector<int64_t>{6});
}

TEST_F(FetchStreamTest, ASlowLinkGetsSmallMessagesAndNoReadIsRepeated) {
  for (int i = 0; i < 3; ++i) Append(i, 2, kLarge);
  Open(RequestFor(3));
  Receive();
  for (const int64_t next : {1, 1, 1, 2, 2, 2}) {
    RunMilliseconds(1000);
    EXPECT_EQ(NextOffsets(Receive()), std::vector{next});
  }
  EXPECT_EQ(FinishedReads(), 6u);
}

TEST_F(FetchStreamTest, PartitionsTakeTurnsInFullMessages) {
  for (int i = 0; i < 3; ++i) Append(i, 3, kLarge);
  v1::FetchRequest request = RequestFor(3);
  request.set_max_bytes(1);
  Open(request);
  std::vector<int> served;
  for (int i = 0; i < 12; ++i) {
    const fetch_methods::FetchResponse message = Receive();
    for (size_t at = 0; at < message.payloads.size(); ++at) {
      if (message.payloads[at].empty()) continue;
      served.push_back(message.message.partitions(static_cast<int>(at)).partition());
    }
  }
  EXPECT_EQ(served, (std::vector{0, 1, 2, 0, 1, 2, 0, 1, 2}));
}

TEST_F(FetchStreamTest, RecordsThatWereReadAheadAreNotSentAfterTheLeadershipHasEnded) {
  OpenAtFullSize();
  world_.reader.Pause();
  Append(0, 30, kLarge);
  world_.reader.Resume();
  RunMilliseconds(1000);
  Resign(0);
  EXPECT_EQ(NextOffsets(Receive()), std::vector<int64_t>{10});
  const fetch_methods::FetchResponse last = Receive();
  ASSERT_EQ(NextOffsets(last), std::vector<int64_t>{10});
  EXPECT_TRUE(last.payloads[0].empty());
  EXPECT_EQ(held_->end, v1::NOT_LEADER_OR_FOLLOWER);
}

}  // namespace

}  // namespace conclave::broker
