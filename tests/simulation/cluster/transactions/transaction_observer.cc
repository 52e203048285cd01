#include "tests/simulation/cluster/transactions/transaction_observer.h"

#include <utility>

#include "common/base/error/error.h"
#include "common/network/rpc/group_methods.h"

namespace conclave::cluster_sim {
namespace {

client::ConsumerOptions ObserverOptions(Cluster& cluster) {
  client::ConsumerOptions options;
  options.bootstrap = cluster.plane().BrokerEndpoints();
  return options;
}

}  // namespace

TransactionObserver::TransactionObserver(TransactionContext& context, const Random& random,
                                         std::vector<std::string> transactional_ids)
    : context_(context),
      random_(random),
      ids_(std::move(transactional_ids)),
      consumer_(ObserverOptions(context.cluster), context.cluster.transport(),
                context.cluster.executor(), random.Fork("consumer")),
      admin_(
          {.bootstrap = context.cluster.plane().BrokerEndpoints(), .timeout = Duration::Seconds(3)},
          context.cluster.transport(), context.cluster.executor(), random.Fork("admin")),
      running_(Run()) {}

void TransactionObserver::Forget() {
  offsets_.clear();
  ++round_;
}

Future<bool> TransactionObserver::Run() {
  while (true) {
    co_await RandomPause(context_.cluster.executor(), random_, 400);
    const std::string id = ids_[random_.Below(ids_.size())];
    if (!context_.is_calm && random_.Chance(0.1)) {
      admin_.Abort(id, [this](const auto& result) {
        if (result.ok() && result->was_open())
          context_.coverage.Count("transactions aborted by an operator");
      });
    }
    co_await ReadStableOffset(static_cast<int>(random_.Below(TransactionContext::kPartitions)));
    co_await ReadOffset(id);
    if (!context_.checker.violation().empty()) context_.cluster.Break(context_.checker.violation());
  }
}

Future<bool> TransactionObserver::ReadStableOffset(int partition) {
  const int64_t lowest = context_.checker.LowestStableOffset(partition);
  auto call = FutureOf<absl::StatusOr<client::OffsetAnswer>>([&](auto done) {
    consumer_.ListOffsets(
        {{TransactionContext::kTopic, PartitionIndex(partition)}, v1::OFFSET_SPEC_LATEST, 0},
        Deadline(), done);
  });
  const auto answer = co_await call;
  if (answer.ok()) context_.checker.ReadStableOffset(partition, lowest, answer->offset.value());
  co_return answer.ok();
}

Future<bool> TransactionObserver::ReadOffset(std::string id) {
  const int64_t lowest = context_.checker.LowestOffset(id);
  const int round = round_;
  auto call = FutureOf<absl::StatusOr<v1::FetchOffsetsResponse>>([&](auto done) {
    Cluster& cluster = context_.cluster;
    v1::FetchOffsetsRequest request;
    request.set_group(TransactionContext::GroupOf(id));
    request.set_require_stable(true);
    client::CoordinatorCaller& caller =
        groups_
            .try_emplace(id, client::CoordinatorCaller::Options{cluster.plane().BrokerEndpoints()},
                         request.group(), cluster.transport(), cluster.executor(), random_.Fork(id))
            .first->second;
    caller.Call<v1::FetchOffsetsRequest, v1::FetchOffsetsResponse>(
        group_methods::kFetchOffsets, std::move(request), Deadline(), nullptr, done);
  });
  const auto response = co_await call;
  if (!response.ok()) co_return false;
  int64_t offset = -1;
  for (const v1::CommittedOffset& committed : response->offsets()) {
    if (committed.error().code() == v1::UNSTABLE_OFFSET_COMMIT)
      context_.coverage.Count("offsets found pending");
    if (committed.error().code() != v1::NONE) co_return false;
    offset = committed.offset();
  }
  context_.checker.ReadOffset(lowest, offset);
  if (round == round_) offsets_[id] = offset;
  co_return true;
}

}  // namespace conclave::cluster_sim
