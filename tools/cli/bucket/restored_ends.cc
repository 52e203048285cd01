#include "tools/cli/bucket/restored_ends.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <future>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "client/admin/admin_client.h"
#include "common/base/clock/system_clock.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/executor/thread_executor.h"
#include "common/base/types/time.h"
#include "common/data/metadata/history_mark.h"
#include "common/network/grpc/grpc_transport.h"
#include "common/network/rpc/client.h"
#include "common/network/rpc/fetch_payloads.h"
#include "conclave/v1/errors.pb.h"
#include "conclave/v1/fetch.pb.h"
#include "tools/cli/session/cluster_access.h"

namespace conclave::tools {
namespace {

absl::StatusOr<v1::OffsetsForLeaderEpochResponse> AskLeader(
    const ClusterAccess& access, const std::string& endpoint,
    const v1::OffsetsForLeaderEpochRequest& request) {
  SystemClock clock;
  ThreadExecutor executor(clock, {.name = "epochs"});
  GrpcTransport transport(access.security);
  std::promise<absl::StatusOr<v1::OffsetsForLeaderEpochResponse>> answer;
  CallMethod(transport, endpoint, fetch_methods::kOffsetsForLeaderEpoch, request,
             {.deadline = clock.Now() + Duration::Seconds(30)}, executor,
             [&answer](absl::StatusOr<v1::OffsetsForLeaderEpochResponse> response) {
               answer.set_value(std::move(response));
             });
  auto result = answer.get_future().get();
  executor.Stop();
  return result;
}

}  // namespace

absl::StatusOr<v1::SetBucketResponse> FindRestoredEnds(AdminSession& session,
                                                       const v1::DescribeTopicsResponse& topics) {
  v1::SetBucketResponse restored;
  std::map<int32_t, v1::OffsetsForLeaderEpochRequest> requests;
  std::map<int32_t, std::vector<v1::RestoredPartition*>> results;
  for (const auto& topic : topics.topics()) {
    v1::RestoredTopic& described = *restored.add_topics();
    described.set_name(topic.name());
    for (const v1::PartitionDescription& partition : topic.partitions()) {
      // A restore raises the leader epochs beyond a multiple of this step.
      const int32_t last_old_epoch =
          partition.leader_epoch() / kRecoveryEpochStep * kRecoveryEpochStep;
      if (last_old_epoch == 0) break;
      if (partition.leader() < 0)
        return MakeError(v1::NOT_READY,
                         absl::StrCat(topic.name(), "-", partition.partition(), " has no leader"));
      v1::EpochQuery& query = *requests[partition.leader()].add_partitions();
      query.set_topic_id(topic.topic_id());
      query.set_partition(partition.partition());
      query.set_leader_epoch(last_old_epoch);
      results[partition.leader()].push_back(described.add_partitions());
    }
  }
  ASSIGN_OR_RETURN(const auto cluster, session.Call(&client::AdminClient::DescribeCluster,
                                                    v1::DescribeClusterRequest()));
  for (const auto& [leader, request] : requests) {
    const auto broker =
        std::ranges::find(cluster.brokers(), leader, &v1::BrokerDescription::broker_id);
    if (broker == cluster.brokers().end()) return MakeError(v1::NOT_READY, "a leader has changed");
    ASSIGN_OR_RETURN(const auto response, AskLeader(session.access(), broker->endpoint(), request));
    if (response.partitions_size() != request.partitions_size())
      return MakeError(v1::NOT_READY, "a leader has not described all its partitions");
    for (int i = 0; i < response.partitions_size(); ++i) {
      RETURN_IF_ERROR(StatusFromError(response.partitions(i).error()));
      results[leader][static_cast<size_t>(i)]->set_log_end_offset(
          response.partitions(i).end_offset());
    }
  }
  return restored;
}

}  // namespace conclave::tools
