#include "tools/cli/consume/rack_check.h"

#include <future>
#include <iostream>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "common/base/bytes/printable.h"
#include "common/base/clock/system_clock.h"
#include "common/base/executor/thread_executor.h"
#include "common/network/grpc/grpc_transport.h"
#include "common/network/rpc/failover_caller.h"
#include "common/network/rpc/metadata_methods.h"
#include "conclave/v1/metadata.pb.h"
#include "tools/cli/session/cluster_access.h"

namespace conclave::tools {
namespace {

constexpr Duration kTimeout = Duration::Seconds(2);

// Asks a broker, because a consumer may lack the permission to describe the cluster.
absl::StatusOr<v1::GetMetadataResponse> AskForBrokers(const ClusterAccess& access) {
  const SystemClock clock;
  std::promise<absl::StatusOr<v1::GetMetadataResponse>> answer;
  ThreadExecutor executor(clock, {.name = "racks"});
  // The executor must outlive the transport, whose destruction waits for gRPC.
  const absl::Cleanup stop = [&executor] { executor.Stop(); };
  GrpcTransport transport(access.security);
  FailoverCaller caller(transport, executor, access.bootstrap, {});
  caller.Call<v1::GetMetadataRequest, v1::GetMetadataResponse>(
      metadata_methods::kGetMetadata, {}, Repeatable::kYes, clock.Now() + kTimeout,
      [&answer](absl::StatusOr<v1::GetMetadataResponse> response) {
        answer.set_value(std::move(response));
      });
  return answer.get_future().get();
}

}  // namespace

std::string UnknownRackWarning(const std::string& rack, const std::set<std::string>& racks) {
  if (racks.contains(rack)) return "";
  return Printable(absl::StrCat(
      "no active broker is in rack ", rack, ", so the command reads from the leaders; ",
      racks.empty() ? "no broker has the setting `rack`" : "the racks are ",
      absl::StrJoin(racks, ", ")));
}

void WarnIfRackIsUnknown(const Globals& globals, const std::string& rack) {
  const auto access = FindCluster(globals);
  if (!access.ok()) return;
  const auto metadata = AskForBrokers(*access);
  if (!metadata.ok() || metadata->brokers().empty()) return;
  std::set<std::string> racks;
  for (const v1::BrokerEndpoint& broker : metadata->brokers()) {
    if (!broker.rack().empty()) racks.insert(broker.rack());
  }
  const std::string warning = UnknownRackWarning(rack, racks);
  if (!warning.empty()) std::cerr << "conclave: warning: " << warning << std::endl;
}

}  // namespace conclave::tools
