#include "broker/share/progress_rules.h"

#include <algorithm>
#include <cstdint>
#include <vector>

#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"

namespace conclave::share {
namespace {

bool IsValidPage(int64_t number, const std::vector<StoredRange>& ranges, Offset end) {
  Offset previous_end;
  for (const StoredRange& range : ranges) {
    const OffsetRange offsets = range.offsets;
    if (offsets.empty() || offsets.begin < previous_end || offsets.end > end) return false;
    if (offsets.begin.value() / kOffsetsPerPage != number ||
        (offsets.end.value() - 1) / kOffsetsPerPage != number)
      return false;
    if (range.failed_deliveries < 0 || range.failed_deliveries == INT32_MAX ||
        range.delay < Duration())
      return false;
    previous_end = offsets.end;
  }
  return true;
}

bool IsValidUpdate(const Progress& progress, const ProgressUpdate& update) {
  const Offset end = update.end.offset;
  if (end < Offset(0)) return false;
  // If the end moves back, no stored range may remain beyond it.
  for (auto page = progress.pages.lower_bound(end.value() / kOffsetsPerPage);
       page != progress.pages.end(); ++page) {
    if (!update.pages.contains(page->first) && page->second.back().offsets.end > end) return false;
  }
  return std::ranges::all_of(
      update.pages, [&](const auto& page) { return IsValidPage(page.first, page.second, end); });
}

}  // namespace

bool ClaimProgress(Progress& progress, LeaderEpoch leader_epoch, ClaimId claim) {
  if (leader_epoch < progress.leader_epoch) return false;
  progress.leader_epoch = leader_epoch;
  progress.claim = claim;
  progress.last_update = UpdateNumber();
  return true;
}

UpdateOutcome ApplyUpdate(Progress& progress, const ProgressUpdate& update) {
  if (progress.claim == ClaimId()) return UpdateOutcome::kFenced;
  if (update.claim != progress.claim) return UpdateOutcome::kFenced;
  if (update.number <= progress.last_update) return UpdateOutcome::kStored;
  // The coordinator has lost an update, for example in an unclean election. Without the pages of
  // that update, the new end would mark unfinished records as finished.
  if (update.number != progress.last_update + 1) return UpdateOutcome::kFenced;
  if (!IsValidUpdate(progress, update)) return UpdateOutcome::kInvalid;
  progress.last_update = update.number;
  progress.end = update.end;
  progress.totals = update.totals;
  for (const auto& [number, ranges] : update.pages) {
    if (ranges.empty()) {
      progress.pages.erase(number);
    } else {
      progress.pages[number] = ranges;
    }
  }
  return UpdateOutcome::kStored;
}

void ResetProgress(Progress& progress, LogPosition position) {
  progress.claim = ClaimId();
  progress.end = position;
  for (auto& [number, page] : progress.pages) {
    for (StoredRange& range : page)
      range.offsets.end = std::min(range.offsets.end, position.offset);
    std::erase_if(page, [](const StoredRange& range) {
      return range.reason == ArchiveReason::kNone || range.offsets.empty();
    });
  }
  std::erase_if(progress.pages, [](const auto& page) { return page.second.empty(); });
}

}  // namespace conclave::share
