#include "client/blocking/job_runner.h"

#include <glog/logging.h>

#include <chrono>
#include <exception>
#include <future>
#include <thread>
#include <vector>

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/random/entropy.h"

namespace conclave::client {

absl::Status JobRunner::Run(const ShareOptions& options) {
  RETURN_IF_ERROR(CheckOptions(options));
  executor_.Post([&] { StartConsumer(options); });
  std::vector<std::thread> threads;
  while (threads.size() < options.concurrency) {
    threads.emplace_back([this] {
      while (std::optional<Job> job = NextJob()) {
        const JobOutcome outcome = Handle(*job);
        executor_.Post([this, job = *std::move(job), outcome]() mutable {
          Acknowledge(std::move(job), outcome);
        });
      }
    });
  }
  absl::Status status = WaitForStop();
  executor_.Post([this] {
    consumer_->Drain();
    const MutexLock lock(mutex_);
    is_drained_ = true;
    jobs_changed_.NotifyAll();
  });
  for (std::thread& thread : threads) thread.join();
  CloseConsumer();
  return status;
}

void JobRunner::StartConsumer(const ShareOptions& options) {
  ShareConsumer::Callbacks callbacks;
  callbacks.on_job = [this](Job job) {
    MutexLock lock(mutex_);
    jobs_.push_back(std::move(job));
    lock.Unlock();
    jobs_changed_.NotifyOne();
  };
  callbacks.on_failure = [this](const absl::Status& error) {
    const MutexLock lock(mutex_);
    failure_.Update(error);
    failed_.NotifyOne();
  };
  consumer_ = std::make_unique<ShareConsumer>(options, std::move(callbacks), transport_, executor_,
                                              Random(EntropySeed()));
}

absl::Status JobRunner::WaitForStop() {
  // A signal handler cannot notify a condition variable, so this thread polls.
  constexpr std::chrono::milliseconds kInterval(50);
  const MutexLock lock(mutex_);
  while (failure_.ok() && !callbacks_.should_stop()) failed_.WaitFor(mutex_, kInterval);
  return failure_;
}

void JobRunner::CloseConsumer() {
  const auto destroyed = std::make_shared<std::promise<void>>();
  const std::future<void> future = destroyed->get_future();
  executor_.Post([this, destroyed] {
    consumer_->Close(
        [this, destroyed](const absl::Status& left) {
          LOG_IF(WARNING, !left.ok())
              << "the worker could not leave its group, which will remove it soon: "
              << Describe(left);
          executor_.Post([this, destroyed] {
            consumer_.reset();
            destroyed->set_value();
          });
        });
  });
  future.wait();
}

std::optional<Job> JobRunner::NextJob() {
  const MutexLock lock(mutex_);
  while (jobs_.empty() && !is_drained_) jobs_changed_.Wait(mutex_);
  if (jobs_.empty()) return std::nullopt;
  Job job = std::move(jobs_.front());
  jobs_.pop_front();
  return job;
}

JobOutcome JobRunner::Handle(const Job& job) const {
  if (callbacks_.should_stop()) return JobOutcome::Return();
  try {
    return callbacks_.handle(job);
  } catch (const std::exception& error) {
    LOG(WARNING) << "attempt " << job.delivery_count << " at " << ToString(job)
                 << " has failed: " << error.what();
    return JobOutcome::Fail(error.what());
  }
}

void JobRunner::Acknowledge(Job job, JobOutcome outcome) {
  if (callbacks_.should_stop()) consumer_->Drain();
  const JobId id = job.id;
  consumer_->Acknowledge(id, outcome, [this, job = std::move(job), outcome](absl::Status status) {
    if (callbacks_.on_result) return callbacks_.on_result(job, outcome, status);
    LOG_IF(WARNING, !status.ok()) << ToString(job)
                                  << " may be delivered again: " << Describe(status);
  });
}

}  // namespace conclave::client
