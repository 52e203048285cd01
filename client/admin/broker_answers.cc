#include "client/admin/broker_answers.h"

#include <cstddef>
#include <memory>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/error/error.h"
#include "common/rpc/admin_methods.h"
#include "common/rpc/client.h"

namespace conclave::client {
namespace {

struct Survey {
  BrokerAnswers answers;
  absl::AnyInvocable<void(BrokerAnswers)> done;
  size_t open = 1;

  void Finish() {
    if (--open == 0) done(std::move(answers));
  }
};

// Another broker may answer at an address that is configured wrongly.
absl::StatusOr<v1::DescribeBrokerResponse> CheckId(
    BrokerId asked, const std::string& endpoint,
    absl::StatusOr<v1::DescribeBrokerResponse> answer) {
  if (!answer.ok() || BrokerId(answer->broker_id()) == asked) return answer;
  return MakeError(v1::NETWORK_EXCEPTION,
                   absl::StrCat("broker ", answer->broker_id(), " answers at ", endpoint));
}

}  // namespace

void AskBrokers(const v1::DescribeClusterResponse& cluster, v1::DescribeBrokerRequest request,
                MonotonicTime deadline, Transport& transport, Executor& executor,
                absl::AnyInvocable<void(BrokerAnswers)> done) {
  request.set_cluster_id(cluster.cluster_id());
  const auto survey = std::make_shared<Survey>();
  survey->done = std::move(done);
  for (const v1::BrokerDescription& broker : cluster.brokers()) {
    if (broker.state() == v1::BROKER_LIFECYCLE_FENCED) continue;
    ++survey->open;
    CallMethod<v1::DescribeBrokerRequest, v1::DescribeBrokerResponse>(
        transport, broker.endpoint(), admin_methods::kDescribeBroker, request,
        {.deadline = deadline, .node = NodeLabel(BrokerId(broker.broker_id()))}, executor,
        [survey, id = BrokerId(broker.broker_id()),
         endpoint = broker.endpoint()](absl::StatusOr<v1::DescribeBrokerResponse> answer) {
          survey->answers.emplace(id, CheckId(id, endpoint, std::move(answer)));
          survey->Finish();
        });
  }
  executor.Post([survey] { survey->Finish(); });
}

}  // namespace conclave::client
