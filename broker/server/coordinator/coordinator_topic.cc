#include "broker/server/coordinator/coordinator_topic.h"

#include <glog/logging.h>

#include <utility>

#include "absl/strings/str_cat.h"
#include "broker/coordinator/key_partition.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/data/config/replication_factor.h"
#include "common/data/metadata/offsets_topic.h"
#include "common/network/rpc/controller_methods.h"

namespace conclave::broker {
namespace {

constexpr Duration kCreationTimeout = Duration::Seconds(10);

// The newest segment is never compacted, so a broker replays all its records after a start.
constexpr int64_t kSegmentBytes = int64_t{8} << 20;

}  // namespace

int32_t CoordinatorTopic::partitions() const {
  return topic() == nullptr ? 0 : static_cast<int32_t>(topic()->partitions.size());
}

const Replica* CoordinatorTopic::FindReplica(int32_t partition) const {
  const Topic* found = topic();
  return found == nullptr ? nullptr : replicas_.Find({found->id, PartitionIndex(partition)});
}

absl::Status CoordinatorTopic::CheckConfirmed(int32_t partition) const {
  const Replica* replica = FindReplica(partition);
  if (replica == nullptr || replica->leader() == nullptr || replicas_.lease().Holds(*replica))
    return absl::OkStatus();
  return MakeError(v1::COORDINATOR_NOT_AVAILABLE, "broker ", replicas_.self().value(),
                   " does not coordinate the ", kind_.subject, "s of ", replica->name(), ": ",
                   replicas_.lease().Explanation());
}

absl::Status CoordinatorTopic::CheckAllLed() const {
  if (topic() == nullptr) return absl::OkStatus();
  for (size_t i = 0; i < topic()->partitions.size(); ++i) {
    if (topic()->partitions[i].leader != kNoBroker) continue;
    return MakeError(v1::COORDINATOR_NOT_AVAILABLE, "some ", kind_.subject,
                     "s are unknown, because ", kind_.topic, "-", i,
                     " has no leader. Run 'conclave cluster health'");
  }
  return absl::OkStatus();
}

v1::NodeHint CoordinatorTopic::HintOf(int32_t partition) const {
  v1::NodeHint hint;
  if (topic() == nullptr || !CheckConfirmed(partition).ok()) return hint;
  const Partition& state = topic()->partitions[static_cast<size_t>(partition)];
  hint.set_node_id(state.leader.value());
  hint.set_epoch(state.leader_epoch.value());
  if (const Broker* broker = replicas_.image().FindBroker(state.leader))
    hint.set_endpoint(broker->endpoint);
  return hint;
}

std::string CoordinatorTopic::NameOf(const std::string& key) const {
  return absl::StrCat(kind_.subject, " \"", key, "\"");
}

absl::StatusOr<v1::FindCoordinatorResponse> CoordinatorTopic::Find(const std::string& key,
                                                                   const std::string& listener) {
  executor_.CheckCurrent();
  if (topic() == nullptr) {
    Create();
    return MakeError(v1::COORDINATOR_NOT_AVAILABLE, "the topic ", kind_.topic,
                     " is being created; try again");
  }
  const int32_t partition = coordinator::PartitionOfKey(key, partitions());
  RETURN_IF_ERROR(CheckConfirmed(partition));
  const Partition& state = topic()->partitions[static_cast<size_t>(partition)];
  const Broker* leader = replicas_.image().FindBroker(state.leader);
  if (leader == nullptr) {
    return MakeError(v1::COORDINATOR_NOT_AVAILABLE, NameOf(key), " has no coordinator, because ",
                     kind_.topic, "-", partition, " has no leader: ", state.note);
  }
  v1::FindCoordinatorResponse response;
  response.set_broker_id(state.leader.value());
  response.set_endpoint(leader->EndpointOf(listener));
  response.set_partition(partition);
  if (!response.endpoint().empty()) return response;
  return MakeError(v1::COORDINATOR_NOT_AVAILABLE, "broker ", response.broker_id(),
                   " coordinates the ", kind_.subject, ", but has no listener with the name ",
                   listener, "; add it to the settings of that broker");
}

absl::Status CoordinatorTopic::NotHere(const std::string& key,
                                       const v1::FindCoordinatorResponse& found) const {
  const int32_t self = replicas_.self().value();
  if (found.broker_id() != self) {
    v1::NodeHint hint;
    hint.set_node_id(found.broker_id());
    hint.set_endpoint(found.endpoint());
    return MakeError(v1::NOT_COORDINATOR,
                     absl::StrCat("broker ", self, " is not the coordinator of ", NameOf(key),
                                  "; broker ", found.broker_id(), " is"),
                     hint);
  }
  const LogCreation* creation =
      replicas_.partitions().FindCreation({topic()->id, PartitionIndex(found.partition())});
  const std::string why =
      creation != nullptr && !creation->error.ok()
          ? absl::StrCat("cannot create its log: ", std::string(creation->error.message()))
          : "is still starting; try again";
  return MakeError(v1::COORDINATOR_NOT_AVAILABLE, "broker ", self, ", the coordinator of ",
                   NameOf(key), ", ", why);
}

void CoordinatorTopic::Create() {
  if (std::exchange(is_creating_, true)) return;
  v1::CreateTopicsRequest request;
  v1::NewTopic* topic = request.add_topics();
  topic->set_name(kind_.topic);
  topic->set_partitions(coordinator::kTopicPartitions);
  for (const auto& [key, value] : RequiredTopicConfigs(kind_.topic)) {
    (*topic->mutable_configs())[key] = value;
  }
  (*topic->mutable_configs())["segment.bytes"] = absl::StrCat(kSegmentBytes);
  controllers_.Call<v1::CreateTopicsRequest, v1::CreateTopicsResponse>(
      controller_methods::kCreateInternalTopics, request, Repeatable::kYes,
      executor_.clock().Now() + kCreationTimeout,
      [this](absl::StatusOr<v1::CreateTopicsResponse> response) {
        is_creating_ = false;
        const absl::Status status =
            response.ok() ? StatusFromError(response->topics(0).error()) : response.status();
        if (status.ok()) return WarnOfFewReplicas(response->topics(0).replication_factor());
        // Another broker may have created the topic at the same time.
        if (ErrorCodeOf(status) == v1::TOPIC_ALREADY_EXISTS) return;
        LOG(WARNING) << "the topic " << kind_.topic << " cannot be created: " << Describe(status);
      });
}

void CoordinatorTopic::WarnOfFewReplicas(int32_t replicas) const {
  if (replicas >= kDefaultReplicationFactor) return;
  LOG(WARNING) << "the topic " << kind_.topic << " has only " << replicas
               << " replicas, because no more brokers are registered. If disks fail, its "
               << "records may be lost. The topic grows to " << kDefaultReplicationFactor
               << " replicas when more brokers arrive";
}

}  // namespace conclave::broker
