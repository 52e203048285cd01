#include "common/network/grpc/immediate_completion.h"

#include <gmock/gmock.h>
#include <grpcpp/alarm.h>
#include <grpcpp/completion_queue.h>
#include <grpcpp/server_builder.h>
#include <grpcpp/version_info.h>
#include <gtest/gtest.h>

#include <memory>
#include <optional>

#include "common/network/grpc/completion.h"

namespace conclave::grpc_transport {
namespace {

// An operation that ends when the test cancels it. gRPC reports that with `ok` = false.
struct Operation final : Completion {
  explicit Operation(grpc::CompletionQueue& queue) {
    alarm.Set(&queue, gpr_inf_future(GPR_CLOCK_MONOTONIC), tag());
  }
  void OnCompleted(bool ok) override { result = ok; }
  void* tag() { return static_cast<Completion*>(this); }

  grpc::Alarm alarm;
  std::optional<bool> result;
};

class ImmediateCompletionTest : public testing::Test {
 protected:
  ~ImmediateCompletionTest() override {
    queue_.Shutdown();
    EXPECT_FALSE(HandleEvent()) << "the queue has another event";
  }
  bool HandleEvent() {
    void* tag = nullptr;
    bool ok = false;
    if (!queue_.Next(&tag, &ok)) return false;
    static_cast<Completion*>(tag)->OnCompleted(ok);
    return true;
  }

  // A test that constructs a CompletionQueue itself does not link with a current Abseil.
  const std::unique_ptr<grpc::CompletionQueue> owned_queue_ =
      grpc::ServerBuilder().AddCompletionQueue();
  grpc::CompletionQueue& queue_ = *owned_queue_;
};

TEST_F(ImmediateCompletionTest, ReturnsTheResultOfAnOperationThatEndsAtOnce) {
  Operation own(queue_);
  std::optional<bool> result =
      StartAndTakeCompletion(queue_, own.tag(), [&] { own.alarm.Cancel(); });
  EXPECT_EQ(own.result, std::nullopt);
  // A current gRPC reports the cancelled alarm through the queue instead of at once.
  if (GRPC_CPP_VERSION_MINOR != 51 && !result && HandleEvent()) result = own.result;
  EXPECT_EQ(result, false);
}

TEST_F(ImmediateCompletionTest, LeavesALaterEndAndOtherEventsToTheQueue) {
  Operation own(queue_);
  Operation other(queue_);
  EXPECT_EQ(StartAndTakeCompletion(queue_, own.tag(), [&] { other.alarm.Cancel(); }), std::nullopt);
  EXPECT_EQ(other.result, std::nullopt);
  ASSERT_TRUE(HandleEvent());
  EXPECT_EQ(other.result, false);
  own.alarm.Cancel();
  ASSERT_TRUE(HandleEvent());
  EXPECT_EQ(own.result, false);
}

}  // namespace
}  // namespace conclave::grpc_transport
