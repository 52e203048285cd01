#ifndef CONCLAVE_COMMON_BASE_TYPES_DELETION_REASON_H_
#define CONCLAVE_COMMON_BASE_TYPES_DELETION_REASON_H_

#include <ostream>

namespace conclave {

// The reasons for which records may be deleted from a disk or the bucket. Section 9 of
// docs/semantics.md defines them. Code that decides to delete records must name a reason, which
// tools/lib/deletion_reasons.py checks. Data must never be deleted merely because a lookup has not
// found it.
enum class DeletionReason {
  kRetention,
  kCompaction,
  kRequested,
  kTieringOff,
  kSourceDeleted,
  kTopicPurged,
  kUploaded,
  kBelowLogStart,
  kSuperseded,
  kUnassigned,
  kDiverged,
  kRecopied,
  kTornWrite,
};

// Writes the name that the reason has in docs/semantics.md.
std::ostream& operator<<(std::ostream& out, DeletionReason reason);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_BASE_TYPES_DELETION_REASON_H_
