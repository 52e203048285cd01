#include "controller/core/directory_chooser.h"

#include <algorithm>
#include <tuple>

namespace conclave::controller {

void DirectoryChooser::CountReplicas(BrokerId broker) {
  if (!counted_.insert(broker).second) return;
  for (const PartitionId& id : image_.PartitionsOn(broker))
    ++replicas_[image_.FindPartition(id)->DirectoryOn(broker)];
}

DirectoryId DirectoryChooser::Choose(const Broker& broker) {
  if (broker.directories.size() == 1) return broker.directories.front().id;
  CountReplicas(broker.id);
  const auto is_impaired = [&](const BrokerDirectory& directory) {
    const ReplicaReports::Disk disk = reports_.DiskOf(broker.id, directory.id);
    return directory.cannot_write || disk.hangs || disk.full.IsFull();
  };
  uint64_t most_free = 0;
  for (const BrokerDirectory& directory : broker.directories) {
    if (!directory.offline && !is_impaired(directory))
      most_free = std::max(most_free, reports_.FreeBytesOf(directory.id));
  }
  const auto rank = [&](const BrokerDirectory& directory) {
    const uint64_t free = reports_.FreeBytesOf(directory.id);
    return std::tuple(directory.offline, is_impaired(directory), free < most_free / 5 * 4,
                      replicas_[directory.id], ~free);
  };
  const DirectoryId best = std::ranges::min_element(broker.directories, {}, rank)->id;
  ++replicas_[best];
  return best;
}

}  // namespace conclave::controller
