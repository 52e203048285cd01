#include "tests/simulation/cluster/transactions/copy_job.h"

#include <utility>
#include <vector>

#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"

namespace conclave::cluster_sim {
namespace {

client::GroupConsumerOptions ReadingOptions(TransactionContext& context) {
  client::GroupConsumerOptions options;
  options.consumer.bootstrap = context.cluster.plane().BrokerEndpoints();
  options.consumer.reset = client::ResetPolicy::kEarliest;
  options.consumer.on_event = [&context](const client::ConsumerEvent& event) {
    using Kind = client::ConsumerEvent::Kind;
    if (event.kind == Kind::kSkipped || event.kind == Kind::kReset)
      context.skips_of_copy_jobs.push_back(context.ledger.CheckSkip(event));
  };
  options.group = CopyJob::kGroup;
  options.transactional = true;
  return options;
}

client::TransactionOptions WritingOptions(Cluster& cluster, const std::string& transactional_id,
                                          Random& random) {
  client::TransactionOptions options;
  options.producer.bootstrap = cluster.plane().BrokerEndpoints();
  options.producer.request_timeout = Duration::Seconds(3);
  options.producer.delivery_timeout = Duration::Seconds(10);
  options.transactional_id = transactional_id;
  options.timeout = TransactionContext::DrawTimeout(random);
  options.retry_timeout = Duration::Seconds(random.Between(2, 15));
  return options;
}

}  // namespace

CopyJob::CopyJob(TransactionContext& context, ClientHost& host, const std::string& transactional_id,
                 const Random& random)
    : context_(context),
      host_(host),
      random_(random),
      consumer_(ReadingOptions(context), host.transport(), host.executor(),
                random_.Fork("consumer")),
      producer_(WritingOptions(context.cluster, transactional_id, random_), host.transport(),
                host.executor(), random_),
      running_(Run()) {}

Future<bool> CopyJob::Run() {
  co_await RandomPause(host_.executor(), random_, 1);
  consumer_.Subscribe(std::vector<std::string>(1, TransactionContext::kTopic));
  while (true) {
    const absl::Status status = co_await CopySome();
    if (ErrorCodeOf(status) == v1::PRODUCER_FENCED) co_return true;
    co_await RandomPause(host_.executor(), random_, 1'000);
  }
}

absl::Status CopyJob::Send(const std::vector<client::PartitionRecords>& polled) {
  for (const client::PartitionRecords& part : polled) {
    for (const RecordView& input : part.records) {
      client::ProducerRecord output;
      output.topic = TransactionContext::kCopies;
      output.value = input.value.value();
      context_.checker.Polled(*output.value);
      if (!history::TransactionChecker::MayBeReplaced(*output.value))
        RETURN_IF_ERROR(producer_.Send(output));
    }
  }
  return absl::OkStatus();
}

Future<absl::Status> CopyJob::CopySome() {
  auto begun = FutureOf<absl::Status>([this](auto done) { producer_.Begin(done); });
  absl::Status status = co_await begun;
  if (!status.ok()) co_return status;
  auto poll = FutureOf<client::Consumer::PollResult>([this](auto done) {
    consumer_.Poll(100, context_.cluster.scheduler().now() + Duration::Seconds(1), done);
  });
  const client::Consumer::PollResult polled = co_await poll;
  status = polled.ok() ? Send(*polled) : polled.status();
  // A rebalance may happen during the pause.
  const bool is_slow = !context_.is_calm && random_.Chance(0.1);
  co_await RandomPause(host_.executor(), random_, is_slow ? 5'000 : 10);
  if (!status.ok()) {
    auto aborted = FutureOf<absl::Status>([this](auto done) { producer_.Abort(done); });
    status = co_await aborted;
    consumer_.Rewind();
    co_return status;
  }
  const absl::StatusOr<v1::CommitOffsetsRequest> offsets = consumer_.OffsetsForTransaction();
  auto committed = FutureOf<absl::Status>([&](auto done) { producer_.Commit(offsets, done); });
  status = co_await committed;
  if (status.ok()) {
    consumer_.TransactionCommitted(*offsets);
  } else {
    context_.coverage.Count("copies rewound");
    consumer_.Rewind();
  }
  co_return status;
}

}  // namespace conclave::cluster_sim
