#include "tests/simulation/cluster/transactions/transaction_workload.h"

#include <algorithm>
#include <map>
#include <set>

#include "absl/strings/str_cat.h"
#include "broker/partition/replica/replica.h"
#include "common/base/types/ids.h"

namespace conclave::cluster_sim {
namespace {

// Enough for the longest timeout, and for the retries of all clients and coordinators.
constexpr Duration kTransactionsWithin =
    TransactionContext::kLongestTimeout + Duration::Seconds(60);

}  // namespace

TransactionWorkload::TransactionWorkload(Cluster& cluster, const Random& random, Coverage& coverage)
    : context_{cluster, coverage},
      random_(random),
      ids_{"native"},
      input_(context_, random.Fork("input"), TransactionContext::kTopic),
      copies_(context_, random.Fork("copies"), TransactionContext::kCopies) {
  natives_.emplace_back(context_, random, "transactor-0", "native");
  if (random.Fork("zombie").Chance(0.5))
    natives_.emplace_back(context_, random, "transactor-1", "native");
  for (int version = 1; version <= 2 && cluster.plane().options().has_kafka_listeners; ++version) {
    ids_.push_back(KafkaTransactor::IdOf(version));
    kafka_transactors_.emplace_back(
        context_,
        kafka_clients_.emplace_back(cluster, random, ids_.back(), TransactionContext::kTopic),
        version);
  }
  if (cluster.plane().options().has_kafka_listeners) {
    kafka_reader_.emplace(context_, kafka_clients_.emplace_back(cluster, random, "kafka-reader",
                                                                TransactionContext::kTopic));
  }
  for (const char* name : {"copy-0", "copy-1"})
    copy_jobs_.emplace_back(context_, random, name, name);
  observer_.emplace(context_, random.Fork("observer"), ids_);
}

TransactionWorkload::~TransactionWorkload() {
  for (KafkaClient& client : kafka_clients_) client.host().executor().Stop();
}

std::vector<std::string> TransactionWorkload::Names() {
  std::vector<std::string> names;
  for (const auto& client : natives_) names.push_back(client.name());
  for (const auto& client : copy_jobs_) names.push_back(client.name());
  for (KafkaClient& client : kafka_clients_) names.push_back(client.host().name());
  return names;
}

void TransactionWorkload::Calm() {
  context_.is_calm = true;
  if (natives_.size() > 1) natives_.back().Kill();
}

std::string TransactionWorkload::WhyNotStable(const std::string& topic) {
  Cluster& cluster = context_.cluster;
  if (std::string why = cluster.WhyNotWhole(topic); !why.empty()) return why;
  for (int i = 0; i < TransactionContext::kPartitions; ++i) {
    const PartitionId id = cluster.IdOf(topic, i);
    const broker::Replica& leader = *cluster.plane().FindReplica(cluster.LeaderOf(topic, i), id);
    if (leader.last_stable_offset() != leader.log().log_end())
      return absl::StrCat("(g): ", leader.name(), " has an open transaction at ",
                          leader.last_stable_offset().value());
    for (const PartitionReplica& member : cluster.StateOf(topic, i)->replicas) {
      const broker::Replica& replica = *cluster.plane().FindReplica(member.broker.value(), id);
      if (!HasSameAborts(replica, leader) || !replica.log().transactions().contents().open.empty())
        return absl::StrCat("(i): broker ", member.broker.value(),
                            " disagrees about the transactions of ", leader.name());
    }
  }
  return "";
}

bool TransactionWorkload::HasSameAborts(const broker::Replica& replica,
                                        const broker::Replica& leader) const {
  // Each replica compacts at its own time.
  if (leader.config().compaction) return true;
  // A replica that was rebuilt from the leader knows only the remaining part of a transaction.
  if (std::max(replica.log().log_start(), leader.log().log_start()) > Offset(0))
    return context_.ledger.AgreesWith(replica.id().index, replica.log());
  return replica.log().transactions().contents().aborted ==
         leader.log().transactions().contents().aborted;
}

bool TransactionWorkload::IsCopied() {
  if (!input_.IsAtEnd()) return false;
  std::set<std::string> handled;
  for (const auto& values :
       {copies_.Values(), context_.ledger.CommittedIn(context_.skips_of_copy_jobs)})
    handled.insert(values.begin(), values.end());
  return std::ranges::all_of(input_.Values(), [&handled](const std::string& value) {
    return handled.contains(value) || history::TransactionChecker::MayBeReplaced(value);
  });
}

bool TransactionWorkload::AwaitStable(const std::string& topic, const Await& await) {
  Cluster& cluster = context_.cluster;
  const MonotonicTime until = cluster.scheduler().now() + kTransactionsWithin;
  await(kTransactionsWithin * 2, "",
        [&] { return WhyNotStable(topic).empty() || cluster.scheduler().now() >= until; });
  if (const std::string why = WhyNotStable(topic); !why.empty())
    cluster.Break("transactions, rule " + why);
  return cluster.violation().empty();
}

void TransactionWorkload::Finish(const Await& await) {
  for (const std::string& id : ids_) {
    const std::string commits = "commits of " + id;
    const uint64_t before = context_.coverage[commits];
    if (!await(kTransactionsWithin, "a whole cluster committed no transaction of " + id,
               [&] { return context_.coverage[commits] > before; }))
      return;
  }
  natives_.front().Kill();
  for (KafkaClient& client : kafka_clients_) client.host().executor().Stop();
  // The last requests may still begin a transaction.
  context_.cluster.RunFor(Duration::Seconds(10));
  if (!AwaitStable(TransactionContext::kTopic, await)) return;
  if (!await(kTransactionsWithin, "transactions, rule (f): the copy is not complete",
             [this] { return IsCopied(); }))
    return;
  for (auto& job : copy_jobs_) job.Kill();
  context_.cluster.RunFor(Duration::Seconds(1));
  if (AwaitStable(TransactionContext::kCopies, await)) CheckFinal(await);
}

void TransactionWorkload::CheckFinal(const Await& await) {
  observer_->Forget();
  if (!await(kTransactionsWithin, "transactions, rule (g): an offset is still pending",
             [this] { return observer_->offsets().size() == ids_.size(); }))
    return;
  final_input_.emplace(context_, random_.Fork("final input"), TransactionContext::kTopic);
  final_copies_.emplace(context_, random_.Fork("final copies"), TransactionContext::kCopies);
  if (!await(kTransactionsWithin, "the committed records cannot be read",
             [this] { return final_input_->IsAtEnd() && final_copies_->IsAtEnd(); }))
    return;
  for (const std::string& value : context_.ledger.CommittedIn(context_.skips_of_copy_jobs))
    context_.checker.DeletedBeforeCopy(value);
  context_.checker.CheckFinal(final_input_->Values(), observer_->offsets(),
                              final_copies_->Values());
  context_.coverage.Count("records copied exactly once", final_copies_->Values().size());
  if (!context_.checker.violation().empty()) context_.cluster.Break(context_.checker.violation());
}

}  // namespace conclave::cluster_sim
