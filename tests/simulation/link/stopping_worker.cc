#include "tests/simulation/link/stopping_worker.h"

#include "absl/status/status.h"
#include "common/base/error/error.h"

namespace conclave::link_sim {

std::multiset<int64_t> StoppingWorker::Work(client::ShareOptions options, size_t count,
                                            int64_t unfinished) {
  std::multiset<int64_t> accepted;
  const auto check = [this](const absl::Status& status) {
    if (!status.ok()) site_.Check("a worker has failed: " + Describe(status));
  };
  const auto work = [&](const client::Job& job) {
    if (job.record.offset() == unfinished) return;
    accepted.insert(job.record.offset());
    consumer_->Acknowledge(job.id, client::JobOutcome::Accept(), check);
    if (accepted.size() == count) consumer_->Drain();
  };
  options.bootstrap = site_.plane().BrokerEndpoints();
  options.concurrency = 2;
  consumer_ = std::make_unique<client::ShareConsumer>(
      options, client::ShareConsumer::Callbacks{work, check}, host_.transport(), host_.executor(),
      Random(site_.random().Next()));
  site_.Await("a worker gets too few jobs", [&] {
    return accepted.size() >= count ? "" : "it has " + std::to_string(accepted.size());
  });
  bool has_left = false;
  host_.executor().Post(
      [&] { consumer_->Close([&](const absl::Status& status) { has_left = status.ok(); }); });
  site_.Await("a worker cannot leave", [&] { return has_left ? "" : "it has no confirmation"; });
  host_.Crash(consumer_);
  return accepted;
}

}  // namespace conclave::link_sim
