#ifndef CONCLAVE_BROKER_TIER_MANIFEST_EDIT_H_
#define CONCLAVE_BROKER_TIER_MANIFEST_EDIT_H_

#include <cstdint>
#include <optional>
#include <utility>

#include "absl/status/status.h"
#include "broker/tier/format/records_object.h"
#include "broker/tier/retention.h"
#include "conclave/v1/replication.pb.h"
#include "conclave/v1/tier_records.pb.h"

namespace conclave::tier {

// Builds the next root of a manifest from the present one. It has no I/O: the caller reads and
// writes the pages that it asks for. Not thread-safe.
//
// The root has at most about twice `page_extents` extents for each height, so its size grows only
// with the logarithm of the number of objects.
class ManifestEdit {
 public:
  // `root` must have passed CheckRoot(). `page_extents` must be at least 2.
  ManifestEdit(v1::TierRoot root, int page_extents)
      : root_(std::move(root)), page_extents_(page_extents) {}

  const v1::TierRoot& root() const { return root_; }

  // --- New records

  // Adds an object, whose extent must be complete. Returns INVALID_REQUEST if it would leave a gap,
  // overlap the tier, or have an earlier leader epoch.
  absl::Status Append(const RecordsObject& object);
  // Stores the state of the `max_count` producers that have written last.
  void SetProducers(v1::RememberedProducers producers, int max_count);
  // Returns a page if the last extents fill one. Store it, call Fold(), and ask again.
  std::optional<v1::TierPage> FullPage() const;
  // Replaces the extents of FullPage() by one that refers to `stored`.
  void Fold(const v1::TierRange& stored);

  // --- Old records

  // Removes what has expired. If this returns an extent, read its page, call Unfold(), and call
  // this again.
  std::optional<v1::TierExtent> Expire(const Retention& retention);
  // Replaces the extent that Expire() has returned by those of its page.
  void Unfold(const v1::TierPage& page);

 private:
  void MoveLogStart(int64_t offset);

  v1::TierRoot root_;
  const int page_extents_;
};

}  // namespace conclave::tier

#endif  // CONCLAVE_BROKER_TIER_MANIFEST_EDIT_H_
