#ifndef CONCLAVE_CONTROLLER_CORE_INVARIANTS_H_
#define CONCLAVE_CONTROLLER_CORE_INVARIANTS_H_

#include <map>
#include <utility>

#include "absl/status/status.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/partition.h"

// Rules that the metadata must always satisfy. Tests and simulations check them after every event.
// The checks are independent of the controller's own code, so that they detect its errors.
namespace conclave::controller {

// Checks an image after any batch:
// - A leader must be registered, unfenced and in the ISR.
// - The ISR must contain only replicas of the partition. It may be empty only if the ELR has a
//   member, or if Partition::note reports a possible loss of records.
// - A fenced broker may be in the ISR only as its last member, while the partition has no leader.
// - If the partition has a leader and the ISR has its minimum size, the ELR must be empty.
// - A reassignment must have ended if all conditions for its end are met.
// - The image's indexes must match its contents.
absl::Status CheckImage(const MetadataImage& image);

// Checks an image after all batches of a change: every partition that could have a leader must have
// one.
absl::Status CheckEveryPartitionHasLeader(const MetadataImage& image);

// Checks a sequence of committed images. Each leader epoch of a partition must have at most one
// leader. Epochs and producer ids must never decrease.
class MetadataHistory {
 public:
  absl::Status Observe(const MetadataImage& committed);

 private:
  absl::Status ObservePartition(const PartitionId& id, const Partition& partition);

  struct Epochs {
    LeaderEpoch leader;
    PartitionEpoch partition;
  };

  std::map<PartitionId, Epochs> epochs_;
  std::map<std::pair<PartitionId, LeaderEpoch>, BrokerId> leaders_;
  std::map<BrokerId, BrokerEpoch> broker_epochs_;
  ProducerId next_producer_id_;
};

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_INVARIANTS_H_
