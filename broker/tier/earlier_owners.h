#ifndef CONCLAVE_BROKER_TIER_EARLIER_OWNERS_H_
#define CONCLAVE_BROKER_TIER_EARLIER_OWNERS_H_

#include <cstdint>
#include <map>
#include <optional>
#include <span>

#include "broker/tier/format/object_name.h"
#include "conclave/v1/metadata_records.pb.h"

namespace conclave::tier {

// Says which objects of a partition the sweep must keep although the manifest does not use them.
// After a restore, the manifest may lack records only because their root was not found. See
// docs/decisions/0091-reasons-for-deletions.md.
class EarlierOwners {
 public:
  // `roots` are all roots of the partition, and `pointer` is a committed one of the present owner.
  EarlierOwners(std::span<const ObjectName> roots, const v1::TierPointer& pointer);

  bool MustKeep(const ObjectName& name) const;

 private:
  const int32_t owner_;
  const Offset log_start_;
  // The first root of a restored cluster that found no earlier root, and so started an empty tier.
  std::optional<ObjectName> new_beginning_;
  // The newest root of each earlier owner.
  std::map<int32_t, ObjectName> last_roots_;
};

}  // namespace conclave::tier

#endif  // CONCLAVE_BROKER_TIER_EARLIER_OWNERS_H_
