#ifndef CONCLAVE_BROKER_BUCKET_RETENTION_H_
#define CONCLAVE_BROKER_BUCKET_RETENTION_H_

#include <cstdint>
#include <optional>

#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "conclave/internal/tier_records.pb.h"

namespace conclave::bucket {

// The retention limits for a partition's records in the bucket (its tier). Only whole objects
// expire, in offset order. So an object with a recent timestamp keeps all later objects from
// expiring.
struct Retention {
  // Returns true if applying these limits would change the manifest that `pointer` refers to.
  bool IsDue(const v1::TierPointer& pointer) const;
  // Returns true if all records of `first`, the oldest manifest entry, have expired. `tier_bytes`
  // is the partition's size in the bucket, including `first`.
  bool Covers(const v1::TierExtent& first, uint64_t tier_bytes) const;

  // The log start moves at least to this offset, which may be beyond the last uploaded record.
  Offset log_start = {};
  // Objects expire if their newest record is older than this.
  std::optional<WallTime> older_than = {};
  // The size limit: the oldest objects expire as long as at least this many bytes remain in the
  // bucket. Pass `retention.bytes` minus the size of the records that are not uploaded yet.
  std::optional<uint64_t> kept_bytes = {};
  // If this is set, the manifest remembers the deletion with this time, and keeps its objects for a
  // restore; see v1::TierRoot.deletions.
  std::optional<WallTime> remembered_at = {};
  // The manifest forgets the deletions before this time.
  std::optional<WallTime> forgets_before = {};
};

}  // namespace conclave::bucket

#endif  // CONCLAVE_BROKER_BUCKET_RETENTION_H_
