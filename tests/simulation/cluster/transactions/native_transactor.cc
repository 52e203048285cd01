#include "tests/simulation/cluster/transactions/native_transactor.h"

#include <utility>

#include "common/base/error/error.h"

namespace conclave::cluster_sim {

NativeTransactor::NativeTransactor(TransactionContext& context, ClientHost& host,
                                   std::string transactional_id, const Random& random)
    : context_(context),
      host_(host),
      id_(std::move(transactional_id)),
      random_(random),
      instance_(context.checker.NewInstance(id_)),
      producer_(DrawOptions(), host.transport(), host.executor(), random_),
      running_(Run()) {}

client::TransactionOptions NativeTransactor::DrawOptions() {
  client::TransactionOptions options;
  options.producer.bootstrap = context_.cluster.plane().BrokerEndpoints();
  options.producer.request_timeout = Duration::Seconds(3);
  options.producer.delivery_timeout = Duration::Seconds(random_.Between(4, 15));
  options.transactional_id = id_;
  options.timeout = TransactionContext::DrawTimeout(random_);
  options.retry_timeout = Duration::Seconds(random_.Between(2, 15));
  return options;
}

Future<bool> NativeTransactor::Run() {
  while (true) {
    co_await RandomPause(host_.executor(), random_, random_.Chance(0.5) ? 1 : 1'500);
    const absl::Status status = co_await RunTransaction();
    if (ErrorCodeOf(status) != v1::PRODUCER_FENCED) continue;
    context_.coverage.Count("transactional producers fenced");
    co_return true;
  }
}

Future<absl::Status> NativeTransactor::RunTransaction() {
  auto begun = FutureOf<absl::Status>([this](auto done) { producer_.Begin(done); });
  absl::Status status = co_await begun;
  if (!status.ok()) co_return status;
  context_.checker.Initialized(instance_);
  const Number number = context_.checker.Begin(instance_);
  for (const client::ProducerRecord& record : context_.DrawRecords(number, random_)) {
    status.Update(producer_.Send(record));
    // The longer pause often exceeds the timeout.
    const bool is_slow = !context_.is_calm && random_.Chance(0.02);
    if (is_slow || random_.Chance(0.4))
      co_await RandomPause(host_.executor(), random_, is_slow ? 12'000 : 100);
  }
  if (status.ok() && random_.Chance(0.8)) co_return co_await Commit(number);
  context_.coverage.Count("transactions aborted");
  auto aborted = FutureOf<absl::Status>([this](auto done) { producer_.Abort(done); });
  co_return co_await aborted;
}

Future<absl::Status> NativeTransactor::Commit(Number number) {
  v1::CommitOffsetsRequest offsets;
  if (random_.Chance(0.5)) {
    context_.checker.AddOffset(number);
    offsets.set_group(TransactionContext::GroupOf(id_));
    offsets.add_offsets()->set_topic(TransactionContext::kTopic);
    offsets.mutable_offsets(0)->set_offset(number);
  }
  context_.checker.BeginCommit(number);
  auto committed = FutureOf<absl::Status>([&](auto done) { producer_.Commit(offsets, done); });
  absl::Status status = co_await committed;
  const auto is_unknown = [&status] { return !status.ok() && !HasNoEffect(ErrorCodeOf(status)); };
  if (is_unknown()) {
    // These calls cannot learn the outcome, so they must not claim that nothing has committed.
    auto again = FutureOf<absl::Status>([&](auto done) { producer_.Commit(offsets, done); });
    status = co_await again;
  }
  if (is_unknown()) {
    auto aborted = FutureOf<absl::Status>([this](auto done) { producer_.Abort(done); });
    status = co_await aborted;
  }
  if (is_unknown() && random_.Chance(0.5)) {
    auto repeated = FutureOf<absl::Status>([this](auto done) { producer_.Commit(done); });
    status = co_await repeated;
  }
  if (status.ok()) {
    context_.checker.Committed(number);
    context_.coverage.Count("commits of " + id_);
  } else if (is_unknown()) {
    context_.coverage.Count("commits with an unknown outcome");
  } else {
    context_.checker.NotCommitted(number);
    context_.coverage.Count("commits refused");
  }
  co_return status;
}

}  // namespace conclave::cluster_sim
