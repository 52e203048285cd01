#include "common/base/types/deletion_reason.h"

namespace conclave {

std::ostream& operator<<(std::ostream& out, DeletionReason reason) {
  switch (reason) {
    case DeletionReason::kRetention:
      return out << "retention";
    case DeletionReason::kCompaction:
      return out << "compaction";
    case DeletionReason::kRequested:
      return out << "requested deletion";
    case DeletionReason::kTieringOff:
      return out << "tiering switched off";
    case DeletionReason::kSourceDeleted:
      return out << "deleted at the source";
    case DeletionReason::kTopicPurged:
      return out << "topic purged";
    case DeletionReason::kUploaded:
      return out << "uploaded";
    case DeletionReason::kBelowLogStart:
      return out << "below the log start";
    case DeletionReason::kSuperseded:
      return out << "superseded object";
    case DeletionReason::kUnassigned:
      return out << "replica unassigned";
    case DeletionReason::kDiverged:
      return out << "diverged";
    case DeletionReason::kRecopied:
      return out << "copied again";
    case DeletionReason::kTornWrite:
      return out << "torn write";
  }
  return out;
}

}  // namespace conclave
