#ifndef CONCLAVE_CONTROLLER_CORE_TOPICS_PARTITION_CREATION_H_
#define CONCLAVE_CONTROLLER_CORE_TOPICS_PARTITION_CREATION_H_

#include <vector>

#include "absl/status/statusor.h"
#include "common/base/random/random.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/partition.h"
#include "conclave/v1/admin.pb.h"
#include "controller/core/base/change.h"
#include "controller/core/base/replica_reports.h"
#include "controller/core/placement/directory_chooser.h"

namespace conclave::controller {

// Returns a new partition with replicas on `brokers`. All of them must be registered, and at least
// one must be eligible. Replicas on eligible brokers form the ISR, and the first of these is the
// leader. Followers that cannot reach the leader begin outside the ISR if it can spare them, so
// that producers need not wait for them. `is_placed_by_hand` is true if the request has named the
// brokers.
Partition NewPartition(const MetadataImage& image, const ReplicaReports& reports,
                       const std::vector<BrokerId>& brokers, bool is_placed_by_hand,
                       const ConfigMap& configs, DirectoryChooser& directories);

// Checks the brokers that a request gives for partition `index`, which must have `replicas` of
// them. Returns INVALID_REPLICA_ASSIGNMENT unless NewPartition() accepts them.
absl::StatusOr<std::vector<BrokerId>> ReadAssignment(const MetadataImage& image,
                                                     const v1::ReplicaAssignment& given,
                                                     size_t index, size_t replicas);

// Adds partitions to a topic until it has the requested number (KIP-195). They get as many replicas
// as the existing partitions.
absl::StatusOr<Change<v1::CreatePartitionsResponse>> CreatePartitions(
    const MetadataImage& image, const ReplicaReports& reports,
    const v1::CreatePartitionsRequest& request, Random& random, Now now);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_TOPICS_PARTITION_CREATION_H_
