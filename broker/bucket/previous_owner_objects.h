#ifndef CONCLAVE_BROKER_BUCKET_PREVIOUS_OWNER_OBJECTS_H_
#define CONCLAVE_BROKER_BUCKET_PREVIOUS_OWNER_OBJECTS_H_

#include <cstdint>
#include <map>
#include <optional>
#include <span>

#include "broker/bucket/format/object_name.h"
#include "conclave/internal/metadata_records.pb.h"

namespace conclave::bucket {

// Says which objects of a partition garbage collection must keep although the manifest does not use
// them. A restore may have missed the newest manifest root of the bucket's previous owner, so
// unreferenced objects can still contain valid records. See
// docs/decisions/0091-reasons-for-deletions.md.
class PreviousOwnerObjects {
 public:
  // `roots` names all manifest roots of the partition. The cluster that now owns the bucket must
  // have committed `pointer`.
  PreviousOwnerObjects(std::span<const ObjectName> roots, const v1::TierPointer& pointer);

  bool MustKeep(const ObjectName& name) const;

 private:
  const int32_t owner_;
  const Offset log_start_;
  // The first manifest root that a restored cluster wrote. It is set only if the restore
  // found no manifest for the partition.
  std::optional<ObjectName> new_beginning_;
  // The newest manifest root of each cluster that owned the bucket earlier.
  std::map<int32_t, ObjectName> last_roots_;
};

}  // namespace conclave::bucket

#endif  // CONCLAVE_BROKER_BUCKET_PREVIOUS_OWNER_OBJECTS_H_
