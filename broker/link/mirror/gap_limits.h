#ifndef CONCLAVE_BROKER_LINK_MIRROR_GAP_LIMITS_H_
#define CONCLAVE_BROKER_LINK_MIRROR_GAP_LIMITS_H_

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/link/mirror/mirror_target.h"
#include "broker/link/mirror/source_and_mirror.h"
#include "common/base/executor/future.h"
#include "common/base/types/ids.h"

namespace conclave::link {

// A segment covers at most 2^31 offsets, so a large gap in the source's offsets needs many segment
// files. These functions keep a source from filling a disk with them.

// Appends empty batches to a mirror that ends far below the source's log start offset. Each call
// fills a part of the gap, and deletes the segments of earlier calls. Returns false if the
// remaining gap is small.
Future<absl::StatusOr<bool>> ApproachSourceStart(const SourceAndMirror& logs);

// Returns an error if growing the log to `end` would need too many almost empty segments, because
// of gaps in the source's offsets.
absl::Status CheckGapSize(const MirrorLogState& log, Offset source_start, Offset end);

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_MIRROR_GAP_LIMITS_H_
