#ifndef CONCLAVE_BROKER_BUCKET_MANIFEST_EDIT_H_
#define CONCLAVE_BROKER_BUCKET_MANIFEST_EDIT_H_

#include <cstdint>
#include <optional>
#include <utility>

#include "absl/status/status.h"
#include "broker/bucket/format/records_object.h"
#include "broker/bucket/retention.h"
#include "common/base/types/time.h"
#include "conclave/internal/replication.pb.h"
#include "conclave/internal/tier_records.pb.h"

namespace conclave::bucket {

// Builds the next root of a manifest from the current one. It has no I/O: the caller reads and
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

  // Adds an uploaded object to the manifest; all fields of `object.extent` must be set. Returns
  // INVALID_REQUEST if the object does not begin at the manifest's end offset, or has an older
  // leader epoch.
  absl::Status Append(const RecordsObject& object);
  // Stores the state of the `max_count` producers that have written last.
  void SetProducers(v1::RememberedProducers producers, int max_count);
  // Returns a new manifest page if the root's last extents are enough to fill a page. The caller
  // uploads the page, calls Fold(), and calls FullPage() again.
  std::optional<v1::TierPage> FullPage() const;
  // Shrinks the root: replaces the entries that FullPage() has returned by one reference to the
  // uploaded page at `stored`.
  void Fold(const v1::TierRange& stored);

  // --- Old records

  // Removes expired objects from the manifest. Returns an entry if the manifest page to which it
  // refers is needed first. Then read that page, pass it to Unfold(), and call Expire() again.
  std::optional<v1::TierExtent> Expire(const Retention& retention);
  // Moves the entries of a manifest page into the root. They replace the page reference that
  // Expire() has returned.
  void Unfold(const v1::TierPage& page);

 private:
  void RememberDeletion(std::optional<WallTime> now);
  void ForgetDeletions(std::optional<WallTime> before);
  void MoveLogStart(int64_t offset);

  v1::TierRoot root_;
  const int page_extents_;
};

}  // namespace conclave::bucket

#endif  // CONCLAVE_BROKER_BUCKET_MANIFEST_EDIT_H_
