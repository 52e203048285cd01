#include "broker/server/metrics/transaction_metrics.h"

#include <algorithm>
#include <vector>

namespace conclave::broker {
namespace {

constexpr Metric kOpenTransactions{"conclave_open_transactions", MetricType::kGauge,
                                   "The number of transactions that the broker coordinates and "
                                   "that have not ended on all their partitions."};
constexpr Metric kOldestTransaction{"conclave_oldest_open_transaction_seconds", MetricType::kGauge,
                                    "The age of the oldest of these transactions, in seconds; 0 if "
                                    "there is none. Consumers of committed records wait for it.",
                                    /*is_maximum=*/true};
constexpr Metric kDelayedTransactions{
    "conclave_delayed_transactions", MetricType::kGauge,
    "The number of transactions that should have ended at least ten seconds ago."};
constexpr Metric kEndedTransactions{"conclave_transactions_total", MetricType::kCounter,
                                    "The number of transactions that the broker has decided, by "
                                    "outcome: committed, aborted or timed_out."};
constexpr Metric kTransactionalIds{"conclave_transactional_ids", MetricType::kGauge,
                                   "The number of transactional ids that the broker coordinates. "
                                   "An idle one ends after transactional.id.expiration.ms."};
constexpr Metric kOrphans{"conclave_orphaned_transactions_total", MetricType::kCounter,
                          "The number of transactions that the broker has aborted in one "
                          "partition, because the partition had lost their marker."};

constexpr const Metric* kTransactionMetrics[] = {&kOpenTransactions,    &kOldestTransaction,
                                                 &kDelayedTransactions, &kEndedTransactions,
                                                 &kTransactionalIds,    &kOrphans};

}  // namespace

void AddTransactionMetrics(const Shard& shard, MetricSamples& samples) {
  const std::vector<v1::OpenTransaction> open = shard.transactions().OpenTransactions();
  samples.Add(kOpenTransactions, static_cast<double>(open.size()));
  samples.Add(kOldestTransaction,
              open.empty() ? 0 : static_cast<double>(open.front().age_ms()) / 1000);
  const auto delayed =
      std::ranges::count_if(open, [](const auto& each) { return !each.delay().empty(); });
  samples.Add(kDelayedTransactions, static_cast<double>(delayed));
  const auto& counters = shard.transactions().counters();
  samples.Add(kEndedTransactions, static_cast<double>(counters.committed),
              {{"outcome", "committed"}});
  samples.Add(kEndedTransactions, static_cast<double>(counters.aborted), {{"outcome", "aborted"}});
  samples.Add(kEndedTransactions, static_cast<double>(counters.timed_out),
              {{"outcome", "timed_out"}});
  samples.Add(kTransactionalIds, static_cast<double>(shard.transactions().CountIds()));
  samples.Add(kOrphans, static_cast<double>(shard.orphans().found()));
}

std::span<const Metric* const> TransactionMetrics() { return kTransactionMetrics; }

}  // namespace conclave::broker
