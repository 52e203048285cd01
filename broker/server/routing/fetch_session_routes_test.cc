#include "broker/server/routing/fetch_session_routes.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_executor.h"

namespace conclave::broker {
namespace {

using testing::ElementsAre;

class FetchSessionRoutesTest : public testing::Test {
 protected:
  // Opens a session with three partitions.
  void Open(int32_t partition_bytes) {
    SimScheduler scheduler;
    SimClock clock(scheduler);
    SimExecutor executor(scheduler, clock);
    const ShardDispatcher shards({}, executor);
    v1::FetchSessionRequest request;
    for (int partition = 0; partition < 3; ++partition) {
      v1::FetchPartition& asked = *request.mutable_fetch()->add_partitions();
      asked.set_partition(partition);
      asked.set_max_bytes(partition_bytes);
    }
    ASSERT_TRUE(routes_.Split(request, ShardFinder(BrokerId(1), shards)).ok());
  }

  // Returns the partitions that get records, if the shards offer 100 bytes each in this order.
  std::vector<int> Serve(const std::vector<int>& offered, int32_t max_bytes) {
    fetch_methods::FetchResponse response;
    for (const int partition : offered) {
      response.message.add_partitions()->set_partition(partition);
      response.payloads.emplace_back(std::string(100, 'b'));
    }
    routes_.Finish(response, max_bytes);
    std::vector<int> served;
    for (int i = 0; i < response.message.partitions_size(); ++i) {
      if (!response.payloads[static_cast<size_t>(i)].empty())
        served.push_back(response.message.partitions(i).partition());
    }
    return served;
  }

  FetchSessionRoutes routes_;
};

TEST_F(FetchSessionRoutesTest, TheFirstResponseHasTheOrderOfTheRequest) {
  Open(100);
  EXPECT_THAT(Serve({2, 0, 1}, 300), ElementsAre(0, 1, 2));
}

TEST_F(FetchSessionRoutesTest, OnlyTheFirstBatchMayExceedTheLimitOfItsPartition) {
  Open(99);
  EXPECT_THAT(Serve({0, 1, 2}, 300), ElementsAre(0));
  EXPECT_THAT(Serve({0, 1, 2}, 300), ElementsAre(1));
}

TEST_F(FetchSessionRoutesTest, PartitionsTakeTurnsInWhateverOrderTheShardsAnswer) {
  Open(100);
  EXPECT_THAT(Serve({0, 1, 2}, 1), ElementsAre(0));
  EXPECT_THAT(Serve({1, 0, 2}, 1), ElementsAre(1));
  EXPECT_THAT(Serve({2, 1, 0}, 1), ElementsAre(2));
  EXPECT_THAT(Serve({2, 0}, 1), ElementsAre(0));
}

}  // namespace
}  // namespace conclave::broker
