#ifndef CONCLAVE_TESTS_SIMULATION_CLUSTER_METADATA_COVERAGE_H_
#define CONCLAVE_TESTS_SIMULATION_CLUSTER_METADATA_COVERAGE_H_

#include <map>
#include <set>
#include <vector>

#include "common/base/types/ids.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/partition.h"
#include "common/data/metadata/position.h"
#include "tests/simulation/cluster/coverage.h"

namespace conclave::cluster_sim {

// Counts the decisions of the controllers, which it reads from committed metadata images.
class MetadataCoverage {
 public:
  // `coverage` must outlive this object.
  explicit MetadataCoverage(Coverage& coverage) : coverage_(coverage) {}

  // Call this with the images of any node. Images that are not newer than the last one are ignored.
  void Observe(const MetadataImage& image);
  // Returns true if the partition has never had more than one in-sync replica.
  bool WasAlwaysAlone(const PartitionId& id) const { return !replicated_.contains(id); }

 private:
  void Compare(const Topic& topic, const Partition& before, const Partition& after);
  void Compare(const Broker& before, const Broker& after);

  Coverage& coverage_;
  MetadataPosition newest_;
  std::map<TopicId, CopyOnWriteVector<Partition>> partitions_;
  std::map<BrokerId, Broker> brokers_;
  std::set<PartitionId> replicated_;
};

}  // namespace conclave::cluster_sim

#endif  // CONCLAVE_TESTS_SIMULATION_CLUSTER_METADATA_COVERAGE_H_
