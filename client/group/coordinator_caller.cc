#include "client/group/coordinator_caller.h"

#include <glog/logging.h>

#include "common/network/rpc/failover_caller.h"
#include "common/network/rpc/group_methods.h"
#include "common/network/rpc/transaction_methods.h"

namespace conclave::client {

CoordinatorCaller::CoordinatorCaller(Options options, std::string group, Transport& transport,
                                     Executor& executor, const Random& random)
    : options_(std::move(options)),
      group_(std::move(group)),
      transport_(transport),
      executor_(executor),
      random_(random.Fork("coordinator caller")),
      metadata_({.bootstrap = options_.bootstrap}, transport, executor, random_, [] {}) {
  // Load the addresses of all brokers now, because the bootstrap brokers may be unreachable later.
  metadata_.Refresh();
}

CoordinatorCaller::~CoordinatorCaller() { executor_.Cancel(timer_); }

void CoordinatorCaller::Find(MonotonicTime deadline, Done<std::string> done) {
  if (!coordinator_.empty()) return done(coordinator_);
  // The bootstrap addresses are not valid.
  if (metadata_.endpoint().empty()) return done(metadata_.last_failure());
  waiting_.push_back({deadline, std::move(done)});
  if (!std::exchange(asking_, true)) Ask();
}

void CoordinatorCaller::Ask() {
  if (options_.is_for_transactions) {
    v1::FindTransactionCoordinatorRequest request;
    request.set_transactional_id(group_);
    return Ask(transaction_methods::kFindTransactionCoordinator, std::move(request));
  }
  v1::FindCoordinatorRequest request;
  request.set_group(group_);
  Ask(group_methods::kFindCoordinator, std::move(request));
}

template <class Request>
void CoordinatorCaller::Ask(const Method<Request, v1::FindCoordinatorResponse>& method,
                            Request request) {
  request.set_cluster_id(metadata_.cluster_id());
  MonotonicTime last;
  for (const Waiting& waiting : waiting_) last = std::max(last, waiting.deadline);
  const std::string endpoint = metadata_.endpoint();
  CallMethod(
      transport_, endpoint, method, request,
      {.deadline = std::min(last, executor_.clock().Now() + options_.attempt_timeout)}, executor_,
      lifetime_.Guard([this, endpoint](absl::StatusOr<v1::FindCoordinatorResponse> response) {
        Found(endpoint, std::move(response));
      }));
}

void CoordinatorCaller::Found(const std::string& asked,
                              absl::StatusOr<v1::FindCoordinatorResponse> response) {
  // An error from a node of another cluster, or from a controller, says nothing about the group.
  // The next broker may answer. A broker sends the same code if the cluster has no transactions.
  const bool lacks_transactions = options_.is_for_transactions && !metadata_.cluster_id().empty();
  const bool no_broker = ErrorCodeOf(response.status()) == v1::UNSUPPORTED_VERSION &&
                         !metadata_.no_endpoint_serves_metadata() && !lacks_transactions;
  const bool final = response.ok() || !(no_broker || IsRetriableElsewhere(response.status()));
  if (response.ok()) {
    coordinator_ = response->endpoint();
    followed_hint_ = false;
    VLOG(1) << "group " << group_ << " is coordinated by broker " << response->broker_id() << " at "
            << coordinator_;
  } else {
    VLOG(1) << "the coordinator of group " << group_ << ", asked of " << asked << ": "
            << Describe(response.status());
    // Asks another broker next time, because it may have newer metadata.
    metadata_.Failed(asked);
    metadata_.Refresh();
  }
  const MonotonicTime again = executor_.clock().Now() + pause_.Next(random_);
  std::vector<Waiting> over;
  std::vector<Waiting> waiting;
  for (Waiting& one : std::exchange(waiting_, {})) {
    (final || one.deadline <= again ? over : waiting).push_back(std::move(one));
  }
  waiting_ = std::move(waiting);
  asking_ = !waiting_.empty();
  if (asking_) {
    timer_ = executor_.PostAt(again, lifetime_.Guard([this] { Ask(); }));
  } else {
    pause_.Reset();
  }
  for (Waiting& one : over) {
    if (response.ok()) {
      one.done(response->endpoint());
    } else {
      one.done(response.status());
    }
  }
}

void CoordinatorCaller::Failed(const std::string& endpoint, const absl::Status& status) {
  if (endpoint != coordinator_) return;
  switch (ErrorCodeOf(status)) {
    case v1::COORDINATOR_LOAD_IN_PROGRESS:
    case v1::CONCURRENT_TRANSACTIONS:
    case v1::OVERLOADED:
      return;  // This broker is the coordinator.
    case v1::NOT_COORDINATOR:
      // Two brokers with outdated metadata may name each other, so only one hint is followed.
      if (std::exchange(followed_hint_, true)) break;
      coordinator_ = ErrorFromStatus(status).hint().endpoint();
      if (!coordinator_.empty() && coordinator_ != endpoint) return;
      break;
    default:
      if (!IsRetriable(status) && HasNoEffect(ErrorCodeOf(status))) return;
  }
  coordinator_.clear();
  // The coordinator, or the broker that named it, may be cut off from the cluster.
  if (metadata_.endpoint() != endpoint) metadata_.SelectAnother();
  metadata_.Failed(endpoint);
  if (metadata_.endpoint() == endpoint) metadata_.Refresh();
}

}  // namespace conclave::client
