#ifndef CONCLAVE_CONTROLLER_CORE_BASE_NAMED_PARTITIONS_H_
#define CONCLAVE_CONTROLLER_CORE_BASE_NAMED_PARTITIONS_H_

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/partition.h"

namespace conclave::controller {

// Returns the partitions of `topic` with the given indexes, or all of its partitions if `indexes`
// is empty.
absl::StatusOr<std::set<PartitionId>> FindPartitions(const MetadataImage& image,
                                                     const std::string& topic,
                                                     const std::vector<int32_t>& indexes);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_CORE_BASE_NAMED_PARTITIONS_H_
