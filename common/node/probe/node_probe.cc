#include "common/node/probe/node_probe.h"

#include <utility>
#include <vector>

#include "common/base/error/error.h"
#include "common/base/executor/future_group.h"
#include "common/network/rpc/client.h"
#include "common/network/rpc/controller_methods.h"

namespace conclave {

Future<ProbeAnswers> SendProbes(const v1::ProbeNodesRequest& nodes,
                                const v1::ProbeNodesRequest& request, Duration timeout,
                                Transport& transport, Executor& executor) {
  std::map<std::string, std::string> endpoints;
  for (const auto& [id, endpoint] : nodes.brokers()) endpoints[NodeLabel(BrokerId(id))] = endpoint;
  for (const auto& [id, endpoint] : nodes.controllers())
    endpoints[NodeLabel(NodeId(id))] = endpoint;
  FutureGroup<absl::StatusOr<v1::ProbeNodesResponse>> calls;
  for (const auto& [label, endpoint] : endpoints) {
    CallMethod(transport, endpoint, controller_methods::kProbeNodes, request,
               {.deadline = executor.clock().Now() + timeout, .node = label}, executor,
               calls.Add());
  }
  const Future<ProbeAnswers>::Promise result;
  calls.All().Then([result, endpoints](auto responses) {
    ProbeAnswers answers;
    for (auto response = responses.begin(); const auto& [label, endpoint] : endpoints)
      answers.emplace(label, std::move(*response++));
    result.Set(std::move(answers));
  });
  return result.future();
}

void AddProbeMethod(MethodTable& table, Transport& transport, Executor& executor) {
  const auto probe = [&transport, &executor](const v1::ProbeNodesRequest& nodes,
                                             const RequestContext&,
                                             Responder<v1::ProbeNodesResponse> respond) {
    if (nodes.brokers().size() + nodes.controllers().size() > kMaxProbedNodes)
      return respond(MakeError(v1::INVALID_REQUEST, "the probe names too many nodes"));
    SendProbes(nodes, {}, Duration::Seconds(1), transport, executor)
        .Then([respond](const ProbeAnswers& answers) mutable {
          v1::ProbeNodesResponse response;
          for (const auto& [label, answer] : answers) {
            if (!answer.ok()) (*response.mutable_errors())[label] = Describe(answer.status());
          }
          respond(std::move(response));
        });
  };
  table.Unary(controller_methods::kProbeNodes, executor, probe);
}

}  // namespace conclave
