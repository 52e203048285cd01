#include "common/network/rpc/guarded_stream.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <list>
#include <string>

#include "common/base/error/error.h"
#include "common/network/rpc/allow_all_guard.h"
#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_executor.h"
#include "common/testing/sim/sim_scheduler.h"
#include "conclave/v1/produce.pb.h"

namespace conclave {
namespace {

using StreamItem = v1::ProducePartition;

// Allows one message each second.
struct OnePerSecondGuard : AllowAllGuard {
  explicit OnePerSecondGuard(const Clock& time) : clock(time), paid_at(time.Now()) {}
  std::optional<int64_t> Quota() override { return 1; }
  void Charge(size_t) override { paid_at = std::max(paid_at, clock.Now()) + Duration::Seconds(1); }
  Duration ThrottleTime() override { return paid_at - clock.Now(); }

  const Clock& clock;
  MonotonicTime paid_at;
};

// Stands for both the network and the handler. It notes what passes the guard in `events`.
struct StreamEnds : TypedServerStream<StreamItem, StreamItem>, MessageHandler<StreamItem> {
  explicit StreamEnds(std::string& log) : events(log) {}

  void Start(MessageHandler<StreamItem>* handler) override { input = handler; }
  void Send(const StreamItem& message) override { events += message.topic()[0]; }
  void Finish(absl::Status status) override { events += status.ok() ? "." : "!"; }
  void SetReading(bool) override {}
  size_t pending_bytes() const override { return 0; }
  const RequestContext& context() const override { return client; }
  void OnMessage(StreamItem message) override { Send(message); }
  void OnHalfClose() override { events += "."; }
  void OnClosed(absl::Status) override {}

  std::string& events;
  RequestContext client;
  MessageHandler<StreamItem>* input = nullptr;
};

class GuardedStreamTest : public testing::Test {
 protected:
  struct Opened {
    GuardedStream<StreamItem, StreamItem>& output;
    MessageHandler<StreamItem>& input;
  };

  Opened Open(v1::QuotaKind quota) {
    auto owned = std::make_unique<StreamEnds>(events_);
    StreamEnds& ends = *owned;
    auto& stream = streams_.emplace_back(std::move(owned), RequestContext{.guard = guard_}, quota,
                                         memory_, executor_);
    stream.Start(&ends);
    return {stream, *ends.input};
  }
  static StreamItem Of(char letter, size_t bytes = 1) {
    StreamItem message;
    message.set_topic(std::string(bytes, letter));
    return message;
  }
  std::string EventsWithin(int milliseconds) {
    scheduler_.RunFor(Duration::Milliseconds(milliseconds));
    return std::exchange(events_, "");
  }

  SimScheduler scheduler_;
  SimClock clock_{scheduler_};
  SimExecutor executor_{scheduler_, clock_};
  const std::shared_ptr<OnePerSecondGuard> guard_ = std::make_shared<OnePerSecondGuard>(clock_);
  FairBudget memory_{1 << 20};
  std::string events_;
  std::list<GuardedStream<StreamItem, StreamItem>> streams_;
};

TEST_F(GuardedStreamTest, ProduceStreamsThatWereOpenedEarlierShareTheQuota) {
  const Opened first = Open(v1::QUOTA_KIND_PRODUCE);
  const Opened second = Open(v1::QUOTA_KIND_PRODUCE);
  first.input.OnMessage(Of('a'));
  second.input.OnMessage(Of('b'));
  first.input.OnMessage(Of('c'));
  first.input.OnHalfClose();
  EXPECT_EQ(EventsWithin(900), "a");
  EXPECT_EQ(EventsWithin(1000), "b");
  EXPECT_EQ(EventsWithin(1000), "c.");
  EXPECT_EQ(memory_.used_bytes(), 0u);
}

TEST_F(GuardedStreamTest, FetchStreamsThatWereOpenedEarlierShareTheQuota) {
  const Opened first = Open(v1::QUOTA_KIND_FETCH);
  const Opened second = Open(v1::QUOTA_KIND_FETCH);
  first.output.Send(Of('a'));
  second.output.Send(Of('b'));
  second.output.Finish(absl::OkStatus());
  EXPECT_GT(second.output.pending_bytes(), 0u);
  EXPECT_EQ(EventsWithin(900), "a");
  EXPECT_EQ(EventsWithin(1000), "b.");
}

TEST_F(GuardedStreamTest, TheWaitEndsWhenTheQuotaIsRemoved) {
  const Opened stream = Open(v1::QUOTA_KIND_PRODUCE);
  for (const char letter : {'a', 'b', 'c', 'd'}) stream.input.OnMessage(Of(letter));
  guard_->paid_at = clock_.Now();
  EXPECT_EQ(EventsWithin(600), "abcd");
}

TEST_F(GuardedStreamTest, TheWaitingRecordsOfAClosedStreamAreNotStored) {
  const Opened stream = Open(v1::QUOTA_KIND_PRODUCE);
  for (const char letter : {'a', 'b'}) stream.input.OnMessage(Of(letter));
  stream.input.OnClosed(absl::CancelledError(""));
  EXPECT_EQ(EventsWithin(5000), "a");
}

TEST_F(GuardedStreamTest, EndsIfItsWaitingMessagesExceedTheMemoryOfItsUser) {
  const Opened stream = Open(v1::QUOTA_KIND_PRODUCE);
  for (const char letter : {'a', 'b', 'c', 'd'}) stream.input.OnMessage(Of(letter, 400'000));
  EXPECT_EQ(EventsWithin(5000), "a!");
  EXPECT_EQ(memory_.used_bytes(), 0u);
}

}  // namespace
}  // namespace conclave
