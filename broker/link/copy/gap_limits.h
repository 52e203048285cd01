#ifndef CONCLAVE_BROKER_LINK_COPY_GAP_LIMITS_H_
#define CONCLAVE_BROKER_LINK_COPY_GAP_LIMITS_H_

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/link/copy/copy_target.h"
#include "broker/link/copy/log_pair.h"
#include "common/base/executor/future.h"
#include "common/base/types/ids.h"

namespace conclave::link {

// A segment covers at most 2^31 offsets, so a large gap needs many files. These functions keep a
// source from filling a disk with them.

// Moves the end of a copy close to a distant log start of its source. It deletes the segments of
// each step before the next one. Returns false if the copy was close already.
Future<absl::StatusOr<bool>> ApproachSourceStart(const LogPair& logs);

// Returns an error if the log would have far more offsets than bytes after it has grown to `end`.
absl::Status CheckGapSize(const CopyLog& log, Offset source_start, Offset end);

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_COPY_GAP_LIMITS_H_
