#include "controller/server/survey.h"

#include <map>
#include <memory>
#include <string>
#include <type_traits>
#include <utility>

#include "common/network/rpc/admin_methods.h"
#include "common/network/rpc/call_nodes.h"
#include "common/network/rpc/client.h"
#include "common/network/rpc/controller_methods.h"
#include "conclave/internal/controller.pb.h"

namespace conclave::controller {

namespace {

// Sends `request` to all `endpoints` at the same time, and collects the answers under their keys.
template <class Key, class Request, class Response>
void Ask(const std::map<Key, std::string>& endpoints, const Method<Request, Response>& method,
         const Request& request, Transport& transport, Executor& executor,
         std::function<void(std::map<Key, absl::StatusOr<Response>>)> done) {
  if (endpoints.empty()) return executor.Post([done = std::move(done)] { done({}); });
  CallNodes(
      transport, endpoints, method, [&](const Key&) { return request; },
      executor.clock().Now() + kSurveyTimeout, executor)
      .Then(std::move(done));
}

std::map<BrokerId, std::string> BrokerEndpoints(const MetadataImage& image, bool fenced) {
  std::map<BrokerId, std::string> endpoints;
  for (const auto& [id, broker] : image.brokers()) {
    if (broker.fenced == fenced) endpoints[id] = broker.endpoint;
  }
  return endpoints;
}

}  // namespace

void AskBrokers(const MetadataImage& image, Transport& transport, Executor& executor,
                std::function<void(BrokerAnswers)> done, v1::DescribeBrokerRequest request) {
  request.set_cluster_id(image.cluster_id().ToBytes());
  Ask(BrokerEndpoints(image, /*fenced=*/false), admin_methods::kDescribeBroker, request, transport,
      executor, std::move(done));
}

void AskFencedBrokers(const MetadataImage& image, Transport& transport, Executor& executor,
                      std::function<void(BrokerAnswers)> done) {
  v1::DescribeBrokerRequest request;
  request.set_cluster_id(image.cluster_id().ToBytes());
  Ask(BrokerEndpoints(image, /*fenced=*/true), admin_methods::kDescribeBroker, request, transport,
      executor, std::move(done));
}

void AskControllers(const v1::DescribeQuorumResponse& quorum, const BrokerAnswers& brokers,
                    Transport& transport, Executor& executor,
                    std::function<void(ControllerAnswers)> done, bool with_settings) {
  std::map<std::string, std::string> endpoints;
  for (const v1::QuorumMember& voter : quorum.voters())
    endpoints[voter.endpoint()] = voter.endpoint();
  for (const auto& [id, answer] : brokers) {
    if (!answer.ok()) continue;
    for (const std::string& endpoint : answer->controllers()) endpoints[endpoint] = endpoint;
  }
  endpoints.erase("");
  v1::DescribeControllerRequest request;
  request.set_with_settings(with_settings);
  request.set_cluster_id(quorum.cluster_id());
  Ask(endpoints, controller_methods::kDescribeController, request, transport, executor,
      std::move(done));
}

void AskAllNodes(const MetadataImage& image, const v1::DescribeQuorumResponse& quorum,
                 Transport& transport, Executor& executor,
                 std::function<void(const BrokerAnswers&, const ControllerAnswers&)> done,
                 bool with_settings) {
  v1::DescribeBrokerRequest request;
  request.set_with_settings(with_settings);
  AskBrokers(
      image, transport, executor,
      [quorum, &transport, &executor, done, with_settings](const BrokerAnswers& brokers) {
        AskControllers(
            quorum, brokers, transport, executor,
            [brokers, done](const ControllerAnswers& controllers) { done(brokers, controllers); },
            with_settings);
      },
      request);
}

}  // namespace conclave::controller
