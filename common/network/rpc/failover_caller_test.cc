#include "common/network/rpc/failover_caller.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/error/error.h"
#include "common/network/rpc/admin_methods.h"
#include "common/network/rpc/server.h"
#include "common/network/transport/memory_transport.h"
#include "common/testing/allow_all_gate.h"
#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_executor.h"
#include "common/testing/sim/sim_scheduler.h"

namespace conclave {
namespace {

class FailoverCallerTest : public ::testing::Test {
 protected:
  // Returns the result of a call whose attempts get these responses, one after the other. The last
  // response is repeated.
  absl::Status Call(std::vector<v1::ErrorCode> answers, Repeatable repeatable,
                    const std::string& message = "refused by the test") {
    attempts_ = 0;
    MethodTable table{std::make_shared<AllowAllGate>()};
    table.Unary(
        admin_methods::kDeleteTopics, server_executor_,
        [this, message, answers = std::move(answers)](v1::DeleteTopicsRequest, RequestContext,
                                                      Responder<v1::DeleteTopicsResponse> respond) {
          const v1::ErrorCode code = answers[std::min(attempts_++, answers.size() - 1)];
          if (code == v1::NONE) return respond(v1::DeleteTopicsResponse());
          respond(MakeError(code, scheduler_.now() < too_late_ ? message : "no time is left"));
        });
    auto server = server_->Listen("server:0", table.ServerMethods());
    EXPECT_TRUE(server.ok()) << server.status();
    FailoverCaller caller(*client_, client_executor_, {(*server)->endpoint()}, {});
    std::optional<absl::Status> result;
    caller.Call<v1::DeleteTopicsRequest, v1::DeleteTopicsResponse>(
        admin_methods::kDeleteTopics, {}, repeatable, scheduler_.now() + Duration::Seconds(3),
        [&result](absl::StatusOr<v1::DeleteTopicsResponse> response) {
          result = response.status();
        });
    scheduler_.RunFor(Duration::Seconds(10));
    EXPECT_TRUE(result);
    return result.value_or(absl::OkStatus());
  }

  SimScheduler scheduler_;
  SimClock clock_{scheduler_};
  MemoryNetwork network_;
  SimExecutor client_executor_{scheduler_, clock_};
  SimExecutor server_executor_{scheduler_, clock_};
  std::unique_ptr<Transport> client_ = network_.Join("client");
  std::unique_ptr<Transport> server_ = network_.Join("server");
  size_t attempts_ = 0;
  MonotonicTime too_late_ = MonotonicTime::Never();
};

TEST_F(FailoverCallerTest, RetriesTemporaryErrorsAtOtherEndpoints) {
  EXPECT_TRUE(Call({v1::NOT_CONTROLLER, v1::NOT_CONTROLLER, v1::NONE}, Repeatable::kNo).ok());
  EXPECT_EQ(attempts_, 3u);
  EXPECT_TRUE(Call({v1::CONTROLLER_CHANGED, v1::NONE}, Repeatable::kYes).ok());
  EXPECT_EQ(ErrorCodeOf(Call({v1::INVALID_TOPIC}, Repeatable::kYes)), v1::INVALID_TOPIC);
  EXPECT_EQ(attempts_, 1u);
}

TEST_F(FailoverCallerTest, ARequestThatMayHaveHadAnEffectIsNotRetried) {
  EXPECT_EQ(ErrorCodeOf(Call({v1::CONTROLLER_CHANGED, v1::NONE}, Repeatable::kNo)),
            v1::CONTROLLER_CHANGED);
  EXPECT_EQ(attempts_, 1u);
}

// An error such as NOT_CONTROLLER does not prove that nothing happened, because an earlier attempt
// may have been executed.
TEST_F(FailoverCallerTest, AnUnknownOutcomeStaysUnknownAfterALaterRefusal) {
  EXPECT_EQ(ErrorCodeOf(Call({v1::NOT_CONTROLLER}, Repeatable::kYes)), v1::NOT_CONTROLLER);
  const absl::Status doubt = Call({v1::CONTROLLER_CHANGED, v1::NOT_CONTROLLER}, Repeatable::kYes);
  EXPECT_EQ(ErrorCodeOf(doubt), v1::REQUEST_TIMED_OUT);
  EXPECT_NE(doubt.message().find("may have been done"), std::string::npos) << doubt;
  EXPECT_EQ(ErrorCodeOf(Call({v1::CONTROLLER_CHANGED, v1::INVALID_TOPIC}, Repeatable::kYes)),
            v1::INVALID_TOPIC);
}

TEST_F(FailoverCallerTest, ARetryJustBeforeTheDeadlineDoesNotHideTheReason) {
  too_late_ = scheduler_.now() + Duration::Milliseconds(2500);
  const absl::Status failed = Call({v1::REQUEST_TIMED_OUT}, Repeatable::kYes, "the real reason");
  EXPECT_NE(failed.message().find("the real reason"), std::string::npos) << failed;
}

TEST_F(FailoverCallerTest, AServerThatClosesEveryConnectionMayServeAnotherProtocol) {
  const absl::Status closed = Call({v1::NETWORK_EXCEPTION}, Repeatable::kYes, "Socket closed");
  EXPECT_NE(closed.message().find("its gRPC port"), std::string::npos) << closed;
}

// A broker that forwards a request reports errors of its own attempts. The last one may have found
// no connection although an earlier one was executed.
TEST_F(FailoverCallerTest, AForwardedConnectionErrorDoesNotProveThatNothingHappened) {
  const std::string quoted =
      "no answer after 2 tries; last error: c1:7300: failed to connect to all addresses; last "
      "error: "
      "UNAVAILABLE: Connection refused";
  EXPECT_EQ(
      ErrorCodeOf(Call({v1::NETWORK_EXCEPTION, v1::NOT_CONTROLLER}, Repeatable::kYes, quoted)),
      v1::REQUEST_TIMED_OUT);
  EXPECT_EQ(ErrorCodeOf(Call({v1::NETWORK_EXCEPTION, v1::NONE}, Repeatable::kNo, quoted)),
            v1::NETWORK_EXCEPTION);
  EXPECT_EQ(attempts_, 1u);
}

// A broker has two executors, and both need the active controller.
TEST_F(FailoverCallerTest, CallersOnDifferentExecutorsShareWhatTheyLearn) {
  int refused = 0;
  MethodTable wrong{std::make_shared<AllowAllGate>()};
  wrong.Unary(admin_methods::kDeleteTopics, server_executor_,
              [&refused](v1::DeleteTopicsRequest, RequestContext,
                         Responder<v1::DeleteTopicsResponse> respond) {
                ++refused;
                v1::NodeHint hint;
                hint.set_endpoint("server:2");
                respond(MakeError(v1::NOT_CONTROLLER, "refused by the test", hint));
              });
  MethodTable right{std::make_shared<AllowAllGate>()};
  right.Unary(
      admin_methods::kDeleteTopics, server_executor_,
      [](v1::DeleteTopicsRequest, RequestContext, Responder<v1::DeleteTopicsResponse> respond) {
        respond(v1::DeleteTopicsResponse());
      });
  const auto one = server_->Listen("server:1", wrong.ServerMethods());
  const auto two = server_->Listen("server:2", right.ServerMethods());
  ASSERT_TRUE(one.ok() && two.ok());

  SimExecutor other_executor(scheduler_, clock_);
  const auto chooser = std::make_shared<EndpointChooser>(std::vector<std::string>{"server:1"});
  FailoverCaller first(*client_, client_executor_, chooser, {});
  FailoverCaller second(*client_, other_executor, chooser, {});
  int answers = 0;
  const auto call = [&](FailoverCaller& caller) {
    caller.Call<v1::DeleteTopicsRequest, v1::DeleteTopicsResponse>(
        admin_methods::kDeleteTopics, {}, Repeatable::kNo, scheduler_.now() + Duration::Seconds(3),
        [&answers](const absl::StatusOr<v1::DeleteTopicsResponse>& response) {
          EXPECT_TRUE(response.ok()) << response.status();
          ++answers;
        });
    scheduler_.RunFor(Duration::Seconds(1));
  };
  call(first);
  EXPECT_EQ(answers, 1);
  EXPECT_EQ(refused, 1);
  // The second caller goes to the right node at once, and its answer needs only its own executor.
  client_executor_.Pause();
  call(second);
  EXPECT_EQ(answers, 2);
  EXPECT_EQ(refused, 1);
}

}  // namespace
}  // namespace conclave
