#include "tests/simulation/cluster/transactions/committed_reader.h"

#include <utility>

#include "common/base/error/error.h"

namespace conclave::cluster_sim {
namespace {

client::ConsumerOptions CommittedReaderOptions(Cluster& cluster, Random random) {
  client::ConsumerOptions options;
  options.bootstrap = cluster.plane().BrokerEndpoints();
  options.reset = client::ResetPolicy::kNone;
  // Small responses end in the middle of transactions.
  if (random.Chance(0.5)) options.partition_fetch_bytes = 300;
  options.on_event = [&cluster](const client::ConsumerEvent& event) {
    if (event.kind != client::ConsumerEvent::Kind::kTrouble)
      cluster.Break("a reader of committed records reported a reset or a gap: " +
                    Describe(event.status));
  };
  return options;
}

}  // namespace

CommittedReader::CommittedReader(TransactionContext& context, const Random& random,
                                 std::string topic)
    : context_(context),
      topic_(std::move(topic)),
      consumer_(CommittedReaderOptions(context.cluster, random.Fork("options")),
                context.cluster.transport(), context.cluster.executor(), random) {
  context_.cluster.executor().Post([this] {
    std::vector<client::Consumer::Assignment> all;
    for (int i = 0; i < TransactionContext::kPartitions; ++i)
      all.push_back({{topic_, PartitionIndex(i)}, client::StartAt::At(Offset(0))});
    consumer_.Assign(all);
    Poll();
  });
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
