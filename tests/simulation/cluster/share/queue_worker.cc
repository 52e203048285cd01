#include "tests/simulation/cluster/share/queue_worker.h"

#include <cstdint>
#include <functional>

#include "absl/status/status.h"
#include "common/base/error/error.h"
#include "common/base/executor/executor.h"
#include "conclave/v1/share_session.pb.h"

namespace conclave::cluster_sim {

void QueueWorker::Restart(const std::vector<std::string>& topics) {
  if (consumer_ != nullptr) host_.Crash(consumer_);
  running_ = 0;
  const client::ShareOptions options{.bootstrap = cluster_.plane().BrokerEndpoints(),
                                     .group = QueueLedger::kGroup,
                                     .topics = topics,
                                     .concurrency = 1 + random_.Below(20),
                                     .prefetch = random_.Below(20)};
  consumer_ = std::make_unique<client::ShareConsumer>(
      options,
      client::ShareConsumer::Callbacks{
          std::bind_front(&QueueWorker::Work, this, cluster_.scheduler().now()),
          [this](const absl::Status& why) {
            // A coordinator may learn of the new feature level later than the worker.
            if (!IsRetriable(why) && ErrorCodeOf(why) != v1::UNSUPPORTED_VERSION)
              cluster_.Break("a worker has failed: " + Describe(why));
          }},
      host_.transport(), host_.executor(), Random(random_.Next()));
}

void QueueWorker::Work(MonotonicTime started_at, const client::Job& job) {
  using client::JobOutcome;
  const QueueLedger::Key key{job.partition.topic, job.partition.partition.value(),
                             job.record.offset()};
  ledger_.Delivered(key, job.record.value(), job.delivery_count, started_at);
  if (++running_ > 1 && (runs_alone_ || job.runs_alone))
    cluster_.Break("a job from a crash does not run alone");
  runs_alone_ = job.runs_alone;
  const int64_t milliseconds =
      random_.Chance(0.003) ? random_.Between(0, 8000) : 10 * random_.Between(0, 1);
  host_.executor().PostAfter(Duration::Milliseconds(milliseconds), [this, key, id = job.id] {
    --running_;
    const v1::AcknowledgeType type = cluster_.scheduler().now() < broken_until_
                                         ? v1::ACKNOWLEDGE_TYPE_RELEASE
                                         : ledger_.Decide(key, random_);
    const JobOutcome outcome = type == v1::ACKNOWLEDGE_TYPE_ACCEPT   ? JobOutcome::Accept()
                               : type == v1::ACKNOWLEDGE_TYPE_REJECT ? JobOutcome::Reject()
                                                                     : JobOutcome::Fail("failed");
    const TimerId limit = host_.executor().PostAfter(
        Duration::Seconds(40), [this] { cluster_.Break("an acknowledgement has got no result"); });
    consumer_->Acknowledge(id, outcome, [this, key, type, limit](const absl::Status& result) {
      host_.executor().Cancel(limit);
      if (result.ok()) ledger_.Confirmed(key, type, /*is_kafka=*/false);
    });
  });
}

void QueueWorker::Freeze(Duration time) {
  host_.executor().Pause();
  cluster_.executor().PostAfter(time, lifetime_.Guard([this] { host_.executor().Resume(); }));
}

}  // namespace conclave::cluster_sim
