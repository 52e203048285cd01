#include "broker/log/changes/segment_ages.h"

#include <algorithm>
#include <cstdint>
#include <optional>

namespace conclave::log {

namespace {

// March 1973. A smaller number is probably a timestamp in seconds, or not a timestamp at all.
constexpr int64_t kMinPlausibleMs = 100'000'000'000;

// Returns `timestamp_ms` if it is plausible, and otherwise the time of the last write to `segment`.
WallTime PlausibleTime(std::optional<int64_t> timestamp_ms, const Segment& segment, WallTime now) {
  if (timestamp_ms && IsPlausibleTimestamp(*timestamp_ms, now)) {
    return WallTime::FromUnixMillis(*timestamp_ms);
  }
  return segment.LastWritten().value_or(now);
}

bool IsTooOld(const Segment& segment, const LogConfig& config, WallTime now) {
  if (!config.retention_age || !segment.max_timestamp_ms()) return false;
  const WallTime newest = PlausibleTime(segment.max_timestamp_ms(), segment, now);
  return now.unix_millis() - newest.unix_millis() > config.retention_age->milliseconds();
}

bool HasNewestSegmentAge(const LogFiles& log, Duration age, WallTime now) {
  const auto first = log.active().first_timestamp_ms();
  // The replay of the journal passes no time, so it never rolls a segment because of its age.
  if (!first || now == WallTime()) return false;
  const int64_t since = log.active_since ? log.active_since->unix_millis() : *first;
  // A wrong timestamp or a corrected clock can put the beginning far into the future. The age is
  // unknown then, and the segment ends, because it might otherwise stay open for years.
  // A stored timestamp can be any 64-bit number, so subtracting it from the time could overflow.
  return since <= now.unix_millis() - age.milliseconds() ||
         since >= now.unix_millis() + age.milliseconds();
}

}  // namespace

bool IsPlausibleTimestamp(int64_t timestamp_ms, WallTime now) {
  return timestamp_ms <= now.unix_millis() && timestamp_ms >= kMinPlausibleMs;
}

bool IsRollPostponed(const LogFiles& log, uint64_t bytes, WallTime now) {
  return log.segment_budget != nullptr && log.segment_budget->IsUsedUp() &&
         log.segments.size() >= SegmentBudget::kSegmentsOfEachLog &&
         log.active().size_bytes() + bytes < SegmentBudget::kMinSegmentBytes &&
         !HasNewestSegmentAge(log, SegmentBudget::kMinSegmentAge, now);
}

bool IsNewestSegmentAged(const LogFiles& log, WallTime now) {
  return HasNewestSegmentAge(log, log.config.segment_age, now) && !IsRollPostponed(log, 0, now);
}

bool ExceedsSegmentSpan(const LogConfig& config, int64_t first_ms, int64_t timestamp_ms,
                        WallTime now) {
  if (!config.retention_age || first_ms < kMinPlausibleMs || timestamp_ms < first_ms) return false;
  // The clock of a producer may be a little ahead.
  const int64_t time_ms = std::min(timestamp_ms, now.unix_millis());
  return time_ms - first_ms >= config.segment_age.milliseconds() &&
         now.unix_millis() - time_ms <= config.retention_age->milliseconds();
}

Offset RetentionStart(const LogFiles& log, WallTime now, Offset high_watermark) {
  if (log.unfinished_reset) return log.log_start();
  uint64_t bytes = 0;
  for (const auto& segment : log.segments) bytes += segment->size_bytes();
  Offset start = log.start;
  for (const auto& segment : log.segments) {
    if (segment->empty() || segment->next_offset() > high_watermark) break;
    const bool is_deleted = segment->next_offset() <= log.start;
    const bool is_beyond_size =
        log.config.retention_bytes &&
        bytes >= segment->size_bytes() + static_cast<uint64_t>(*log.config.retention_bytes);
    if (!is_deleted && !is_beyond_size && !IsTooOld(*segment, log.config, now)) break;
    bytes -= segment->size_bytes();
    start = std::max(start, segment->next_offset());
  }
  return start;
}

std::vector<ClosedSegment> DescribeClosedSegments(const LogFiles& log, Offset limit, WallTime now) {
  std::vector<ClosedSegment> closed;
  if (log.unfinished_reset) return closed;
  for (const auto& segment : log.segments) {
    if (segment == log.segments.back() || segment->next_offset() > limit) break;
    closed.push_back({segment->base_offset(), segment->next_offset(), segment->size_bytes(),
                      PlausibleTime(segment->first_timestamp_ms(), *segment, now),
                      PlausibleTime(segment->max_timestamp_ms(), *segment, now),
                      segment->Files(/*with_indexes=*/false).front()});
    // Compaction renews the time of the last write, so the first batch may have any age. Otherwise
    // old records without timestamps would be merged with new ones again and again.
    ClosedSegment& added = closed.back();
    if (added.end <= log.compaction.clean_end &&
        added.first_time.unix_millis() != segment->first_timestamp_ms()) {
      added.first_time = WallTime();
    }
  }
  return closed;
}

}  // namespace conclave::log
