#ifndef CONCLAVE_BROKER_LOG_CHANGES_SEGMENT_AGES_H_
#define CONCLAVE_BROKER_LOG_CHANGES_SEGMENT_AGES_H_

#include <cstdint>
#include <vector>

#include "broker/log/changes/log_files.h"
#include "broker/log/segments/closed_segment.h"
#include "common/base/types/ids.h"
#include "common/base/types/time.h"

namespace conclave::log {

// The rules that depend on the ages of segments.
//
// The age of a segment is the age of its greatest timestamp. If that timestamp is later than `now`,
// or so small that it must be in seconds instead of milliseconds, the time of the last write to the
// segment counts instead. Otherwise such a timestamp would keep the segment for years, or delete it
// at once.

// Returns true if the age of records may be computed from this timestamp.
bool IsPlausibleTimestamp(int64_t timestamp_ms, WallTime now);

// Returns true if the newest segment must take `bytes` more, whatever `segment.bytes` and
// `segment.ms` say; see SegmentBudget.
bool IsRollPostponed(const LogFiles& log, uint64_t bytes, WallTime now);

// Returns true if the newest segment has records and has reached the age `segment.ms`, unless its
// roll is postponed.
bool IsNewestSegmentAged(const LogFiles& log, WallTime now);

// Returns true if a batch with `timestamp_ms` must not join a segment that begins at `first_ms`,
// because it is at least `segment.ms` younger (KIP-33). Otherwise a replica that catches up would
// put old and new records into one segment, and retention would delete the old records too late.
// Only timestamps within the retention time count, which limits the number of segments that a
// producer can cause.
bool ExceedsSegmentSpan(const LogConfig& config, int64_t first_ms, int64_t timestamp_ms,
                        WallTime now);

// Returns the log start offset that the retention settings require: the end of the oldest segments
// that are too old, or without which the log is still too large. Only segments that end at or below
// `high_watermark` count.
Offset RetentionStart(const LogFiles& log, WallTime now, Offset high_watermark);

// Describes the segments that end at or below `limit`, except for the newest segment.
std::vector<ClosedSegment> DescribeClosedSegments(const LogFiles& log, Offset limit, WallTime now);

}  // namespace conclave::log

#endif  // CONCLAVE_BROKER_LOG_CHANGES_SEGMENT_AGES_H_
