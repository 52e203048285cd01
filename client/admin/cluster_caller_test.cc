#include "client/admin/cluster_caller.h"

#include <gtest/gtest.h>

#include <optional>

#include "client/testing/fake_cluster.h"
#include "common/base/error/error.h"
#include "common/network/rpc/metadata_methods.h"

namespace conclave::client {
namespace {

class ClusterCallerTest : public testing::Test {
 protected:
  v1::ErrorCode Call() {
    std::optional<v1::ErrorCode> code;
    caller_->Call<v1::GetMetadataRequest, v1::GetMetadataResponse>(
        metadata_methods::kGetMetadata, {}, Repeatable::kYes, cluster_.clock().Now() + kTimeout,
        [&](absl::StatusOr<v1::GetMetadataResponse> answer) {
          code = ErrorCodeOf(answer.status());
        });
    cluster_.RunFor(kTimeout);
    return code.value();
  }
  void Make(std::vector<std::string> bootstrap) {
    caller_.emplace(ClusterCaller::Options{std::move(bootstrap), kTimeout, Duration::Seconds(1)},
                    cluster_.transport(), cluster_.executor());
  }

  static constexpr Duration kTimeout = Duration::Seconds(5);
  client_testing::FakeCluster cluster_;
  std::optional<ClusterCaller> caller_;
};

TEST_F(ClusterCallerTest, AsksALearnedBrokerAfterATimeout) {
  Make({cluster_.bootstrap().front()});
  EXPECT_EQ(Call(), v1::NONE);
  cluster_.wire().CutBothWays(cluster_.kClient, cluster_.NameOf(1));
  EXPECT_EQ(Call(), v1::NONE);
}

TEST_F(ClusterCallerTest, WrongOptionsAreAnErrorOfEachCall) {
  Make({});
  EXPECT_EQ(Call(), v1::INVALID_CONFIG);
}

}  // namespace
}  // namespace conclave::client
