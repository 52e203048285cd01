#include "client/admin/cluster_caller.h"

#include <cstdint>

#include "absl/status/statusor.h"
#include "client/base/option_check.h"
#include "common/error/error.h"
#include "common/rpc/client.h"
#include "common/rpc/endpoint_chooser.h"
#include "common/rpc/metadata_methods.h"
#include "conclave/v1/metadata.pb.h"

namespace conclave::client {
namespace {

constexpr Duration kMaxBrokersAge = Duration::Seconds(60);

}  // namespace

// Only the executor uses the members after `chooser`.
struct ClusterCaller::Brokers {
  explicit Brokers(std::vector<std::string> bootstrap)
      : chooser(std::make_shared<EndpointChooser>(std::move(bootstrap))) {}

  void Apply(const absl::StatusOr<v1::GetMetadataResponse>& response) {
    // A controller does not serve metadata, so the next call need not ask it again.
    if (!response.ok() && ErrorCodeOf(response.status()) != v1::UNSUPPORTED_VERSION) {
      ask_at = MonotonicTime();
    }
    if (!response.ok() || response->metadata_index() < index) return;
    index = response->metadata_index();
    std::vector<std::string> endpoints;
    for (const v1::BrokerEndpoint& broker : response->brokers())
      endpoints.push_back(broker.endpoint());
    chooser->SetLearned(endpoints);
  }

  const std::shared_ptr<EndpointChooser> chooser;
  uint64_t index = 0;
  MonotonicTime ask_at;
};

ClusterCaller::ClusterCaller(const Options& options, Transport& transport, Executor& executor)
    : options_error_(OptionCheck()
                         .Bootstrap(options.bootstrap)
                         .Positive("timeout", options.timeout)
                         .Positive("attempt_timeout", options.attempt_timeout)
                         .status()),
      attempt_timeout_(options.attempt_timeout),
      transport_(transport),
      executor_(executor),
      // The chooser needs an element even if no call will use it.
      brokers_(std::make_shared<Brokers>(options_error_.ok() ? options.bootstrap
                                                             : std::vector<std::string>(1))),
      caller_(transport, executor, brokers_->chooser,
              {.attempt_timeout = options.attempt_timeout}) {}

void ClusterCaller::LearnBrokers() {
  executor_.Post([brokers = brokers_, timeout = attempt_timeout_, &transport = transport_,
                  &executor = executor_] {
    const MonotonicTime now = executor.clock().Now();
    if (now < brokers->ask_at) return;
    brokers->ask_at = now + kMaxBrokersAge;
    CallMethod<v1::GetMetadataRequest, v1::GetMetadataResponse>(
        transport, brokers->chooser->current(), metadata_methods::kGetMetadata, {},
        {.deadline = now + timeout}, executor,
        [brokers](absl::StatusOr<v1::GetMetadataResponse> response) { brokers->Apply(response); });
  });
}

}  // namespace conclave::client
