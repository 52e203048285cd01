#include "broker/partition/disk/journal_bypass_threshold.h"

#include <glog/logging.h>

#include <algorithm>

namespace conclave::broker {
namespace {

// A write to the journal counts as slow if it has at least kLargeWriteBytes, and takes
// kSlowWriteFactor times as long as the fastest write so far. The disk is then probably busy with
// large writes, either to the journal or to segments.
constexpr uint64_t kLargeWriteBytes = 128 << 10;
constexpr int64_t kSlowWriteFactor = 4;
// A slow write must also take at least this long. Below that, the journal is still faster for
// producers than syncs of their segments.
constexpr Duration kSlowWrite = Duration::Milliseconds(5);
// The disk is short of bandwidth if such writes take at least 1/6 of the time. The share is small
// because the disk also writes larger appends, which never use the journal.
constexpr int64_t kShortageDivisor = 6;
// Common cloud volumes allow about 40 KiB for each operation. With much smaller syncs of segments,
// the operations are used up before the bandwidth.
constexpr uint64_t kEfficientSyncBytes = 32 << 10;

constexpr Duration kJournalPeriod = Duration::Milliseconds(500);
constexpr Duration kSegmentsPeriod = Duration::Seconds(2);
constexpr Duration kShortestChoice = Duration::Seconds(10);
constexpr Duration kLongestChoice = Duration::Seconds(80);

Duration Doubled(Duration time) { return std::clamp(time * 2, kShortestChoice, kLongestChoice); }

}  // namespace

uint64_t JournalBypassThreshold::MaxBytes(MonotonicTime now) {
  const MutexLock lock(mutex_);
  prefers_segments_ ? JudgeSegments(now) : JudgeJournal(now);
  return prefers_segments_ ? kTinyBytes : usual_bytes_;
}

bool JournalBypassThreshold::IsShortOfBandwidth() {
  const MutexLock lock(mutex_);
  return prefers_segments_;
}

void JournalBypassThreshold::JournalWritten(uint64_t bytes, MonotonicTime start,
                                            MonotonicTime end) {
  const MutexLock lock(mutex_);
  const Duration took = end - start;
  fastest_write_ = std::min(fastest_write_, took);
  if (bytes >= kLargeWriteBytes && took >= std::max(fastest_write_ * kSlowWriteFactor, kSlowWrite))
    period_.transfer_time = period_.transfer_time + took;
}

void JournalBypassThreshold::SegmentsSynced(uint64_t new_bytes) {
  const MutexLock lock(mutex_);
  ++period_.segment_syncs;
  period_.segment_bytes += new_bytes;
}

void JournalBypassThreshold::JudgeJournal(MonotonicTime now) {
  const Duration length = now - period_.start;
  if (length < kJournalPeriod) return;
  const bool is_short_of_bandwidth = period_.transfer_time * kShortageDivisor >= length;
  period_ = {now};
  if (!is_short_of_bandwidth || now < changed_at_ + journal_time_) return;
  // If the bandwidth runs short again at once, the broker avoids the journal for a longer time.
  const bool is_back = now < changed_at_ + journal_time_ + kShortestChoice;
  segments_time_ = is_back ? Doubled(segments_time_) : kShortestChoice;
  if (!is_back) {
    LOG(INFO)
        << "a disk is short of bandwidth, so the broker syncs larger appends in their segments "
           "instead of writing them to the journal, too. This can raise the latency";
  }
  prefers_segments_ = true;
  changed_at_ = now;
}

void JournalBypassThreshold::JudgeSegments(MonotonicTime now) {
  if (now - period_.start < kSegmentsPeriod) return;
  const bool are_efficient = period_.segment_syncs > 0 &&
                             period_.segment_bytes >= period_.segment_syncs * kEfficientSyncBytes;
  const bool is_first_period = period_.start == changed_at_;
  period_ = {now};
  // The broker tries the journal again from time to time, because only its writes show whether the
  // disk has bandwidth to spare.
  if (are_efficient && now < changed_at_ + segments_time_) return;
  // If the syncs of segments were too small from the beginning, the disk is short of operations,
  // too. The broker then waits longer before it tries them again.
  journal_time_ = is_first_period && !are_efficient ? Doubled(journal_time_) : Duration();
  prefers_segments_ = false;
  changed_at_ = now;
}

}  // namespace conclave::broker
