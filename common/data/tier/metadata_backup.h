#ifndef CONCLAVE_COMMON_DATA_TIER_METADATA_BACKUP_H_
#define CONCLAVE_COMMON_DATA_TIER_METADATA_BACKUP_H_

#include <cstdint>
#include <string>

#include "absl/status/status.h"
#include "common/data/metadata/image.h"
#include "conclave/v1/tier_records.pb.h"

namespace conclave {

// Returns what a restored cluster needs of the metadata. The result has no time yet, so equal
// metadata gives equal bytes. It stays the same if only replicas or tiers change.
v1::MetadataBackup BackupOf(const MetadataImage& image);

// Returns how many replicas a topic gets in a restore: as many as before, if there are enough
// brokers.
int32_t RestoredReplicationFactor(const MetadataImage& image, const v1::TopicBackup& topic);

// Returns OK if the cluster may get the bucket at `url`. It must have none, and for a restore no
// topics either. It may also continue an unfinished restore from that URL.
absl::Status CheckMaySetBucket(const MetadataImage& image, const std::string& url, bool is_restore);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_TIER_METADATA_BACKUP_H_
