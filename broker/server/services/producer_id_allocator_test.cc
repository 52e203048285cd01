#include "broker/server/services/producer_id_allocator.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "broker/server/testing/fake_controller.h"
#include "common/base/error/error.h"
#include "common/network/transport/memory_transport.h"
#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_executor.h"
#include "common/testing/sim/sim_scheduler.h"

namespace conclave::broker {
namespace {

using Result = absl::StatusOr<v1::InitProducerIdResponse>;

class ProducerIdAllocatorTest : public ::testing::Test {
 protected:
  // Adds the result to `results_` when it arrives.
  void Request(const v1::InitProducerIdRequest& request = {}) {
    ids_.Init(request, RespondTo<v1::InitProducerIdResponse>(
                           [this](Result result) { results_.push_back(std::move(result)); }));
  }

  // Requests the epoch after `epoch` and returns the result.
  Result RequestNextEpoch(int64_t id, int32_t epoch) {
    v1::InitProducerIdRequest request;
    request.set_producer_id(id);
    request.set_producer_epoch(epoch);
    Request(request);
    scheduler_.RunFor(Duration::Seconds(1));
    return results_.back();
  }

  std::vector<int64_t> Ids() const {
    std::vector<int64_t> ids;
    for (const Result& result : results_) ids.push_back(result.ok() ? result->producer_id() : -1);
    return ids;
  }

  SimScheduler scheduler_;
  SimClock clock_{scheduler_};
  SimExecutor executor_{scheduler_, clock_};
  SimExecutor controller_executor_{scheduler_, clock_};
  MemoryNetwork network_;
  std::unique_ptr<Transport> transport_ = network_.Join("broker");
  FakeController controller_{network_, "c1", controller_executor_};
  FailoverCaller caller_{
      *transport_, executor_, std::vector<std::string>{controller_.endpoint}, {}};
  std::optional<BrokerEpoch> broker_epoch_ = BrokerEpoch(9);
  ProducerIdAllocator ids_{BrokerId(4), [this] { return broker_epoch_; }, caller_, executor_};
  std::vector<Result> results_;
};

TEST_F(ProducerIdAllocatorTest, AssignsEachIdOnce) {
  // All three requests wait for the first block, which has only two ids.
  for (int i = 0; i < 3; ++i) Request();
  EXPECT_TRUE(results_.empty());
  scheduler_.RunFor(Duration::Seconds(1));
  Request();
  EXPECT_EQ(Ids(), (std::vector<int64_t>{1000, 1001, 2000, 2001}));
  ASSERT_EQ(controller_.allocations.size(), 2u);
  EXPECT_EQ(controller_.allocations[0].broker_id(), 4);
  EXPECT_EQ(controller_.allocations[0].broker_epoch(), 9);
}

TEST_F(ProducerIdAllocatorTest, RaisesTheEpochOfAKnownProducer) {
  const Result next = RequestNextEpoch(17, 3);
  ASSERT_TRUE(next.ok()) << next.status();
  EXPECT_EQ(next->producer_id(), 17);
  EXPECT_EQ(next->producer_epoch(), 4);
  EXPECT_TRUE(controller_.allocations.empty());
}

TEST_F(ProducerIdAllocatorTest, AProducerWithoutEpochsLeftGetsANewId) {
  const Result last = RequestNextEpoch(17, 32766);
  ASSERT_TRUE(last.ok()) << last.status();
  EXPECT_EQ(last->producer_epoch(), 32767);
  const Result next = RequestNextEpoch(17, 32767);
  ASSERT_TRUE(next.ok()) << next.status();
  EXPECT_EQ(next->producer_id(), 1000);
  EXPECT_EQ(next->producer_epoch(), 0);
}

TEST_F(ProducerIdAllocatorTest, RefusesAnIncompleteOrInvalidRequest) {
  v1::InitProducerIdRequest only_id;
  only_id.set_producer_id(17);
  Request(only_id);
  ASSERT_EQ(results_.size(), 1u);
  EXPECT_EQ(ErrorCodeOf(results_[0].status()), v1::INVALID_REQUEST);
  EXPECT_EQ(ErrorCodeOf(RequestNextEpoch(-1, 0).status()), v1::INVALID_REQUEST);
  EXPECT_EQ(ErrorCodeOf(RequestNextEpoch(17, 32768).status()), v1::INVALID_REQUEST);
}

TEST_F(ProducerIdAllocatorTest, IsNotReadyBeforeTheBrokerIsRegistered) {
  broker_epoch_.reset();
  Request();
  ASSERT_EQ(results_.size(), 1u);
  EXPECT_EQ(ErrorCodeOf(results_[0].status()), v1::NOT_READY);
  EXPECT_TRUE(controller_.allocations.empty());
  broker_epoch_ = BrokerEpoch(9);
  Request();
  scheduler_.RunFor(Duration::Seconds(1));
  EXPECT_EQ(Ids(), (std::vector<int64_t>{-1, 1000}));
}

// The broker registers again after this error, so the producer must try again.
TEST_F(ProducerIdAllocatorTest, AnInvalidRegistrationIsATemporaryError) {
  controller_.error = MakeError(v1::STALE_BROKER_EPOCH, "refused by the test");
  Request();
  scheduler_.RunFor(Duration::Seconds(1));
  ASSERT_EQ(results_.size(), 1u);
  EXPECT_EQ(ErrorCodeOf(results_[0].status()), v1::NOT_READY);
  controller_.error = absl::OkStatus();
  Request();
  scheduler_.RunFor(Duration::Seconds(1));
  EXPECT_TRUE(results_.back().ok()) << results_.back().status();
}

TEST_F(ProducerIdAllocatorTest, ReturnsAFinalErrorOfTheController) {
  controller_.error = MakeError(v1::INCONSISTENT_VOTER_SET, "refused by the test");
  Request();
  Request();
  scheduler_.RunFor(Duration::Seconds(1));
  ASSERT_EQ(results_.size(), 2u);
  EXPECT_EQ(ErrorCodeOf(results_[0].status()), v1::INCONSISTENT_VOTER_SET);
  EXPECT_EQ(ErrorCodeOf(results_[1].status()), v1::INCONSISTENT_VOTER_SET);
}

}  // namespace
}  // namespace conclave::broker
