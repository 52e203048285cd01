// Runs Worker and its JobRunner against a fake broker that listens on a real port.
#include "client/blocking/worker.h"

#include <gtest/gtest.h>

#include <latch>
#include <map>
#include <memory>
#include <stdexcept>
#include <utility>

#include "client/base/client_runtime.h"
#include "client/testing/fake_broker.h"
#include "client/testing/fake_queue.h"
#include "common/base/error/error.h"

namespace conclave::client {
namespace {

class WorkerTest : public testing::Test {
 protected:
  // The outcomes that the broker has confirmed, by offset.
  using Outcomes = std::map<int64_t, v1::AcknowledgeType>;

  WorkerTest() {
    runtime_.Run([this] {
      world_.add_methods = [this](int, MethodTable& methods, Executor& executor) {
        client_testing::AddQueueMethods(&queue_, world_, methods, executor);
      };
      broker_ = std::make_unique<client_testing::FakeBroker>(world_, 1, runtime_.transport(),
                                                             runtime_.executor(), "127.0.0.1:0");
      world_.CreateTopic("t", 1);
      options_.bootstrap = {world_.endpoints[1]};
    });
  }
  ~WorkerTest() override { runtime_.executor().Stop(); }

  v1::ErrorCode RunWorker(JobRunner::Handler handle) {
    worker_ = std::make_unique<Worker>(options_);
    return ErrorCodeOf(worker_->Run(
        std::move(handle), [this](const Job& job, JobOutcome outcome, const absl::Status& result) {
          EXPECT_EQ(result, absl::OkStatus());
          confirmed_[job.record.offset()] = outcome.type();
        }));
  }

  static JobOutcome ExpectNoJob(const Job& job) {
    ADD_FAILURE() << "the worker has started " << ToString(job);
    return JobOutcome::Accept();
  }

  ShareOptions options_{.group = "g", .topics = {"t"}, .max_wait = Duration::Seconds(10)};
  client_testing::FakeWorld world_;
  ClientRuntime runtime_;
  std::unique_ptr<client_testing::FakeBroker> broker_;
  client_testing::FakeQueue queue_;
  std::unique_ptr<Worker> worker_;
  Outcomes confirmed_;
};

TEST_F(WorkerTest, AnExceptionReleasesItsJobAndTheWorkerContinues) {
  const auto handle = [this](const Job& job) {
    if (job.record.offset() == 1) throw std::runtime_error("the mail server is down");
    worker_->Stop();
    return JobOutcome::Reject();
  };
  EXPECT_EQ(RunWorker(handle), v1::NONE);
  EXPECT_EQ(confirmed_,
            (Outcomes{{1, v1::ACKNOWLEDGE_TYPE_RELEASE}, {2, v1::ACKNOWLEDGE_TYPE_REJECT}}));
}

TEST_F(WorkerTest, AStopFinishesTheRunningJobsAndStartsNoOthers) {
  options_.concurrency = 2;
  options_.prefetch = 5;
  std::latch running(2);
  const auto handle = [&](const Job& job) {
    if (job.record.offset() > 2) return ExpectNoJob(job);
    running.arrive_and_wait();
    worker_->Stop();
    return JobOutcome::Accept();
  };
  EXPECT_EQ(RunWorker(handle), v1::NONE);
  EXPECT_EQ(confirmed_,
            (Outcomes{{1, v1::ACKNOWLEDGE_TYPE_ACCEPT}, {2, v1::ACKNOWLEDGE_TYPE_ACCEPT}}));
  runtime_.Run([this] { EXPECT_EQ(queue_.epochs.back(), -1); });
}

TEST_F(WorkerTest, AStopAlsoEndsALaterRun) {
  Worker worker(options_);
  worker.Stop();
  EXPECT_EQ(worker.Run(ExpectNoJob), absl::OkStatus());
}

TEST_F(WorkerTest, ADeniedPermissionEndsTheRun) {
  runtime_.Run([this] { queue_.refusal = MakeError(v1::GROUP_AUTHORIZATION_FAILED, "denied"); });
  EXPECT_EQ(RunWorker(ExpectNoJob), v1::GROUP_AUTHORIZATION_FAILED);
}

TEST_F(WorkerTest, RefusesToRunWithoutAThread) {
  options_.concurrency = 0;
  EXPECT_EQ(RunWorker(ExpectNoJob), v1::INVALID_CONFIG);
}

}  // namespace
}  // namespace conclave::client
