#include "client/transaction/transaction_admin.h"

#include <algorithm>
#include <utility>

#include "client/admin/broker_answers.h"
#include "common/base/error/error.h"
#include "common/network/rpc/call_nodes.h"
#include "common/network/rpc/client.h"
#include "common/network/rpc/transaction_methods.h"

namespace conclave::client {

struct TransactionAdmin::Listing {
  void Add(BrokerId id, const absl::StatusOr<v1::ListTransactionsResponse>& response) {
    if (response.ok()) {
      for (const auto& each : response->transactions()) found[each.transactional_id()] = each;
      if (response->has_incomplete()) failure.Update(StatusFromError(response->incomplete()));
    } else {
      failure = MakeError(ErrorCodeOf(response.status()), "broker ", id.value(),
                          " did not list its transactions: ", response.status().message());
    }
  }

  v1::ListTransactionsRequest request;
  MonotonicTime deadline;
  Done<v1::ListTransactionsResponse> done;
  // The state of the present attempt.
  absl::Status failure = {};
  std::map<std::string, v1::TransactionDescription> found = {};
};

TransactionAdmin::TransactionAdmin(Options options, Transport& transport, Executor& executor,
                                   const Random& random)
    : options_(std::move(options)),
      transport_(transport),
      executor_(executor),
      random_(random.Fork("transaction admin")),
      cluster_({options_.bootstrap, options_.timeout, options_.attempt_timeout}, transport,
               executor) {}

template <class Request, class Response>
void TransactionAdmin::Call(const Method<Request, Response>& method, std::string transactional_id,
                            Done<Response> done) {
  executor_.Post(lifetime_.Guard(
      [this, method, id = std::move(transactional_id), done = std::move(done)]() mutable {
        std::unique_ptr<CoordinatorCaller>& caller = callers_[id];
        if (caller == nullptr) {
          caller = std::make_unique<CoordinatorCaller>(
              CoordinatorCaller::Options{options_.bootstrap, options_.attempt_timeout,
                                         /*is_for_transactions=*/true},
              id, transport_, executor_, random_.Fork(id));
        }
        Request request;
        request.set_transactional_id(id);
        caller->Call<Request, Response>(method, std::move(request),
                                        executor_.clock().Now() + options_.timeout, nullptr,
                                        std::move(done));
      }));
}

void TransactionAdmin::Describe(std::string transactional_id,
                                Done<v1::TransactionDescription> done) {
  Call(transaction_methods::kDescribeTransaction, std::move(transactional_id), std::move(done));
}

void TransactionAdmin::Abort(std::string transactional_id,
                             Done<v1::AbortTransactionResponse> done) {
  Call(transaction_methods::kAbortTransaction, std::move(transactional_id), std::move(done));
}

void TransactionAdmin::List(v1::ListTransactionsRequest request,
                            Done<v1::ListTransactionsResponse> done) {
  const auto listing = std::make_shared<Listing>(
      Listing{std::move(request), executor_.clock().Now() + options_.timeout, std::move(done)});
  executor_.Post(lifetime_.Guard([this, listing] { TryListing(listing); }));
}

void TransactionAdmin::TryListing(const std::shared_ptr<Listing>& listing) {
  cluster_.FindBrokers(
      listing->deadline,
      lifetime_.Guard([this, listing](const absl::StatusOr<v1::DescribeClusterResponse>& cluster) {
        if (!cluster.ok())
          return listing->done(listing->failure.ok() ? cluster.status() : listing->failure);
        listing->failure = absl::OkStatus();
        listing->found.clear();
        const MonotonicTime until =
            std::min(listing->deadline, executor_.clock().Now() + options_.attempt_timeout);
        const auto request_for = [&](BrokerId) { return listing->request; };
        CallNodes(transport_, UnfencedBrokers(*cluster), transaction_methods::kListTransactions,
                  request_for, until, executor_)
            .Then(lifetime_.Guard([this, listing](const auto& answers) {
              for (const auto& [id, response] : answers) listing->Add(id, response);
              Listed(listing);
            }));
      }));
}

void TransactionAdmin::Listed(const std::shared_ptr<Listing>& listing) {
  const MonotonicTime again = executor_.clock().Now() + Duration::Milliseconds(200);
  if (IsRetriable(listing->failure) && again < listing->deadline) {
    executor_.PostAt(again, lifetime_.Guard([this, listing] { TryListing(listing); }));
    return;
  }
  if (!listing->failure.ok()) return listing->done(listing->failure);
  v1::ListTransactionsResponse response;
  for (auto& [id, each] : listing->found) *response.add_transactions() = std::move(each);
  listing->done(std::move(response));
}

}  // namespace conclave::client
