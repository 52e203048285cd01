#include "broker/server/request_forwarder.h"

#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <utility>

#include "common/network/rpc/admin_methods.h"
#include "common/network/rpc/client.h"
#include "common/network/transport/memory_transport.h"
#include "common/testing/allow_all_gate.h"
#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_executor.h"
#include "common/testing/sim/sim_scheduler.h"

namespace conclave::broker {
namespace {

// Only the second of the broker's two controllers runs.
class RequestForwarderTest : public testing::Test {
 protected:
  RequestForwarderTest() {
    MethodTable of_controller{std::make_shared<AllowAllGate>()};
    of_controller.Unary(admin_methods::kGetHealth, executor_,
                        [this](const v1::GetHealthRequest&, const RequestContext&,
                               Responder<v1::GetHealthResponse> respond) {
                          v1::GetHealthResponse response;
                          response.set_topics(++requests_);
                          respond(response);
                        });
    controller_ = transport_->Listen("host:2", of_controller.ServerMethods()).value();
    MethodTable of_broker{std::make_shared<AllowAllGate>()};
    forwarder_.AddMethods(of_broker, [this](const std::string&) { return cluster_check_; });
    broker_ = transport_->Listen("host:3", of_broker.ServerMethods()).value();
  }
  ~RequestForwarderTest() override { executor_.Stop(); }

  absl::StatusOr<v1::GetHealthResponse> AskBroker() {
    std::optional<absl::StatusOr<v1::GetHealthResponse>> answer;
    CallMethod(*transport_, "host:3", admin_methods::kGetHealth, v1::GetHealthRequest(), {},
               executor_, [&](auto result) { answer = std::move(result); });
    scheduler_.RunFor(RequestForwarder::kTimeout + Duration::Seconds(1));
    return answer.value();
  }

  SimScheduler scheduler_;
  SimClock clock_{scheduler_};
  SimExecutor executor_{scheduler_, clock_};
  MemoryNetwork network_;
  std::unique_ptr<Transport> transport_ = network_.Join("host");
  RequestForwarder forwarder_{
      ClusterId::FromRandom(1, 2), {"host:1", "host:2"}, *transport_, executor_};
  std::unique_ptr<Server> controller_;
  std::unique_ptr<Server> broker_;
  absl::Status cluster_check_;
  int requests_ = 0;
};

TEST_F(RequestForwarderTest, FindsTheControllerThatAnswers) {
  EXPECT_EQ(AskBroker().value().topics(), 1);
}

TEST_F(RequestForwarderTest, ForwardsNoRequestForAnotherCluster) {
  cluster_check_ = MakeError(v1::INCONSISTENT_CLUSTER_ID, "refused by the test");
  EXPECT_EQ(ErrorCodeOf(AskBroker().status()), v1::INCONSISTENT_CLUSTER_ID);
  EXPECT_EQ(requests_, 0);
}

TEST_F(RequestForwarderTest, AnswersAClientWithoutADeadlineIfNoControllerRuns) {
  controller_.reset();
  EXPECT_FALSE(AskBroker().ok());
}

}  // namespace
}  // namespace conclave::broker
