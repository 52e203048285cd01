#ifndef CONCLAVE_BROKER_LOG_SEGMENTS_CLOSED_SEGMENT_H_
#define CONCLAVE_BROKER_LOG_SEGMENTS_CLOSED_SEGMENT_H_

#include <cstdint>
#include <memory>

#include "common/base/fs/file_system.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"

namespace conclave::log {

// Describes a segment that is synced and receives no more batches.
struct ClosedSegment {
  // The segment has the offsets [base, end).
  Offset base;
  Offset end;
  uint64_t size_bytes = 0;
  // The time of the first batch and of the newest record. The time of the last write replaces
  // timestamps that cannot be right; see segment_ages.h. If such a segment is
  // already compacted, its `first_time` is unknown and set to 1970.
  WallTime first_time;
  WallTime newest_time;
  // Any thread may read this file. Reads may fail after the log has deleted the segment.
  std::shared_ptr<const File> file;
};

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_SEGMENTS_CLOSED_SEGMENT_H_
