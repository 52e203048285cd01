#include "client/admin/cluster_caller.h"

#include <atomic>
#include <cstdint>

#include "absl/status/statusor.h"
#include "client/base/option_check.h"
#include "common/base/error/error.h"
#include "common/network/rpc/admin_methods.h"
#include "common/network/rpc/client.h"
#include "common/network/rpc/endpoint_chooser.h"
#include "common/network/rpc/metadata_methods.h"
#include "conclave/v1/metadata.pb.h"

namespace conclave::client {
namespace {

constexpr Duration kMaxBrokersAge = Duration::Seconds(60);

void FindActiveBrokers(FailoverCaller& caller, MonotonicTime deadline,
                       FailoverCaller::Done<v1::DescribeClusterResponse> done) {
  caller.Call<v1::GetMetadataRequest, v1::GetMetadataResponse>(
      metadata_methods::kGetMetadata, {}, Repeatable::kYes, deadline,
      [done = std::move(done)](absl::StatusOr<v1::GetMetadataResponse> metadata) mutable {
        if (!metadata.ok()) return done(metadata.status());
        v1::DescribeClusterResponse cluster;
        cluster.set_cluster_id(metadata->cluster_id());
        for (const v1::BrokerEndpoint& active : metadata->brokers()) {
          v1::BrokerDescription& broker = *cluster.add_brokers();
          broker.set_broker_id(active.broker_id());
          broker.set_endpoint(active.endpoint());
          broker.set_state(v1::BROKER_LIFECYCLE_ACTIVE);
        }
        done(std::move(cluster));
      });
}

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

  // Becomes false after a denial, so that later calls do not add the same denial to the audit log.
  std::atomic<bool> may_describe_cluster = true;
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

void ClusterCaller::FindBrokers(MonotonicTime deadline,
                                FailoverCaller::Done<v1::DescribeClusterResponse> done) {
  if (!brokers_->may_describe_cluster) return FindActiveBrokers(caller_, deadline, std::move(done));
  // The controller is asked first, because a broker that is cut off may not know all others.
  Call<v1::DescribeClusterRequest, v1::DescribeClusterResponse>(
      admin_methods::kDescribeCluster, {}, Repeatable::kYes, deadline,
      [brokers = brokers_, caller = caller_, deadline,
       done = std::move(done)](absl::StatusOr<v1::DescribeClusterResponse> cluster) mutable {
        if (ErrorCodeOf(cluster.status()) != v1::CLUSTER_AUTHORIZATION_FAILED) {
          return done(std::move(cluster));
        }
        brokers->may_describe_cluster = false;
        FindActiveBrokers(caller, deadline, std::move(done));
      });
}

void ClusterCaller::LearnBrokers() {
  executor_.Post([brokers = brokers_, timeout = attempt_timeout_, &transport = transport_,
                  &executor = executor_] {
    const MonotonicTime now = executor.clock().Now();
    if (now < brokers->ask_at) return;
    brokers->ask_at = now + kMaxBrokersAge;
    CallMethod(
        transport, brokers->chooser->current(), metadata_methods::kGetMetadata, {},
        {.deadline = now + timeout}, executor,
        [brokers](absl::StatusOr<v1::GetMetadataResponse> response) { brokers->Apply(response); });
  });
}

}  // namespace conclave::client
