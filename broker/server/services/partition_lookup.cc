#include "broker/server/services/partition_lookup.h"

#include <string_view>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/security/access/topic_permission.h"
#include "conclave/v1/errors.pb.h"

namespace conclave::broker {
namespace {

absl::Status UnknownTopic(const std::string& name) {
  return MakeError(v1::UNKNOWN_TOPIC_OR_PARTITION, "topic \"", name,
                   "\" does not exist, or this broker does not know it yet. Create it with "
                   "'conclave topic create'");
}

absl::StatusOr<const Topic*> ResolveTopic(const MetadataImage& image, const PartitionName& name) {
  if (name.topic_id.empty()) {
    if (name.topic.empty()) {
      return MakeError(v1::INVALID_REQUEST, "the request names a partition without a topic");
    }
    const Topic* topic = image.FindTopic(name.topic);
    if (topic == nullptr) return UnknownTopic(name.topic);
    return topic;
  }
  const auto id = TopicId::FromBytes(name.topic_id);
  if (!id) return MakeError(v1::INVALID_REQUEST, "a topic id must have 16 bytes");
  const Topic* topic =
      name.may_be_deleted ? image.FindTopicIncludingDeleted(*id) : image.FindTopicById(*id);
  if (topic == nullptr) {
    return MakeError(v1::UNKNOWN_TOPIC_ID, "no topic has the id ", id->ToString(),
                     name.topic.empty() ? "" : absl::StrCat(" of \"", name.topic, "\""),
                     ". It was deleted, or this broker does not know it yet");
  }
  if (!name.topic.empty() && topic->name != name.topic) {
    return MakeError(v1::UNKNOWN_TOPIC_ID, "the id ", id->ToString(), " belongs to topic \"",
                     topic->name, "\", not to \"", name.topic, "\"");
  }
  return topic;
}

absl::Status NotLeader(const ReplicaManager& replicas, const PartitionId& id, BrokerId self) {
  const MetadataImage& image = replicas.image();
  const Topic& topic = *image.FindTopicIncludingDeleted(id.topic);
  const Partition& partition = *image.FindPartition(id);
  const std::string named = absl::StrCat(topic.name, "-", id.index.value());
  if (partition.leader == kNoBroker) {
    return MakeError(v1::LEADER_NOT_AVAILABLE, named, " has no leader now",
                     partition.note.empty() ? "" : ": ", partition.note);
  }
  if (partition.leader == self) {
    const LogCreation* creation = replicas.partitions().FindCreation(id);
    if (creation != nullptr && !creation->error.ok()) return creation->error;
    const Replica* replica = replicas.Find(id);
    if (replica != nullptr &&
        (replica->metadata().tier.is_outdated || !replica->reader().ContinuesTier())) {
      return MakeError(v1::LEADER_NOT_AVAILABLE, "broker ", self.value(), " is loading ", named,
                       " from the bucket; see 'conclave bucket status'");
    }
    // The partition may belong to a shard that is stuck. A router sends the request to another
    // shard then.
    if (replicas.is_serving() && !replicas.scope().IsAssigned(id, &partition)) {
      return MakeError(
          v1::LEADER_NOT_AVAILABLE, "broker ", self.value(), " leads ", named,
          ", but cannot use its log now. Its disk may hang; see 'conclave cluster health'");
    }
    return MakeError(v1::LEADER_NOT_AVAILABLE, "broker ", self.value(),
                     " is becoming the leader of ", named, "; try again");
  }
  v1::NodeHint hint;
  hint.set_node_id(partition.leader.value());
  hint.set_epoch(partition.leader_epoch.value());
  if (const Broker* leader = image.FindBroker(partition.leader)) {
    hint.set_endpoint(leader->endpoint);
  }
  return MakeError(v1::NOT_LEADER_OR_FOLLOWER,
                   absl::StrCat("broker ", self.value(), " is not the leader of ", named,
                                "; broker ", partition.leader.value(), " is"),
                   hint);
}

}  // namespace

absl::StatusOr<PartitionId> ResolvePartition(const MetadataImage& image,
                                             const PartitionName& name) {
  ASSIGN_OR_RETURN(const auto topic, ResolveTopic(image, name));
  const auto count = static_cast<int32_t>(topic->partitions.size());
  if (name.partition < 0 || name.partition >= count) {
    return MakeError(v1::UNKNOWN_TOPIC_OR_PARTITION, "topic \"", topic->name,
                     "\" has no partition ", name.partition, "; its partitions are 0 to ",
                     count - 1);
  }
  return PartitionId{topic->id, PartitionIndex(name.partition)};
}

absl::StatusOr<const Replica*> FindReplica(const ReplicaManager& replicas,
                                           const PartitionName& name, Permissions& permissions) {
  RETURN_IF_ERROR(security::CheckNamedTopic(
      replicas.image(), name.topic, name.topic_id,
      [&](const std::string& topic) { return permissions.CheckItem(topic); }));
  ASSIGN_OR_RETURN(const auto id, ResolvePartition(replicas.image(), name));
  return replicas.Find(id);
}

absl::StatusOr<const Replica*> FindLeader(const ReplicaManager& replicas, const PartitionName& name,
                                          Permissions& permissions) {
  ASSIGN_OR_RETURN(const Replica* const replica, FindReplica(replicas, name, permissions));
  if (replica == nullptr || replica->leader() == nullptr) {
    return NotLeader(replicas, *ResolvePartition(replicas.image(), name), replicas.self());
  }
  if (!replicas.lease().Holds(*replica)) {
    return MakeError(v1::NOT_LEADER_OR_FOLLOWER, "broker ", replicas.self().value(),
                     " does not serve ", replica->name(), ": ", replicas.lease().Explanation());
  }
  return replica;
}

absl::StatusOr<ReplicaHandle> FindLeaderForUpdate(ReplicaManager& replicas,
                                                  const PartitionName& name,
                                                  Permissions& permissions) {
  ASSIGN_OR_RETURN(const auto leader, FindLeader(replicas, name, permissions));
  return replicas.FindForUpdate(leader->id());
}

absl::Status CheckEpoch(const Replica& leader, std::optional<int32_t> epoch) {
  if (!epoch) return absl::OkStatus();
  const int32_t ours = leader.leader()->leader_epoch().value();
  if (*epoch == ours) return absl::OkStatus();
  const std::string named = absl::StrCat(leader.name(), ": the request has leader epoch ", *epoch,
                                         ", but the current leader epoch is ", ours);
  return *epoch < ours ? MakeError(v1::FENCED_LEADER_EPOCH, named)
                       : MakeError(v1::UNKNOWN_LEADER_EPOCH, named);
}

}  // namespace conclave::broker
