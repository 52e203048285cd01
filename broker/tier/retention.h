#ifndef CONCLAVE_BROKER_TIER_RETENTION_H_
#define CONCLAVE_BROKER_TIER_RETENTION_H_

#include <cstdint>
#include <optional>

#include "common/base/types/ids.h"
#include "common/base/types/time.h"
#include "conclave/v1/tier_records.pb.h"

namespace conclave::tier {

// Says which of the oldest records a tier need not keep. Objects expire as a whole and in their
// order, so one with a recent timestamp keeps all later ones.
struct Retention {
  // Returns true if this changes the tier of `pointer`.
  bool IsDue(const v1::TierPointer& pointer) const;
  // Returns true if all records of the tier's first extent have expired. `tier_bytes` includes it.
  bool Covers(const v1::TierExtent& first, uint64_t tier_bytes) const;

  // The log start moves at least to this offset, which may be beyond the tier's end.
  Offset log_start = {};
  // Objects expire if their newest record is older than this.
  std::optional<WallTime> older_than = {};
  // Objects expire if the tier has at least this many bytes without them. For `retention.bytes`,
  // subtract the records that are not uploaded yet.
  std::optional<uint64_t> kept_bytes = {};
};

}  // namespace conclave::tier

#endif  // CONCLAVE_BROKER_TIER_RETENTION_H_
