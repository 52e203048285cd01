#include "broker/server/request_forwarder.h"

#include <algorithm>
#include <utility>

#include "common/data/config/listener.h"
#include "common/network/rpc/admin_methods.h"
#include "common/network/rpc/routes.h"

namespace conclave::broker {
namespace {

// A forwarded request ends this much earlier than the client's deadline, so that the client still
// receives the error.
constexpr Duration kForwardMargin = Duration::Milliseconds(50);

// Replaces the addresses of brokers in a controller's response by those for a client's listener.
void UseListener(const std::string& name, v1::DescribeClusterResponse& response) {
  if (name.empty() || name == kDefaultListener) return;
  for (v1::BrokerDescription& broker : *response.mutable_brokers()) {
    const auto found = std::ranges::find(broker.listeners(), name, &v1::BrokerListener::name);
    broker.set_endpoint(found == broker.listeners().end() ? "" : found->endpoint());
  }
}

}  // namespace

RequestForwarder::RequestForwarder(ClusterId cluster_id, std::vector<std::string> controllers,
                                   Transport& transport, Executor& executor)
    : executor_(executor),
      controllers_(std::make_shared<EndpointChooser>(std::move(controllers))),
      caller_(transport, executor, controllers_,
              {.attempt_timeout = kAttemptTimeout,
               .cluster_id = cluster_id.ToBytes(),
               .broker_history = [this] { return History(); },
               .connection = kConnectionForClients}) {}

void RequestForwarder::AddMethods(
    MethodTable& table, const std::function<absl::Status(const std::string&)>& check_cluster) {
  routes::ToActiveController([&](const AnyMethod& method) {
    const Repeatable repeatable =
        MethodRule(method.name).route().repeatable() ? Repeatable::kYes : Repeatable::kNo;
    const auto handle = [=, this](AnyMessage request, const RequestContext& client,
                                  AnyResponder respond) {
      if (absl::Status ours = check_cluster(request.cluster_id()); !ours.ok()) return respond(ours);
      Forward(method, std::move(request), repeatable, client, std::move(respond));
    };
    table.AnyUnary(method, executor_, handle, MethodTable::CheckedBy::kController);
  });
}

void RequestForwarder::Forward(const AnyMethod& method, AnyMessage request, Repeatable repeatable,
                               const RequestContext& client, AnyResponder::Done done) {
  const MonotonicTime deadline =
      std::min(client.deadline - kForwardMargin, executor_.clock().Now() + kTimeout);
  caller_.CallAny(
      method, std::move(request), repeatable, deadline,
      [done = std::move(done),
       listener = client.listener](absl::StatusOr<AnyMessage> response) mutable {
        auto* cluster = response.ok() ? response->As<v1::DescribeClusterResponse>() : nullptr;
        if (cluster != nullptr) UseListener(listener, *cluster);
        done(std::move(response));
      },
      SerializeCaller(client));
}

void RequestForwarder::SetHistory(std::string history) {
  const MutexLock lock(mutex_);
  history_ = std::move(history);
}

std::string RequestForwarder::History() const {
  const MutexLock lock(mutex_);
  return history_;
}

}  // namespace conclave::broker
