#include "controller/core/topics/creation_limits.h"

#include "common/base/error/error.h"

namespace conclave::controller {

absl::Status CheckRoomForPartitions(const MetadataImage& image, size_t added) {
  if (added == 0 || image.partition_count() + added <= kMaxPartitionsPerCluster)
    return absl::OkStatus();
  if (image.deleted_partition_count() == 0) {
    return MakeError(v1::INVALID_PARTITIONS, "the cluster has ", image.partition_count(),
                     " partitions; the limit is ", kMaxPartitionsPerCluster,
                     ". Request fewer partitions, or remove topics for good with 'conclave topic "
                     "delete NAME --purge'");
  }
  return MakeError(v1::INVALID_PARTITIONS, "the cluster has ", image.partition_count(),
                   " partitions, including ", image.deleted_partition_count(),
                   " of deleted topics; the limit is ", kMaxPartitionsPerCluster,
                   ". Request fewer partitions, or wait until the deleted topics expire. 'conclave "
                   "topic list --deleted' shows them, and 'conclave topic delete NAME --purge "
                   "--id ID' removes one for good");
}

}  // namespace conclave::controller
