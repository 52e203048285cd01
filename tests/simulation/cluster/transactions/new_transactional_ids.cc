#include "tests/simulation/cluster/transactions/new_transactional_ids.h"

#include "absl/strings/str_cat.h"
#include "common/network/rpc/transaction_methods.h"

namespace conclave::cluster_sim {
namespace {

// "Aa" and "BB" have the same hash, so all these ids belong to one partition.
std::string NumberedTransactionalId(int number) {
  std::string id;
  for (int bit = 0; bit < 12; ++bit) id += ((number >> bit) & 1) == 0 ? "Aa" : "BB";
  return id;
}

}  // namespace

NewTransactionalIds::NewTransactionalIds(TransactionContext& context, const Random& random)
    : context_(context),
      random_(random),
      coordinator_(
          {.bootstrap = context.cluster.plane().BrokerEndpoints(), .is_for_transactions = true},
          NumberedTransactionalId(0), context.cluster.transport(), context.cluster.executor(),
          random.Fork("caller")),
      running_(Run()) {}

Future<bool> NewTransactionalIds::Run() {
  Cluster& cluster = context_.cluster;
  for (int number = 0;; ++number) {
    co_await RandomPause(cluster.executor(), random_, 1'000);
    const std::string id = NumberedTransactionalId(number);
    auto call = FutureOf<absl::StatusOr<v1::TransactionalProducer>>([&](auto done) {
      v1::InitTransactionsRequest request;
      request.set_transactional_id(id);
      request.set_timeout_ms(1'000);
      coordinator_.Call<v1::InitTransactionsRequest, v1::TransactionalProducer>(
          transaction_methods::kInitTransactions, request,
          cluster.scheduler().now() + Duration::Seconds(3), nullptr, done);
    });
    const auto producer = co_await call;
    if (!producer.ok()) continue;
    context_.coverage.Count("new transactional ids");
    const std::string& owner = owners_.try_emplace(producer->producer_id(), id).first->second;
    if (owner != id)
      cluster.Break(
          absl::StrCat("the transactional ids ", owner, " and ", id, " have the same producer id"));
  }
}

}  // namespace conclave::cluster_sim
