#include "client/consumer/replica_choice.h"

#include <algorithm>
#include <vector>

namespace conclave::client {
namespace {

bool IsInRack(const MetadataCache& metadata, BrokerId id, const std::string& rack) {
  const MetadataCache::Broker* broker = metadata.FindBroker(id);
  return broker != nullptr && broker->rack == rack;
}

// Returns nullptr unless the consumer has a rack and the partition's leader is outside of it.
const MetadataCache::Partition* FindIfLedElsewhere(const MetadataCache& metadata,
                                                   const TopicPartition& name,
                                                   const std::string& rack) {
  const MetadataCache::Partition* partition = rack.empty() ? nullptr : metadata.FindPartition(name);
  return partition == nullptr || IsInRack(metadata, partition->leader, rack) ? nullptr : partition;
}

}  // namespace

const std::string* ReplicaChoice::ChooseFollower(const MetadataCache& metadata,
                                                 const TopicPartition& name,
                                                 const std::string& rack, MonotonicTime now) const {
  const MetadataCache::Partition* partition = FindIfLedElsewhere(metadata, name, rack);
  if (partition == nullptr || now < retry_at_) return nullptr;
  std::vector<BrokerId> followers;
  for (const BrokerId id : partition->isr) {
    if (IsInRack(metadata, id, rack)) followers.push_back(id);
  }
  if (followers.empty()) return nullptr;
  // Different partitions choose different followers, so that the rack shares the load.
  const size_t turn = static_cast<size_t>(name.partition.value()) + failures_;
  return &metadata.FindBroker(followers[turn % followers.size()])->endpoint;
}

bool ReplicaChoice::AwaitsFollower(const MetadataCache& metadata, const TopicPartition& name,
                                   const std::string& rack) {
  const MetadataCache::Partition* partition = FindIfLedElsewhere(metadata, name, rack);
  if (partition == nullptr) return false;
  const auto is_in_rack = [&](BrokerId id) { return IsInRack(metadata, id, rack); };
  // The metadata omits brokers that are down, so their racks are unknown.
  const auto may_be_in_rack = [&](BrokerId id) {
    return metadata.FindBroker(id) == nullptr || is_in_rack(id);
  };
  return std::ranges::none_of(partition->isr, is_in_rack) &&
         std::ranges::any_of(partition->replicas, may_be_in_rack);
}

void ReplicaChoice::OnFollowerFailed(MonotonicTime now) {
  // A good answer does not reset the pause, because a follower may fail soon after each first one.
  if (now >= retry_at_ + kLongestPause) backoff_.Reset();
  retry_at_ = now + backoff_.Next();
  ++failures_;
}

}  // namespace conclave::client
