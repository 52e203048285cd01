#include "tests/simulation/cluster/metadata_coverage.h"

#include <algorithm>
#include <cstdint>

namespace conclave::cluster_sim {

void MetadataCoverage::Observe(const MetadataImage& image) {
  if (image.position().index <= newest_.index) return;
  newest_ = image.position();
  for (const auto& [id, topic] : image.topics_including_deleted()) {
    CopyOnWriteVector<Partition>& before = partitions_[id];
    for (size_t i = 0; i < topic->partitions.size(); ++i) {
      const Partition& now = topic->partitions[i];
      if (now.isr.size() > 1) replicated_.insert({id, PartitionIndex(static_cast<int32_t>(i))});
      if (i >= before.size()) {
        before.push_back(now);
      } else if (before[i].partition_epoch != now.partition_epoch) {
        Compare(*topic, before[i], now);
        before.Edit(i) = now;
      }
    }
  }
  for (const auto& [id, broker] : image.brokers()) {
    const auto [known, added] = brokers_.try_emplace(id, broker);
    if (added || known->second == broker) continue;
    Compare(known->second, broker);
    known->second = broker;
  }
}

void MetadataCoverage::Compare(const Topic& topic, const Partition& before,
                               const Partition& after) {
  const auto left = [](const std::vector<BrokerId>& from, const Partition& now) {
    return std::any_of(from.begin(), from.end(), [&](BrokerId id) { return !now.InIsr(id); });
  };
  if (left(before.isr, after)) coverage_.Count("ISRs shrunk");
  if (left(after.isr, before)) coverage_.Count("ISRs expanded");
  if (after.IsReassigned() && !before.IsReassigned()) coverage_.Count("reassignments begun");
  if (after.move && !before.move && after.move->reason != v1::MOVE_REASON_OPERATOR)
    coverage_.Count("moves for " + v1::MoveReason_Name(after.move->reason));
  if (const PartitionReplica* future = before.future();
      future != nullptr && after.HasReplica(future->broker) &&
      after.DirectoryOn(future->broker) == future->directory)
    coverage_.Count("replicas moved to another directory");
  for (const PartitionReplica& replica : before.replicas) {
    if (!after.HasReplica(replica.broker)) coverage_.Count("replicas moved away");
  }
  if (after.leader == kNoBroker && before.leader != kNoBroker) {
    coverage_.Count("partitions without a leader");
  }
  if (after.leader_epoch == before.leader_epoch || after.leader == kNoBroker) return;
  coverage_.Count("leaders elected");
  if (before.HasSyncQuorum()) coverage_.Count("leaders elected under a sync quorum");
  if (after.leader != before.leader && after.isr == before.isr && before.leader != kNoBroker &&
      after.leader == after.replicas.front().broker) {
    coverage_.Count("leaderships moved back");
  }
  if (topic.name == "__consumer_offsets" && after.leader != before.leader) {
    coverage_.Count("coordinators moved");
  }
}

void MetadataCoverage::Compare(const Broker& before, const Broker& after) {
  if (after.epoch != before.epoch) coverage_.Count("brokers registered again");
  if (after.fenced && !before.fenced) coverage_.Count("brokers fenced");
  if (!after.fenced && before.fenced) coverage_.Count("brokers unfenced");
  if (after.HasDemotedDirectory() && !before.HasDemotedDirectory())
    coverage_.Count("brokers demoted");
  if (after.stopping && !before.stopping) coverage_.Count("controlled shutdowns");
}

}  // namespace conclave::cluster_sim
