#include "controller/core/leadership/leader_balance.h"

#include <utility>

#include "common/data/metadata/demotion.h"

namespace conclave::controller {
namespace {

std::map<BrokerId, BrokerEpoch> EligibleIn(const MetadataImage& image) {
  std::map<BrokerId, BrokerEpoch> eligible;
  for (const auto& [id, broker] : image.brokers()) {
    if (broker.IsEligible()) eligible[id] = broker.epoch;
  }
  return eligible;
}

}  // namespace

void LeaderBalance::Begin(const MetadataImage& image, MonotonicTime now) {
  if (interval_ == Duration()) return End();
  next_check_ = now + interval_;
  up_ = EligibleIn(image);
}

std::vector<PartitionId> LeaderBalance::FindDue(const MetadataImage& image, MonotonicTime now) {
  std::vector<PartitionId> due;
  if (now >= next_handover_) {
    next_handover_ = MonotonicTime::Never();
    for (const auto& [id, broker] : image.brokers()) {
      if (!broker.HasDemotedDirectory()) continue;
      for (const PartitionId& led : image.PartitionsLedBy(id)) {
        if (IsDemoted(image, *image.FindPartition(led), id)) due.push_back(led);
      }
    }
  }
  if (now < next_check_) return due;
  next_check_ = now + interval_;
  const auto before = std::exchange(up_, EligibleIn(image));
  for (const auto& [broker, epoch] : up_) {
    const auto found = before.find(broker);
    if (found == before.end() || found->second != epoch) continue;
    for (const PartitionId& id : image.PartitionsOn(broker)) {
      const Partition& partition = *image.FindPartition(id);
      if (partition.replicas.front().broker == broker && partition.leader != broker) {
        due.push_back(id);
      }
    }
  }
  return due;
}

}  // namespace conclave::controller
