#include "broker/share/stored_pages.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "broker/share/types.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"

namespace conclave::share {
namespace {

// A new leader keeps a locked record for its worker for this time. If the old leader goes silent, a
// worker notices the change only with its next metadata, after up to five seconds.
constexpr Duration kReclaimTime = Duration::Seconds(10);
// Further errors stay only in memory, because each change stores the whole page again.
constexpr size_t kErrorBytesPerPage = 2048;

// Rounds up by at most a second or an eighth of `delay`, so that many records share one time.
WallTime RoundedRetryTime(WallTime now, Duration delay) {
  int64_t step = 1000;
  while (step * 16 <= delay.milliseconds()) step *= 2;
  return WallTime::FromUnixMillis((now.unix_millis() + delay.milliseconds() + step - 1) / step *
                                  step);
}

StoredRange StoredFormOf(const RecordRange& range, bool stores_locks, Now now) {
  const RecordState& state = range.state;
  StoredRange stored{range.offsets, state.delivery_count, state.reason};
  if (state.stage == Stage::kLocked) --stored.failed_deliveries;
  if (state.stage == Stage::kDelayed && state.deadline > now.mono) {
    stored.retry_time = RoundedRetryTime(now.wall, state.deadline - now.mono);
    stored.delay = Duration::Milliseconds(stored.retry_time.unix_millis() - now.wall.unix_millis());
  }
  if (!stores_locks) return stored;
  stored.failures = state.failures;
  stored.worker = state.worker;
  stored.is_locked = state.stage == Stage::kLocked && state.worker != kNoMember;
  return stored;
}

void LimitErrors(std::vector<StoredRange>& page) {
  std::set<std::string> kept;
  size_t bytes = 0;
  for (StoredRange& range : page) {
    std::string& error = range.failures.error;
    if (error.empty() || kept.contains(error)) continue;
    if ((bytes += error.size()) > kErrorBytesPerPage) error.clear();
    kept.insert(error);
  }
}

// Joins ranges that have the same stored form.
void AppendToPage(std::vector<StoredRange>& page, const StoredRange& range) {
  if (!page.empty()) {
    StoredRange continuation = page.back();
    continuation.offsets = {page.back().offsets.end, range.offsets.end};
    if (continuation == range) {
      page.back().offsets.end = range.offsets.end;
      return;
    }
  }
  page.push_back(range);
}

Duration RemainingDelay(const StoredRange& range, WallTime now) {
  if (range.is_locked) return kReclaimTime;
  const int64_t now_ms = now.unix_millis();
  return Duration::Milliseconds(
      std::clamp(range.retry_time.unix_millis(), now_ms, now_ms + range.delay.milliseconds()) -
      now_ms);
}

}  // namespace

Pages ExportChangedPages(UnfinishedRecords& records, Now now, bool stores_locks) {
  Pages pages;
  for (const int64_t number : records.TakeChangedPages()) {
    std::vector<StoredRange>& page = pages[number];
    const OffsetRange rest{Offset(number * kOffsetsPerPage), Offset(INT64_MAX)};
    for (const RecordRange& range : records.Within(rest.First(kOffsetsPerPage)))
      AppendToPage(page, StoredFormOf(range, stores_locks, now));
    LimitErrors(page);
  }
  return pages;
}

UnfinishedRecords ImportPages(const Pages& pages, Now now) {
  UnfinishedRecords records;
  for (const auto& [number, page] : pages) {
    for (const StoredRange& range : page) {
      RecordState state{.stage = Stage::kArchiving,
                        .delivery_count = range.failed_deliveries,
                        .reason = range.reason,
                        .failures = range.failures,
                        .worker = range.worker};
      if (range.reason == ArchiveReason::kNone) {
        state.stage = Stage::kDelayed;
        state.deadline = now.mono + RemainingDelay(range, now.wall);
      }
      // Damaged pages may overlap.
      records.Erase(range.offsets);
      records.Put(range.offsets, state);
    }
  }
  records.TakeChangedPages();
  return records;
}

}  // namespace conclave::share
