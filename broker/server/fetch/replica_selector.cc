#include "broker/server/fetch/replica_selector.h"

#include <vector>

#include "common/base/error/status_macros.h"

namespace conclave::broker {

ReplicaSelector::ClientRack ReplicaSelector::RackOf(const FetchMode& mode) const {
  const Broker* self =
      mode.client_rack == nullptr ? nullptr : replicas_.image().FindBroker(replicas_.self());
  if (self == nullptr || self->rack.empty()) return ClientRack::kUnknown;
  return self->rack == *mode.client_rack ? ClientRack::kSame : ClientRack::kOther;
}

absl::StatusOr<FetchSource> ReplicaSelector::Select(const v1::FetchPartition& asked,
                                                    const FetchMode& mode,
                                                    const std::string& listener,
                                                    Permissions& permissions) {
  const bool is_same_rack = RackOf(mode) == ClientRack::kSame;
  if (const Replica* follower = is_same_rack ? FindFollower(asked, permissions) : nullptr) {
    replicas_.NoteReader(*follower);
    return FetchSource{follower};
  }
  ASSIGN_OR_RETURN(
      const Replica* const leader,
      FindLeader(replicas_, {asked.topic(), asked.topic_id(), asked.partition()}, permissions));
  RETURN_IF_ERROR(CheckEpoch(
      *leader, asked.has_leader_epoch() ? std::optional(asked.leader_epoch()) : std::nullopt));
  if (is_same_rack || !mode.accepts_redirect) return FetchSource{leader};
  return FetchSource{
      leader, PreferredFollower(*leader, Offset(asked.offset()), *mode.client_rack, listener)};
}

const Replica* ReplicaSelector::FindFollower(const v1::FetchPartition& asked,
                                             Permissions& permissions) const {
  const Replica* replica =
      FindReplica(replicas_, {asked.topic(), asked.topic_id(), asked.partition()}, permissions)
          .value_or(nullptr);
  if (replica == nullptr || !replica->IsReadableFollower() ||
      !replicas_.lease().IsMetadataCurrent())
    return nullptr;
  if (asked.has_leader_epoch() &&
      asked.leader_epoch() != replica->follower()->leader_epoch().value())
    return nullptr;
  return replica->damage() ? nullptr : replica;
}

BrokerId ReplicaSelector::PreferredFollower(const Replica& leader, Offset offset,
                                            const std::string& rack,
                                            const std::string& listener) const {
  // Only the leader can say that an offset is out of range.
  if (offset < leader.reader().start() || offset > leader.high_watermark() ||
      !replicas_.lease().IsMetadataCurrent())
    return kNoBroker;
  const MetadataImage& image = replicas_.image();
  const Partition& partition = *image.FindPartition(leader.id());
  std::vector<BrokerId> candidates;
  for (const BrokerId id : partition.isr) {
    const Broker& broker = *image.FindBroker(id);
    if (broker.rack != rack || !image.IsEligible(id, partition) ||
        broker.EndpointOf(listener).empty())
      continue;
    const auto feed = leader.leader()->FeedOf(id);
    if (feed && feed->acknowledged >= offset) candidates.push_back(id);
  }
  return candidates.empty()
             ? kNoBroker
             : candidates[static_cast<size_t>(leader.id().index.value()) % candidates.size()];
}

}  // namespace conclave::broker
