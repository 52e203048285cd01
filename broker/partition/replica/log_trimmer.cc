#include "broker/partition/replica/log_trimmer.h"

#include "broker/partition/replica/replica.h"
#include "glog/logging.h"

namespace conclave::broker {

void LogTrimmer::DeleteBefore(Offset offset, DeletionReason reason) {
  if (offset > wanted_start_) reason_ = reason;
  wanted_start_ = std::max(wanted_start_, offset);
  Resume();
}

// If the log already starts there, this deletes segments that a disk error has left.
void LogTrimmer::Resume() {
  if (wanted_start_ > Offset() && !replica_.is_truncating())
    replica_.log().RemoveBefore(wanted_start_);
}

void LogTrimmer::RequestStart(Offset start) {
  CHECK(replica_.leader() != nullptr);
  CHECK_LE(start, replica_.high_watermark());
  if (replica_.metadata().tier.LimitsDeletion()) {
    requested_start_ = std::max(requested_start_, start);
  } else {
    DeleteBefore(start, requested_reason());
  }
}

void LogTrimmer::FollowTierStart() {
  if (replica_.leader() == nullptr || replica_.metadata().tier.is_outdated) return;
  const Offset start = std::min(replica_.metadata().tier.start(), replica_.high_watermark());
  if (start > replica_.log().log_start()) DeleteBefore(start, DeletionReason::kBelowLogStart);
  if (!replica_.metadata().tier.LimitsDeletion() && requested_start_ > replica_.log().log_start())
    DeleteBefore(requested_start_, requested_reason());
}

std::optional<Offset> LogTrimmer::kept_start() const {
  if (!replica_.metadata().tier.is_leaving || replica_.is_truncating()) return std::nullopt;
  return std::max(replica_.log().log_start(), wanted_start_);
}

// Clients cannot delete the records of a linked partition.
DeletionReason LogTrimmer::requested_reason() const {
  return replica_.metadata().is_linked() ? DeletionReason::kSourceDeleted
                                         : DeletionReason::kRequested;
}

}  // namespace conclave::broker
