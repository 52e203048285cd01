#include "broker/share/stored_pages.h"

#include <algorithm>
#include <cstdint>
#include <vector>

#include "broker/share/types.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"

namespace conclave::share {
namespace {

StoredRange StoredFormOf(const RecordRange& range, Now now) {
  const RecordState& state = range.state;
  StoredRange stored{range.offsets, state.delivery_count, state.reason};
  if (state.stage == Stage::kLocked) --stored.failed_deliveries;
  if (state.stage == Stage::kDelayed && state.deadline > now.mono) {
    stored.delay = state.deadline - now.mono;
    stored.retry_time =
        WallTime::FromUnixMillis(now.wall.unix_millis() + stored.delay.milliseconds());
  }
  return stored;
}

// Joins ranges that differ only in their locks.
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
  const int64_t now_ms = now.unix_millis();
  return Duration::Milliseconds(
      std::clamp(range.retry_time.unix_millis(), now_ms, now_ms + range.delay.milliseconds()) -
      now_ms);
}

}  // namespace

Pages ExportChangedPages(UnfinishedRecords& records, Now now) {
  Pages pages;
  for (const int64_t number : records.TakeChangedPages()) {
    std::vector<StoredRange>& page = pages[number];
    const OffsetRange rest{Offset(number * kOffsetsPerPage), Offset(INT64_MAX)};
    for (const RecordRange& range : records.Within(rest.First(kOffsetsPerPage)))
      AppendToPage(page, StoredFormOf(range, now));
  }
  return pages;
}

UnfinishedRecords ImportPages(const Pages& pages, Now now) {
  UnfinishedRecords records;
  for (const auto& [number, page] : pages) {
    for (const StoredRange& range : page) {
      RecordState state{.stage = Stage::kArchiving,
                        .delivery_count = range.failed_deliveries,
                        .reason = range.reason};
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
