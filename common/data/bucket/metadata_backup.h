#ifndef CONCLAVE_COMMON_DATA_BUCKET_METADATA_BACKUP_H_
#define CONCLAVE_COMMON_DATA_BUCKET_METADATA_BACKUP_H_

#include <cstdint>
#include <string>

#include "absl/status/status.h"
#include "common/data/metadata/image.h"
#include "conclave/internal/tier_records.pb.h"

namespace conclave {

// Returns the part of the metadata that is needed to restore the cluster. The result has no
// timestamp, so equal metadata gives equal bytes. Changes of replicas or of the pointers to tiered
// data do not affect the result.
v1::MetadataBackup BackupOf(const MetadataImage& image);

// Returns how many replicas a topic gets in a restore: as many as before, if there are enough
// brokers.
int32_t RestoredReplicationFactor(const MetadataImage& image, const v1::TopicBackup& topic);

// Returns OK if the cluster may start to use the bucket at `url`. The cluster must have no bucket
// yet, and for a restore without `allow_deletion` only internal topics. Resuming an unfinished
// restore from `url` is also allowed.
absl::Status CheckMaySetBucket(const MetadataImage& image, const std::string& url, bool is_restore,
                               bool allow_deletion);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_BUCKET_METADATA_BACKUP_H_
