#include "client/group/coordinator_caller.h"

#include <gtest/gtest.h>

#include <optional>
#include <vector>

#include "client/testing/fake_cluster.h"
#include "common/base/error/error.h"
#include "common/network/rpc/group_methods.h"
#include "common/network/rpc/server.h"

namespace conclave::client {

namespace {

// Brokers 1 and 2 have outdated metadata and name each other as the coordinator. Broker 3 is the
// coordinator, but only the second lookup names it.
class CoordinatorCallerTest : public testing::Test {
 protected:
  void AddMethods(int broker, MethodTable& methods, Executor& executor) {
    methods.Unary(group_methods::kFindCoordinator, executor,
                  [this](const v1::FindCoordinatorRequest&, RequestContext,
                         Responder<v1::FindCoordinatorResponse> answer) {
                    v1::FindCoordinatorResponse response;
                    response.set_endpoint(cluster_.world().endpoints[++lookups_ == 1 ? 1 : 3]);
                    answer(std::move(response));
                  });
    methods.Unary(group_methods::kFetchOffsets, executor,
                  [this, broker](const v1::FetchOffsetsRequest&, RequestContext,
                                 Responder<v1::FetchOffsetsResponse> answer) {
                    asked_.push_back(broker);
                    if (broker == 3) return answer(v1::FetchOffsetsResponse());
                    v1::NodeHint hint;
                    hint.set_endpoint(cluster_.world().endpoints[3 - broker]);
                    answer(MakeError(v1::NOT_COORDINATOR, "ask the other broker", hint));
                  });
  }

  int lookups_ = 0;
  std::vector<int> asked_;
  client_testing::FakeCluster cluster_{
      3, 1, [this](int broker, MethodTable& methods, Executor& executor) {
        AddMethods(broker, methods, executor);
      }};
};

TEST_F(CoordinatorCallerTest, LooksUpTheCoordinatorAgainWhenAHintWasWrong) {
  CoordinatorCaller caller({.bootstrap = cluster_.bootstrap()}, "group", cluster_.transport(),
                           cluster_.executor(), Random(1));
  std::optional<absl::Status> status;
  caller.Call<v1::FetchOffsetsRequest, v1::FetchOffsetsResponse>(
      group_methods::kFetchOffsets, {}, cluster_.clock().Now() + Duration::Seconds(30), nullptr,
      [&](absl::StatusOr<v1::FetchOffsetsResponse> response) { status = response.status(); });
  ASSERT_TRUE(cluster_.RunUntil([&] { return status.has_value(); }));
  EXPECT_EQ(*status, absl::OkStatus());
  EXPECT_EQ(asked_, (std::vector<int>{1, 2, 3}));
}

}  // namespace

}  // namespace conclave::client
