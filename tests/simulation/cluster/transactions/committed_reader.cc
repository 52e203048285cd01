#include "tests/simulation/cluster/transactions/committed_reader.h"

#include <utility>

#include "common/base/error/error.h"

namespace conclave::cluster_sim {

CommittedReader::CommittedReader(TransactionContext& context, const Random& random,
                                 std::string topic)
    : context_(context),
      topic_(std::move(topic)),
      consumer_(DrawOptions(random.Fork("options")), context.cluster.transport(),
                context.cluster.executor(), random) {
  context_.cluster.executor().Post([this] {
    std::vector<client::Consumer::Assignment> all;
    for (int i = 0; i < TransactionContext::kPartitions; ++i)
      all.push_back({{topic_, PartitionIndex(i)}, client::StartAt::At(Offset(0))});
    consumer_.Assign(all);
    Poll();
  });
}

client::ConsumerOptions CommittedReader::DrawOptions(Random random) {
  const control_sim::ControlPlane& plane = context_.cluster.plane();
  client::ConsumerOptions options;
  options.bootstrap = plane.BrokerEndpoints();
  options.reset = client::ResetPolicy::kEarliest;
  // Small responses end in the middle of transactions.
  if (random.Chance(0.5)) options.partition_fetch_bytes = 300;
  if (plane.options().racks > 0) options.rack = control_sim::ControlPlane::RackName(0);
  options.on_event = [this](const client::ConsumerEvent& event) { OnEvent(event); };
  return options;
}

void CommittedReader::OnEvent(const client::ConsumerEvent& event) {
  using Kind = client::ConsumerEvent::Kind;
  if (event.kind == Kind::kSkipped && topic_ == TransactionContext::kTopic) {
    context_.coverage.Count("skips of readers of transactions");
    skips_.push_back(context_.ledger.CheckSkip(event));
  } else if (event.kind != Kind::kTrouble) {
    context_.cluster.Break("a reader of committed records reported a reset or a gap: " +
                           Describe(event.status));
  }
}

std::vector<std::string> CommittedReader::Values() const {
  std::vector<std::string> values = context_.ledger.CommittedIn(skips_);
  values.insert(values.end(), values_.begin(), values_.end());
  return values;
}

void CommittedReader::Poll() {
  Cluster& cluster = context_.cluster;
  consumer_.Poll(
      100, cluster.scheduler().now() + Duration::Seconds(1),
      [this, &cluster](client::Consumer::PollResult result) {
        if (!result.ok())
          return cluster.Break("a poll of committed records failed: " + Describe(result.status()));
        for (const client::PartitionRecords& part : *result) {
          for (const RecordView& record : part.records)
            context_.checker.Polled(values_.emplace_back(record.value.value()));
        }
        if (!context_.checker.violation().empty())
          return cluster.Break(context_.checker.violation());
        cluster.executor().Post([this] { Poll(); });
      });
}

bool CommittedReader::IsAtEnd() {
  for (int i = 0; i < TransactionContext::kPartitions; ++i) {
    const auto end = context_.cluster.EndOf(topic_, i);
    if (!end || consumer_.Position({topic_, PartitionIndex(i)}) != end) return false;
  }
  return true;
}

}  // namespace conclave::cluster_sim
