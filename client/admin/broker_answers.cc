#include "client/admin/broker_answers.h"

#include <cstddef>
#include <memory>
#include <utility>

#include "common/base/error/error.h"
#include "common/network/rpc/admin_methods.h"
#include "common/network/rpc/call_nodes.h"
#include "common/network/rpc/client.h"

namespace conclave::client {
namespace {

// Another broker may answer at an address that is configured wrongly.
absl::StatusOr<v1::DescribeBrokerResponse> CheckId(
    BrokerId asked, const std::string& endpoint,
    absl::StatusOr<v1::DescribeBrokerResponse> answer) {
  if (!answer.ok() || BrokerId(answer->broker_id()) == asked) return answer;
  return MakeError(v1::NETWORK_EXCEPTION, "broker ", answer->broker_id(), " answers at ", endpoint);
}

}  // namespace

std::map<BrokerId, std::string> UnfencedBrokers(const v1::DescribeClusterResponse& cluster) {
  std::map<BrokerId, std::string> endpoints;
  for (const v1::BrokerDescription& broker : cluster.brokers()) {
    if (broker.state() != v1::BROKER_LIFECYCLE_FENCED)
      endpoints[BrokerId(broker.broker_id())] = broker.endpoint();
  }
  return endpoints;
}

void AskBrokers(const v1::DescribeClusterResponse& cluster, v1::DescribeBrokerRequest request,
                MonotonicTime deadline, Transport& transport, Executor& executor,
                absl::AnyInvocable<void(BrokerAnswers)> done) {
  request.set_cluster_id(cluster.cluster_id());
  executor.Post([=, &transport, &executor, endpoints = UnfencedBrokers(cluster),
                 done = std::move(done)]() mutable {
    const auto request_for = [&](BrokerId) { return request; };
    CallNodes(transport, endpoints, admin_methods::kDescribeBroker, request_for, deadline, executor)
        .Then([endpoints, done = std::move(done)](BrokerAnswers answers) mutable {
          for (auto& [id, answer] : answers)
            answer = CheckId(id, endpoints.at(id), std::move(answer));
          done(std::move(answers));
        });
  });
}

}  // namespace conclave::client
