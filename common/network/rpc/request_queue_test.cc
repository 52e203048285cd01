#include "common/network/rpc/request_queue.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "common/base/error/error.h"
#include "common/testing/sim/sim_clock.h"
#include "common/testing/sim/sim_executor.h"
#include "common/testing/sim/sim_scheduler.h"

namespace conclave {
namespace {

class RequestQueueTest : public testing::Test {
 protected:
  // Adds requests that run until the test destroys their turns.
  void Add(const std::string& client, int count, const std::string& method = "List") {
    for (int i = 0; i < count; ++i) {
      queue_->Add(client, method, clock_.Now() + Duration::Seconds(10), [this, client](auto turn) {
        events_ += ErrorCodeOf(turn.status()) == v1::OVERLOADED ? "-" : client;
        if (turn.ok()) turns_.push_back(*turn);
      });
    }
  }
  std::string EventsWithin(int seconds) {
    scheduler_.RunFor(Duration::Seconds(seconds));
    return std::exchange(events_, "");
  }

  SimScheduler scheduler_;
  SimClock clock_{scheduler_};
  SimExecutor executor_{scheduler_, clock_};
  std::vector<RequestQueue::Turn> turns_;
  std::shared_ptr<RequestQueue> queue_ = std::make_shared<RequestQueue>(executor_);
  std::string events_;
};

TEST_F(RequestQueueTest, ABacklogDelaysNeitherTheNodeNorOtherClients) {
  Add("a", 100);
  Add("b", 2);
  executor_.Post([this] { events_ += "N"; });
  EXPECT_EQ(EventsWithin(1), "aNbabaaaaaa");
}

TEST_F(RequestQueueTest, ARequestWaitsOnlyForItsOwnMethodAndUntilItsDeadline) {
  Add("a", 11);
  EXPECT_EQ(EventsWithin(1), "aaaaaaaa");
  turns_.pop_back();
  EXPECT_EQ(EventsWithin(1), "a");
  Add("a", 1, "Describe");
  EXPECT_EQ(EventsWithin(1), "a");
  EXPECT_EQ(EventsWithin(8), "--");
  turns_.clear();
  Add("a", 9);
  EXPECT_EQ(EventsWithin(1), "aaaaaaaa");
}

}  // namespace
}  // namespace conclave
